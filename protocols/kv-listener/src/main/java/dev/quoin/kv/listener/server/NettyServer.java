package dev.quoin.kv.listener.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.listener.loop.EventLoops;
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
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;

/** Creates listeners that serve several protocols on one port. Thread-safe. */
public final class NettyServer {
  private static final int BACKLOG = 1_024;

  /** Reading pauses when unsent bytes exceed the high mark, and resumes below the low mark. */
  private static final WriteBufferWaterMark WATER_MARK =
      new WriteBufferWaterMark(64 << 10, 128 << 10);

  private final List<WireProtocol> protocols;

  /** Creates a server. Each connection uses the first of the protocols that matches. */
  public NettyServer(List<WireProtocol> protocols) {
    this.protocols = List.copyOf(protocols);
  }

  /**
   * Binds a listener.
   *
   * @param loops the event loops, which the listener takes ownership of
   * @throws KvException IN_USE, INVALID_ARGUMENT or IO_ERROR, as described in {@link
   *     dev.quoin.kv.spi.transport.ServerTransport#listen}; the loops are then closed
   */
  public Listener listen(EventLoops loops, ListenerContext shared) {
    try {
      return bind(loops, shared);
    } catch (RuntimeException e) {
      loops.close();
      throw e;
    }
  }

  private Listener bind(EventLoops loops, ListenerContext shared) {
    ListenOptions options = shared.options();
    Endpoint wanted = options.endpoint();
    InetSocketAddress address = new InetSocketAddress(wanted.host(), wanted.port());
    if (address.isUnresolved()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "cannot listen at " + wanted + ": unknown host; use an address of this machine");
    }
    AtomicInteger open = new AtomicInteger();
    Map<EventLoop, ListenerLoop> listenerLoops = new LinkedHashMap<>();
    for (EventLoop loop : loops.all()) {
      listenerLoops.put(loop, new ListenerLoop(loop, shared, open));
    }
    // By default, the first probe comes after two hours, in which a vanished client keeps its slot.
    Map<ChannelOption<Integer>, Integer> keepAlive = loops.keepAliveOptions();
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
                ChannelOption.RECVBUF_ALLOCATOR,
                // Read one buffer per loop iteration, so that a busy client cannot starve others.
                new AdaptiveRecvByteBufAllocator(64, 1 << 10, 64 << 10).maxMessagesPerRead(1))
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    ListenerLoop listenerLoop =
                        Objects.requireNonNull(listenerLoops.get(channel.eventLoop()));
                    // Unlike the bootstrap, this logs no warning where the system lacks an option.
                    keepAlive.forEach(channel.config()::setOption);
                    accept(channel, listenerLoop, shared);
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw cannotListen(wanted, Objects.requireNonNull(bound.cause()));
    }
    List<ListenerLoop> all = List.copyOf(listenerLoops.values());
    return new NettyListener(wanted, bound.channel(), loops, all, open, shared.clock());
  }

  void accept(Channel channel, ListenerLoop listenerLoop, ListenerContext shared) {
    boolean counted = listenerLoop.tryCount();
    if (!counted && listenerLoop.hasTooManyRejections()) {
      var _ = channel.close();
      return;
    }
    ConnectionContext context = new ConnectionContext(channel, shared, listenerLoop.arrivals());
    ConnectionGuard guard = new ConnectionGuard(channel, context, listenerLoop, counted);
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
    // Callers look for a BindException, which the native transport does not throw.
    return KvException.notApplied(
        code, "cannot listen at " + where + ": " + why, new BindException(why).initCause(cause));
  }
}
