package dev.quoin.kv.transport.netty.peer;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.listener.loop.EventLoops;
import dev.quoin.kv.listener.server.ListenerContext;
import dev.quoin.kv.listener.server.MemoryBudget;
import dev.quoin.kv.listener.server.NettyServer;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.PeerHandler;
import dev.quoin.kv.spi.transport.PeerLink;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.RequestHandler;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The node-to-node transport: a node's peer listeners and links, on event loops that are separate
 * from client traffic. Thread-safe.
 *
 * <p>Links are assigned to loops round-robin. The two links to a node are created consecutively, so
 * they use different loops if there is more than one.
 */
public final class NettyPeers implements PeerTransport {
  private static final RequestHandler NO_CLIENTS =
      (context, request, responder) ->
          responder.fail(
              KvException.notApplied(
                  ErrorCode.UNSUPPORTED, "this port accepts connections only from other nodes"));

  private final int threads;
  private final boolean epoll;
  private final PeerSettings settings;
  private final EventLoops linkLoops;
  private final Set<Listener> listeners = ConcurrentHashMap.newKeySet();
  private final Set<NettyPeerLink> links = ConcurrentHashMap.newKeySet();

  /**
   * Creates a transport.
   *
   * @param threads the number of event loops for the links, and for each listener
   * @param epoll whether listeners use native epoll where it is available
   */
  public NettyPeers(int threads, boolean epoll, PeerSettings settings) {
    this.threads = threads;
    this.epoll = epoll;
    this.settings = settings;
    this.linkLoops = EventLoops.open("quoin-netty-link", threads, /* epollWanted= */ false);
  }

  @Override
  public Listener listen(ListenOptions options, PeerHandler handler) {
    ListenerContext shared =
        new ListenerContext(
            NO_CLIENTS,
            settings.tls() == null ? options : options.tls(settings.tls()),
            settings.platform().clock(),
            Kv.DEFAULT_KEYSPACE,
            MemoryBudget.of(0, options.maxFrameBytes(), settings.heap()));
    Listener listener =
        new NettyServer(List.of(new PeerProtocol(handler)))
            .listen(EventLoops.open("quoin-netty-peer", threads, epoll), shared);
    listeners.add(listener);
    return listener;
  }

  @Override
  public PeerLink link(Endpoint endpoint, String clusterId, String self) {
    NettyPeerLink link =
        new NettyPeerLink(
            endpoint, clusterId, self, linkLoops.group().next(), settings, links::remove);
    links.add(link);
    return link;
  }

  @Override
  public void close() {
    links.forEach(NettyPeerLink::close);
    linkLoops.close();
    listeners.forEach(Listener::close);
  }
}
