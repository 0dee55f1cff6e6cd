package dev.quoin.kv.transport.grpc.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.wire.ConnectSuppliers;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.transport.grpc.GrpcOptions;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.grpc.channel.Channels;
import dev.quoin.kv.transport.grpc.channel.Deadlines;
import dev.quoin.kv.transport.grpc.channel.EventLoops;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The gRPC client transport. Owns the event loops and the channels that run on them. */
public final class GrpcClientTransport implements ClientTransport {
  private final GrpcOptions options;
  private final boolean multiplex;
  private final EventLoops loops;
  private final Channels channels;
  private final Set<HelloStream> helloStreams = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  public GrpcClientTransport(GrpcOptions options) {
    this(options, true);
  }

  /** Without {@code multiplex}, every call is an RPC of its own. */
  public GrpcClientTransport(GrpcOptions options, boolean multiplex) {
    this.multiplex = multiplex;
    this.options = options;
    this.loops = new EventLoops("quoin-grpc-client", options.threads());
    this.channels = new Channels(options, loops, true);
  }

  @Override
  public boolean carriesWriteAll() {
    return true;
  }

  @Override
  public String name() {
    return GrpcTransport.NAME;
  }

  @Override
  public CompletableFuture<Connection> connect(Endpoint endpoint, Duration timeout) {
    return connect(endpoint, timeout, Credentials.NONE);
  }

  @Override
  public CompletableFuture<Connection> connect(
      Endpoint endpoint, Duration timeout, Credentials credentials) {
    Tls tls = options.tls();
    return tls == null || tls.material() != null
        ? open(endpoint, timeout, credentials, tls)
        : ConnectSuppliers.resolve(tls, options.platform().scheduler(), timeout)
            .thenCompose(current -> open(endpoint, timeout, credentials, current));
  }

  private CompletableFuture<Connection> open(
      Endpoint endpoint, Duration timeout, Credentials credentials, @Nullable Tls tls) {
    if (closed) {
      return CompletableFuture.failedFuture(closedFailure());
    }
    ReadClock reads = new ReadClock(options.platform().clock());
    EventLoop loop = loops.group().next();
    ManagedChannel channel;
    try {
      channel = channels.open(endpoint, timeout, tls, loop, reads);
    } catch (KvException e) {
      return CompletableFuture.failedFuture(e);
    }
    Deadlines deadlines = new Deadlines(options.platform().clock(), loop);
    Link link =
        new Link(endpoint, channel, loop, reads, deadlines, options.maxFrameBytes(), multiplex);
    HelloStream hello = new HelloStream(link, credentials, helloStreams::remove);
    helloStreams.add(hello);
    try {
      var _ =
          loop.schedule(
              () -> hello.fail(connectTimedOut(endpoint, timeout)),
              timeout.toNanos(),
              TimeUnit.NANOSECONDS);
      hello.start(options.clusterId());
    } catch (RejectedExecutionException e) {
      // The transport was closed concurrently.
      hello.fail(closedFailure());
    }
    if (closed) {
      hello.end(closedFailure());
    }
    return hello.connected();
  }

  private static KvException connectTimedOut(Endpoint endpoint, Duration timeout) {
    return KvException.notApplied(
        ErrorCode.DEADLINE_EXCEEDED,
        "no gRPC response from " + endpoint + " within " + timeout.toMillis() + " ms");
  }

  private static KvException closedFailure() {
    return KvException.notApplied(ErrorCode.CLOSED, "the transport was closed");
  }

  @Override
  public void close() {
    closed = true;
    helloStreams.forEach(hello -> hello.end(closedFailure()));
    channels.close();
    loops.close();
  }
}
