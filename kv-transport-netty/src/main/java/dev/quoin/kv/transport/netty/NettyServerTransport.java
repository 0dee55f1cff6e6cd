package dev.quoin.kv.transport.netty;

import dev.quoin.kv.netty.loop.EventLoops;
import dev.quoin.kv.netty.server.NettyServer;
import dev.quoin.kv.netty.server.Service;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.ServerTransport;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * The answering end: a server of protocols under the name of the wire.
 *
 * @param name the name of the wire
 * @param server what listens
 * @param loops makes the event loops of a listener
 * @param service says what its connections have in common
 */
record NettyServerTransport(
    String name,
    NettyServer server,
    Supplier<EventLoops> loops,
    BiFunction<ListenOptions, RequestHandler, Service> service)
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
