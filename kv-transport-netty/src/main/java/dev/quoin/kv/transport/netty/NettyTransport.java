package dev.quoin.kv.transport.netty;

import dev.quoin.kv.listener.loop.EventLoops;
import dev.quoin.kv.listener.server.ListenerContext;
import dev.quoin.kv.listener.server.MemoryBudget;
import dev.quoin.kv.listener.server.NettyServer;
import dev.quoin.kv.listener.server.WireProtocol;
import dev.quoin.kv.resp.RespProtocol;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.NodeProbe;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.ServerTransport;
import dev.quoin.kv.transport.netty.binary.NativeProtocol;
import dev.quoin.kv.transport.netty.client.ClientSettings;
import dev.quoin.kv.transport.netty.client.NettyClient;
import dev.quoin.kv.transport.netty.json.JsonProtocol;
import dev.quoin.kv.transport.netty.peer.NettyPeers;
import dev.quoin.kv.transport.netty.peer.PeerSettings;
import java.util.List;

/**
 * Factory methods for the Netty transport, which runs over TCP with optional TLS. Clients and nodes
 * use the native binary protocol. A node's client port also accepts RESP and JSON lines.
 */
public final class NettyTransport {
  /** The name of this transport in configuration. */
  public static final String NAME = "netty";

  private NettyTransport() {}

  /** Returns a new client transport with the default options. The caller must close it. */
  public static ClientTransport client() {
    return client(NettyOptions.defaults());
  }

  /** Returns a new client transport. The caller must close it to stop its event loops. */
  public static ClientTransport client(NettyOptions options) {
    return new NettyClient(
        NAME,
        EventLoops.open(
            "quoin-netty-client", options.threadsOr(Math.min(2, processors())), options.epoll()),
        new ClientSettings(
            options.platform(),
            options.maxFrameBytes(),
            options.clusterId(),
            options.keepAlive(),
            options.tls()));
  }

  /** Returns a server transport with the default options. */
  public static ServerTransport server() {
    return server(NettyOptions.defaults());
  }

  /**
   * Returns a server transport. Each of its listeners has its own event loops, which stop when the
   * listener is closed.
   */
  public static ServerTransport server(NettyOptions options) {
    return new NettyServerTransport(NAME, options);
  }

  /** Returns a new node-to-node transport with the default options. The caller must close it. */
  public static PeerTransport peer() {
    return peer(NettyOptions.defaults());
  }

  /** Returns a new node-to-node transport. The caller must close it to stop its event loops. */
  public static PeerTransport peer(NettyOptions options) {
    return peer(options, HeapShare.WHOLE);
  }

  static PeerTransport peer(NettyOptions options, HeapShare heap) {
    return new NettyPeers(
        options.threadsOr(processors() > 2 ? 2 : 1),
        options.epoll(),
        new PeerSettings(
            options.platform(),
            options.maxFrameBytes(),
            options.keepAlive(),
            options.connectTimeout(),
            options.longestPause(),
            options.maxQueuedBytes(heap),
            options.tls(),
            heap));
  }

  /** Returns the protocols that share the client port, in the order in which they are detected. */
  private static List<WireProtocol> protocols(NettyOptions options, HeapShare heap) {
    return List.of(
        new NativeProtocol(),
        new JsonProtocol(options.textTimeout()),
        new RespProtocol(options.platform(), options.textTimeout(), heap));
  }

  private static int processors() {
    return Runtime.getRuntime().availableProcessors();
  }

  /** The server transport for the native protocol, RESP and JSON lines. */
  private record NettyServerTransport(String name, NettyOptions options)
      implements ServerTransport {
    @Override
    public boolean hasTls() {
      return true;
    }

    @Override
    public Listener listen(ListenOptions listen, RequestHandler handler) {
      return listen(listen, handler, HeapShare.WHOLE);
    }

    @Override
    public Listener listen(ListenOptions listen, RequestHandler handler, NodeProbe node) {
      return listen(listen, handler, new HeapShare(node.memoryBytes()));
    }

    private Listener listen(ListenOptions listen, RequestHandler handler, HeapShare heap) {
      MemoryBudget memory = MemoryBudget.of(options.heldBytes(), listen.maxFrameBytes(), heap);
      return new NettyServer(protocols(options, heap))
          .listen(
              EventLoops.open(
                  "quoin-netty-server", options.threadsOr(processors()), options.epoll()),
              new ListenerContext(
                  handler, listen, options.platform().clock(), options.defaultKeyspace(), memory));
    }
  }
}
