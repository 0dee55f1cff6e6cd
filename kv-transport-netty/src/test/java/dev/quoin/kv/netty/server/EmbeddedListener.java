package dev.quoin.kv.netty.server;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** A listener without sockets: its connections have the real pipeline on channels in memory. */
public final class EmbeddedListener {
  private final NettyServer server;
  private final ListenerContext service;
  private final ByteBufAllocator allocator;

  /** Makes a listener for one protocol. */
  public EmbeddedListener(
      WireProtocol protocol, ListenerContext service, ByteBufAllocator allocator) {
    this.server = new NettyServer(List.of(protocol));
    this.service = service;
    this.allocator = allocator;
  }

  /** Returns a new connection, as it is when it was just taken. */
  public EmbeddedChannel connect() {
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.config().setAllocator(allocator);
    ListenerLoop place = new ListenerLoop(channel.eventLoop(), service, new AtomicInteger());
    server.accept(channel, place, service);
    return channel;
  }

  /** Returns how much memory the connections say they hold. */
  public long heldBytes() {
    return service.memory().heldBytes();
  }
}
