package dev.quoin.kv.netty.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.netty.loop.EventLoops;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;

/** Takes connections for a number of protocols. Thread-safe. */
public final class NettyServer {
  private static final int BACKLOG = 1_024;

  /** Beyond the upper one a connection is paused, below the lower one it is read on. */
  private static final WriteBufferWaterMark WATER_MARK =
      new WriteBufferWaterMark(64 << 10, 128 << 10);

  private final List<WireProtocol> protocols;

  /**
   * Makes a server, which listens nowhere yet.
   *
   * @param protocols what it understands; where several recognise a connection, the first has it
   */
  public NettyServer(List<WireProtocol> protocols) {
    this.protocols = List.copyOf(protocols);
  }

  /**
   * Begins to listen.
   *
   * @param loops belong to the listener from now on
   * @throws KvException IN_USE, INVALID_ARGUMENT or IO_ERROR, as {@link
   *     dev.quoin.kv.spi.transport.ServerTransport#listen} says; the loops are closed
   */
  public Listener listen(EventLoops loops, Service service) {
    try {
      return bind(loops, service);
    } catch (RuntimeException e) {
      loops.close();
      throw e;
    }
  }

  // Netty 4.1, which Spring Boot 3 selects, has only the old name of RCVBUF_ALLOCATOR.
  @SuppressWarnings("deprecation")
  private Listener bind(EventLoops loops, Service service) {
    ListenOptions options = service.options();
    Endpoint wanted = options.endpoint();
    InetSocketAddress address = new InetSocketAddress(wanted.host(), wanted.port());
    if (address.isUnresolved()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "cannot listen at " + wanted + ": unknown host (expected: an address of this machine)");
    }
    AtomicInteger open = new AtomicInteger();
    Map<EventLoop, ListenerLoop> places = new HashMap<>();
    List<ListenerLoop> all = new ArrayList<>();
    for (EventLoop loop : loops.all()) {
      ListenerLoop place = new ListenerLoop(loop, service, open);
      places.put(loop, place);
      all.add(place);
    }
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loops.group())
            .channel(loops.serverSocket())
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
            .childOption(
                ChannelOption.RCVBUF_ALLOCATOR,
                // One buffer a turn: whoever sends much takes turns with those who send little.
                new AdaptiveRecvByteBufAllocator(64, 1 << 10, 64 << 10).maxMessagesPerRead(1))
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    ListenerLoop place = Objects.requireNonNull(places.get(channel.eventLoop()));
                    take(channel, place, service);
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw cannotListen(wanted, Objects.requireNonNull(bound.cause()));
    }
    return new NettyListener(wanted, bound.channel(), loops, all, open, service.clock());
  }

  void take(Channel channel, ListenerLoop place, Service service) {
    boolean counted = place.tryCount();
    if (!counted && place.isCrowded()) {
      var unused = channel.close();
      return;
    }
    ConnectionContext context = new ConnectionContext(channel, service, place.turn());
    ConnectionGuard guard = new ConnectionGuard(channel, context, place, counted);
    channel.pipeline().addLast(guard, new ProtocolDetector(protocols, context, guard));
  }

  private static KvException cannotListen(Endpoint where, Throwable cause) {
    String why = String.valueOf(cause.getMessage());
    ErrorCode code = ErrorCode.IO_ERROR;
    if (why.contains("already in use")) {
      code = ErrorCode.IN_USE;
    } else if (why.contains("assign requested address")) {
      code = ErrorCode.INVALID_ARGUMENT;
    }
    return KvException.notApplied(code, "cannot listen at " + where + ": " + why, cause);
  }
}
