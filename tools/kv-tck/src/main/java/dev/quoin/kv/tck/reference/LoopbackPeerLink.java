package dev.quoin.kv.tck.reference;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.PeerLink;

/** A link to another node. It is connected while a peer listener is bound to the endpoint. */
final class LoopbackPeerLink implements PeerLink {
  /** The backlog for a slow handler above which messages are dropped. */
  private static final long MAX_WAITING_BYTES = 64L << 20;

  private static final int MAX_WAITING_MESSAGES = 100_000;

  private final LoopbackTransport network;
  private final Endpoint endpoint;
  private final String clusterId;
  private final String self;
  private final LoopbackLane lane;
  private long waitingBytes;
  private int waitingMessages;
  private boolean closed;
  private Runnable refused = () -> {};

  LoopbackPeerLink(LoopbackTransport network, Endpoint endpoint, String clusterId, String self) {
    this.network = network;
    this.endpoint = endpoint;
    this.clusterId = clusterId;
    this.self = self;
    this.lane = new LoopbackLane(network.platform().scheduler());
  }

  @Override
  public synchronized boolean send(long group, Bytes payload) {
    if (!closed && network.at(endpoint) == null) {
      lane.execute(refused);
    }
    if (closed
        || waitingMessages >= MAX_WAITING_MESSAGES
        || waitingBytes + payload.length() > MAX_WAITING_BYTES
        || !(network.at(endpoint) instanceof LoopbackPeerListener node)
        || !node.accepts(this, clusterId, payload)) {
      return false;
    }
    waitingMessages++;
    waitingBytes += payload.length();
    lane.execute(() -> deliver(node, group, payload));
    return true;
  }

  private void deliver(LoopbackPeerListener node, long group, Bytes payload) {
    boolean dropped;
    synchronized (this) {
      dropped = closed;
    }
    if (!dropped) {
      node.receive(self, group, payload);
    }
    synchronized (this) {
      waitingMessages--;
      waitingBytes -= payload.length();
    }
  }

  @Override
  public synchronized boolean isConnected() {
    return !closed && network.at(endpoint) instanceof LoopbackPeerListener;
  }

  /** Without connections to lose, this link notices a refusal only when it sends. */
  @Override
  public synchronized void onRefused(Runnable task) {
    refused = task;
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    if (network.at(endpoint) instanceof LoopbackPeerListener node) {
      node.left(this);
    }
  }
}
