package dev.quoin.kv.transport.grpc.peer;

import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.PeerHandler;
import dev.quoin.kv.spi.transport.PeerLink;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.transport.grpc.GrpcOptions;
import dev.quoin.kv.transport.grpc.channel.Channels;
import dev.quoin.kv.transport.grpc.channel.EventLoops;
import dev.quoin.kv.transport.grpc.mapping.ProtoService;
import dev.quoin.kv.transport.grpc.server.ListenerServer;
import dev.quoin.kv.transport.grpc.server.MemoryBudget;
import io.grpc.ServerServiceDefinition;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The transport between nodes. Outgoing links share event loops; each listener has its own. */
public final class GrpcPeerTransport implements PeerTransport {
  private final GrpcOptions options;
  private final HeapShare heap;
  private final EventLoops loops;
  private final Channels channels;
  private final Set<AutoCloseable> open = ConcurrentHashMap.newKeySet();

  public GrpcPeerTransport(GrpcOptions options, HeapShare heap) {
    this.heap = heap;
    this.options = options;
    this.loops = new EventLoops("quoin-grpc-peer", options.threads());
    this.channels = new Channels(options, loops, false);
  }

  @Override
  public Listener listen(ListenOptions listenOptions, PeerHandler handler) {
    ServerServiceDefinition service =
        ServerServiceDefinition.builder(ProtoService.PEER.describe(List.of(LinkHandler.METHOD)))
            .addMethod(LinkHandler.METHOD, new LinkHandler(listenOptions.clusterId(), handler))
            .build();
    ListenerServer server =
        ListenerServer.open(
            "quoin-grpc-peer-server",
            options.tls() == null ? listenOptions : listenOptions.tls(options.tls()),
            options,
            List.of(service),
            MemoryBudget.of(listenOptions.maxFrameBytes(), heap));
    PeerListener listener = new PeerListener(server);
    open.add(listener);
    return listener;
  }

  @Override
  public PeerLink link(Endpoint endpoint, String clusterId, String self) {
    GrpcPeerLink link =
        new GrpcPeerLink(endpoint, clusterId, self, channels, options.platform(), open::remove);
    open.add(link);
    return link;
  }

  @Override
  public void close() {
    for (AutoCloseable each : Set.copyOf(open)) {
      if (each instanceof GrpcPeerLink link) {
        link.close();
      } else if (each instanceof PeerListener listener) {
        listener.close();
      }
    }
    channels.close();
    loops.close();
  }

  private final class PeerListener implements Listener {
    private final ListenerServer server;

    PeerListener(ListenerServer server) {
      this.server = server;
    }

    @Override
    public Endpoint endpoint() {
      return server.endpoint();
    }

    @Override
    public int connections() {
      return server.connections();
    }

    /** Closes immediately, because one-way messages have no responses to wait for. */
    @Override
    public boolean drain(Duration timeout) {
      close();
      return true;
    }

    @Override
    public void close() {
      open.remove(this);
      server.close();
    }
  }
}
