package dev.quoin.kv.tck.reference;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.PeerHandler;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/** A port that receives messages from other nodes. */
final class LoopbackPeerListener implements Listener, LoopbackPort {
  private static final System.Logger LOG = System.getLogger(LoopbackPeerListener.class.getName());

  private final LoopbackTransport network;
  private final ListenOptions options;
  private final PeerHandler handler;
  private final Endpoint endpoint;
  private final Set<LoopbackPeerLink> links = new HashSet<>();
  private boolean closed;

  private LoopbackPeerListener(
      LoopbackTransport network, ListenOptions options, PeerHandler handler) {
    this.network = network;
    this.options = options;
    this.handler = handler;
    this.endpoint = network.bind(options.endpoint(), this);
  }

  static LoopbackPeerListener open(
      LoopbackTransport network, ListenOptions options, PeerHandler handler) {
    return new LoopbackPeerListener(network, options, handler);
  }

  /** Returns whether this message is accepted, and if so counts the link as connected. */
  synchronized boolean accepts(LoopbackPeerLink link, String clusterId, Bytes payload) {
    if (closed
        || payload.length() > options.maxFrameBytes()
        || !(options.clusterId().isEmpty() || options.clusterId().equals(clusterId))
        || !(links.contains(link) || links.size() < options.maxConnections())) {
      return false;
    }
    links.add(link);
    return true;
  }

  void receive(String node, long group, Bytes payload) {
    synchronized (this) {
      if (closed) {
        return;
      }
    }
    try {
      handler.received(node, group, payload);
    } catch (RuntimeException | Error e) {
      LOG.log(System.Logger.Level.WARNING, "the peer handler failed on a message from " + node, e);
    }
  }

  synchronized void left(LoopbackPeerLink link) {
    links.remove(link);
  }

  @Override
  public Endpoint endpoint() {
    return endpoint;
  }

  @Override
  public synchronized int connections() {
    return links.size();
  }

  /** Closes immediately, because peer messages have no responses to wait for. */
  @Override
  public boolean drain(Duration timeout) {
    close();
    return true;
  }

  @Override
  public synchronized void close() {
    closed = true;
    links.clear();
    network.free(endpoint, this);
  }
}
