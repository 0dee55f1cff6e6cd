package dev.quoin.kv.transport.grpc.server;

import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.transport.grpc.GrpcOptions;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler.Sharable;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import java.net.SocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Handles each accepted connection before gRPC does. Enforces the connection limit and installs a
 * {@link ConnectionGuard} on every admitted connection.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed operation closes the connection.
@Sharable
final class ConnectionGate extends ChannelInboundHandlerAdapter {
  /** Limits the refusals in progress, because each holds a file descriptor. */
  private static final int MAX_REFUSALS = 16;

  private static final Attributes.Key<ConnectionGuard> GUARD =
      Attributes.Key.create("dev.quoin.guard");

  private final ListenOptions options;
  private final GrpcOptions grpcOptions;
  private final EventLoopGroup loops;
  private final MemoryBudget budget;
  private final AtomicInteger connections = new AtomicInteger();
  private final AtomicInteger refusals = new AtomicInteger();
  private final Map<SocketAddress, ConnectionGuard> guards = new ConcurrentHashMap<>();

  ConnectionGate(
      ListenOptions options, GrpcOptions grpcOptions, EventLoopGroup loops, MemoryBudget budget) {
    this.options = options;
    this.grpcOptions = grpcOptions;
    this.loops = loops;
    this.budget = budget;
  }

  int connections() {
    return connections.get();
  }

  /** Called on the server channel for each accepted connection. */
  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    Channel connection = (Channel) message;
    SocketAddress remote = connection.remoteAddress();
    if (remote == null) {
      // The client has already disconnected.
      connection.unsafe().closeForcibly();
      return;
    }
    if (connections.incrementAndGet() > options.maxConnections()) {
      connections.decrementAndGet();
      refuse(connection);
      return;
    }
    MemoryBudget.Account account = budget.openAccount();
    ConnectionGuard guard =
        new ConnectionGuard(
            options, grpcOptions.platform().clock(), grpcOptions.keepAlive().toNanos(), account);
    guards.put(remote, guard);
    connection
        .closeFuture()
        .addListener(closed -> {
          guards.remove(remote, guard);
          account.close();
          connections.decrementAndGet();
        });
    connection.pipeline().addFirst(guard);
    if (options.tls() != null) {
      connection.pipeline().addLast(new TlsDetector());
    }
    context.fireChannelRead(connection);
  }

  private void refuse(Channel connection) {
    if (refusals.incrementAndGet() > MAX_REFUSALS) {
      refusals.decrementAndGet();
      connection.unsafe().closeForcibly();
      return;
    }
    connection.closeFuture().addListener(closed -> refusals.decrementAndGet());
    connection.pipeline().addLast(ConnectionRefusal.tooMany(options.maxConnections()));
    loops.register(connection);
  }

  /** Returns a filter that stores each connection's guard in its gRPC attributes. */
  ServerTransportFilter filter() {
    return new ServerTransportFilter() {
      @Override
      public Attributes transportReady(Attributes attributes) {
        SocketAddress remote = attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        ConnectionGuard guard = remote == null ? null : guards.get(remote);
        return guard == null ? attributes : attributes.toBuilder().set(GUARD, guard).build();
      }
    };
  }

  /** Returns the guard of a call's connection, given the call's attributes. */
  static @Nullable ConnectionGuard guardOf(Attributes call) {
    return call.get(GUARD);
  }

  /** Closes all connections immediately, discarding unsent data. */
  void closeConnections() {
    guards.values().forEach(ConnectionGuard::close);
  }

  /** Checks the first byte on a TLS port, and sends plaintext clients a readable refusal. */
  private static final class TlsDetector extends ChannelInboundHandlerAdapter {
    private static final int HANDSHAKE_RECORD = 0x16;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ByteBuf first = (ByteBuf) message;
      if (first.getByte(first.readerIndex()) == HANDSHAKE_RECORD) {
        context.fireChannelRead(message);
        context.pipeline().remove(this);
      } else {
        first.release();
        context.pipeline().replace(this, null, ConnectionRefusal.withoutTls());
      }
    }
  }
}
