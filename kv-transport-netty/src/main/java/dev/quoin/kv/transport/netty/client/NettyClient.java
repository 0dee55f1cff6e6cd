package dev.quoin.kv.transport.netty.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.wire.ConnectSuppliers;
import dev.quoin.kv.listener.loop.EventLoops;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.transport.netty.codec.Hello;
import io.netty.channel.EventLoop;
import io.netty.channel.ReflectiveChannelFactory;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The client transport for the native protocol. Thread-safe. */
public final class NettyClient implements ClientTransport {
  private final String name;
  private final EventLoops loops;
  private final ClientSettings settings;
  private final Set<NettyConnection> connections = ConcurrentHashMap.newKeySet();
  private final Set<Dial> dials = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  /** Creates a client, which takes ownership of the event loops. */
  public NettyClient(String name, EventLoops loops, ClientSettings settings) {
    this.name = name;
    this.loops = loops;
    this.settings = settings;
  }

  @Override
  public boolean carriesWriteAll() {
    return true;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public CompletableFuture<Connection> connect(Endpoint endpoint, Duration timeout) {
    return connect(endpoint, timeout, Credentials.NONE);
  }

  @Override
  public CompletableFuture<Connection> connect(
      Endpoint endpoint, Duration timeout, Credentials credentials) {
    Tls tls = settings.tls();
    return tls == null || tls.material() != null
        ? open(endpoint, timeout, credentials, tls)
        : ConnectSuppliers.resolve(tls, settings.platform().scheduler(), timeout)
            .thenCompose(current -> open(endpoint, timeout, credentials, current));
  }

  private CompletableFuture<Connection> open(
      Endpoint endpoint, Duration timeout, Credentials credentials, @Nullable Tls tls) {
    CompletableFuture<Connection> result = new CompletableFuture<>();
    if (closed) {
      result.completeExceptionally(closedError(endpoint));
      return result;
    }
    EventLoop loop = loops.group().next();
    Attempt attempt = new Attempt(endpoint, loop, timeout, credentials, tls, result);
    dials.add(attempt.dial);
    attempt.dial.start(settings.platform().scheduler());
    if (closed) {
      attempt.dial.abort(String.valueOf(closedError(endpoint).getMessage()));
    }
    return result;
  }

  private static KvException closedError(Endpoint endpoint) {
    return KvException.notApplied(ErrorCode.CLOSED, endpoint + ": the transport is closed");
  }

  @Override
  public void close() {
    closed = true;
    dials.forEach(dial -> dial.abort("the transport is closed"));
    connections.forEach(
        connection -> connection.close(connection.endpoint() + ": the transport is closed"));
    loops.close();
  }

  /** A connection attempt that completes the caller's future. */
  private final class Attempt {
    private final Dial dial;

    Attempt(
        Endpoint endpoint,
        EventLoop loop,
        Duration timeout,
        Credentials credentials,
        @Nullable Tls tls,
        CompletableFuture<Connection> result) {
      dial =
          new Dial(
              new ReflectiveChannelFactory<>(loops.socket()),
              loop,
              endpoint,
              Hello.of(settings.maxFrameBytes(), Hello.CLIENT, settings.clusterId(), "")
                  .withFeatures(Hello.HEARTBEATS | Hello.TUPLE_ROUTES)
                  .withCredentials(credentials),
              timeout,
              tls,
              welcome -> {
                NativeClientHandler handler =
                    new NativeClientHandler(
                        endpoint,
                        loop,
                        settings.platform().clock(),
                        settings.maxFrameBytes(),
                        welcome);
                NettyConnection connection = handler.connection();
                connections.add(connection);
                ended();
                loop.execute(() -> settle(connection, result));
                return handler;
              },
              why -> {
                ended();
                // After close(), the failure comes from the shutdown and not from the endpoint.
                result.completeExceptionally(closed ? closedError(endpoint) : why);
              });
    }

    private void ended() {
      dials.remove(dial);
    }
  }

  private void settle(NettyConnection connection, CompletableFuture<Connection> result) {
    connection.loopHandler().keepAlive(settings.keepAlive());
    connection.loopHandler().onClose(() -> connections.remove(connection));
    if (closed) {
      connection.close(connection.endpoint() + ": the transport is closed");
      result.completeExceptionally(closedError(connection.endpoint()));
    } else {
      result.complete(connection);
    }
  }
}
