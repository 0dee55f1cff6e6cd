package dev.quoin.kv.transport.netty;

import dev.quoin.kv.netty.loop.EventLoops;
import dev.quoin.kv.netty.server.ListenerContext;
import dev.quoin.kv.netty.server.NettyServer;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.ServerTransport;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * The server transport for the native protocol, RESP and JSON lines.
 *
 * @param name the name of the transport
 * @param server binds the listeners
 * @param loops creates the event loops of a listener
 * @param service creates the state that the connections of a listener share
 */
record NettyServerTransport(
    String name,
    NettyServer server,
    Supplier<EventLoops> loops,
    BiFunction<ListenOptions, RequestHandler, ListenerContext> service)
    implements ServerTransport {
  @Override
  public boolean hasTls() {
    return true;
  }

  @Override
  public Listener listen(ListenOptions options, RequestHandler handler) {
    return server.listen(loops.get(), service.apply(options, handler));
  }
}
