package dev.quoin.kv.server;

import dev.quoin.kv.consensus.cluster.ClusterListener;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.NodeProbe;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.ServerTransport;
import dev.quoin.kv.spi.transport.ServerTransportFactory;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.mmap.log.MmapLogFactory;
import dev.quoin.kv.tck.reference.LoopbackTransport;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/** Nodes on the mmap engine, with a transport that keeps their {@link NodeProbe} as HTTP does. */
final class ProbedNodes {
  final Nodes nodes = new Nodes();
  private final Map<String, NodeProbe> probes = new ConcurrentHashMap<>();
  private final Map<String, RequestHandler> handlers = new ConcurrentHashMap<>();

  Node start(String name, Path directory, String more) {
    String settings = "quoin { node.name = %s, store.engine = mmap }\n%s".formatted(name, more);
    NodeConfig config = Nodes.config(directory.resolve(name), settings);
    NodeParts parts =
        new NodeParts(
            Platform.system(),
            List.of(new MmapEngineFactory()),
            List.of(new ProbingTransport(name)),
            List.of(new MmapLogFactory()),
            List.of(nodes.new LoopbackPeers()),
            List.of(),
            StorageListener.NONE,
            ClusterListener.NONE);
    return Node.start(config, parts);
  }

  /** Returns the probe of the latest node with this name. */
  RequestHandler handler(String name) {
    return Objects.requireNonNull(handlers.get(name), name);
  }

  NodeProbe probe(String name) {
    return Objects.requireNonNull(probes.get(name), name);
  }

  private final class ProbingTransport implements ServerTransportFactory {
    private final String node;

    ProbingTransport(String node) {
      this.node = node;
    }

    @Override
    public String name() {
      return LoopbackTransport.NAME;
    }

    @Override
    public ServerTransport create(Platform platform, Map<String, String> settings) {
      ServerTransport delegate = nodes.network.server();
      return new ServerTransport() {
        @Override
        public String name() {
          return delegate.name();
        }

        @Override
        public Listener listen(ListenOptions options, RequestHandler handler) {
          return delegate.listen(options, handler);
        }

        @Override
        public Listener listen(ListenOptions options, RequestHandler handler, NodeProbe probe) {
          probes.put(node, probe);
          handlers.put(node, handler);
          return delegate.listen(options, handler);
        }
      };
    }
  }
}
