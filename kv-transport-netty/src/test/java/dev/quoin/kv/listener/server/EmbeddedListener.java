package dev.quoin.kv.listener.server;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** A listener whose connections run the real pipeline on embedded channels, without sockets. */
public final class EmbeddedListener {
  private final NettyServer server;
  private final ListenerContext service;
  private final ByteBufAllocator allocator;

  public EmbeddedListener(
      WireProtocol protocol, ListenerContext service, ByteBufAllocator allocator) {
    this.server = new NettyServer(List.of(protocol));
    this.service = service;
    this.allocator = allocator;
  }

  /** Returns a newly accepted connection. */
  public EmbeddedChannel connect() {
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.config().setAllocator(allocator);
    ListenerLoop loop = new ListenerLoop(channel.eventLoop(), service, new AtomicInteger());
    server.accept(channel, loop, service);
    return channel;
  }

  /** Returns the memory that the connections have reserved. */
  public long heldBytes() {
    return service.memory().heldBytes();
  }
}
