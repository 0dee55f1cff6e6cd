package dev.quoin.kv.http;

import dev.quoin.kv.Kv;
import dev.quoin.kv.listener.loop.EventLoops;
import dev.quoin.kv.listener.server.ListenerContext;
import dev.quoin.kv.listener.server.MemoryBudget;
import dev.quoin.kv.listener.server.NettyServer;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.NodeProbe;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.ServerTransport;
import java.util.List;

record HttpServerTransport(HttpOptions options) implements ServerTransport {
  /** The probe for a listener without a node: always ready, with no metrics. */
  static final NodeProbe NO_NODE =
      new NodeProbe() {
        @Override
        public boolean isReady() {
          return true;
        }

        @Override
        public String metrics() {
          return "";
        }
      };

  @Override
  public String name() {
    return HttpTransport.NAME;
  }

  @Override
  public boolean hasTls() {
    return true;
  }

  @Override
  public Listener listen(ListenOptions listen, RequestHandler handler) {
    return listen(listen, handler, NO_NODE);
  }

  @Override
  public Listener listen(ListenOptions listen, RequestHandler handler, NodeProbe node) {
    ListenerContext shared =
        new ListenerContext(
            handler,
            listen,
            options.platform().clock(),
            Kv.DEFAULT_KEYSPACE,
            MemoryBudget.of(
                options.heldBytes(), listen.maxFrameBytes(), new HeapShare(node.memoryBytes())));
    return new NettyServer(List.of(new HttpProtocol(options, node)))
        .listen(EventLoops.open("quoin-http-server", options.threads(), true), shared);
  }
}
