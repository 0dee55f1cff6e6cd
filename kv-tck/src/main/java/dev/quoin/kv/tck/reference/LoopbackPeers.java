package dev.quoin.kv.tck.reference;

import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.PeerHandler;
import dev.quoin.kv.spi.transport.PeerLink;
import dev.quoin.kv.spi.transport.PeerTransport;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The peer side of a {@link LoopbackTransport}. */
final class LoopbackPeers implements PeerTransport {
  private final LoopbackTransport network;
  private final List<LoopbackPeerListener> listeners = new CopyOnWriteArrayList<>();
  private final List<LoopbackPeerLink> links = new CopyOnWriteArrayList<>();

  LoopbackPeers(LoopbackTransport network) {
    this.network = network;
  }

  @Override
  public Listener listen(ListenOptions options, PeerHandler handler) {
    LoopbackPeerListener listener = LoopbackPeerListener.open(network, options, handler);
    listeners.add(listener);
    return listener;
  }

  @Override
  public PeerLink link(Endpoint endpoint, String clusterId, String self) {
    LoopbackPeerLink link = new LoopbackPeerLink(network, endpoint, clusterId, self);
    links.add(link);
    return link;
  }

  @Override
  public void close() {
    links.forEach(LoopbackPeerLink::close);
    listeners.forEach(LoopbackPeerListener::close);
  }
}
