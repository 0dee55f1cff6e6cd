package dev.quoin.kv.transport.grpc;

import dev.quoin.kv.spi.transport.ListenOptions;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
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
 * Stands before a listener and sees every connection before gRPC does: counts them, turns away
 * those that are too many, and gives each of the others a {@link ConnectionGuard}.
 */
@SuppressWarnings("FutureReturnValueIgnored") // What fails here closes the connection.
@Sharable
final class Gate extends ChannelInboundHandlerAdapter {
  /** How many are told why at a time, as each of them takes a descriptor meanwhile. */
  private static final int MAX_FAREWELLS = 16;

  private static final Attributes.Key<ConnectionGuard> GUARD =
      Attributes.Key.create("dev.quoin.guard");

  private final ListenOptions options;
  private final GrpcOptions own;
  private final EventLoopGroup loops;
  private final MemoryBudget room;
  private final AtomicInteger connections = new AtomicInteger();
  private final AtomicInteger farewells = new AtomicInteger();
  private final Map<SocketAddress, ConnectionGuard> guards = new ConcurrentHashMap<>();

  Gate(ListenOptions options, GrpcOptions own, EventLoopGroup loops, MemoryBudget room) {
    this.options = options;
    this.own = own;
    this.loops = loops;
    this.room = room;
  }

  int connections() {
    return connections.get();
  }

  /** Is handed, on the channel that listens, each connection that was accepted. */
  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    Channel connection = (Channel) message;
    SocketAddress remote = connection.remoteAddress();
    if (remote == null) {
      // The client has gone already.
      connection.unsafe().closeForcibly();
      return;
    }
    if (connections.incrementAndGet() > options.maxConnections()) {
      connections.decrementAndGet();
      turnAway(connection);
      return;
    }
    MemoryBudget.Share share = room.share();
    ConnectionGuard guard =
        new ConnectionGuard(options, own.platform().clock(), own.keepAlive().toNanos(), share);
    guards.put(remote, guard);
    connection
        .closeFuture()
        .addListener(
            closed -> {
              guards.remove(remote, guard);
              share.close();
              connections.decrementAndGet();
            });
    connection.pipeline().addFirst(guard);
    if (options.tls() != null) {
      connection.pipeline().addLast(new TlsEntrance());
    }
    context.fireChannelRead(connection);
  }

  private void turnAway(Channel connection) {
    if (farewells.incrementAndGet() > MAX_FAREWELLS) {
      farewells.decrementAndGet();
      connection.unsafe().closeForcibly();
      return;
    }
    connection.closeFuture().addListener(closed -> farewells.decrementAndGet());
    connection.pipeline().addLast(ConnectionRefusal.tooMany(options.maxConnections()));
    loops.register(connection);
  }

  /** Returns what ties the calls that gRPC hands over to the guards of their connections. */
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

  /** Returns the guard of the connection of a call, by the call's attributes. */
  static @Nullable ConnectionGuard guardOf(Attributes call) {
    return call.get(GUARD);
  }

  /** Closes all connections at once, whatever was still to be sent. */
  void closeConnections() {
    guards.values().forEach(ConnectionGuard::close);
  }
}
