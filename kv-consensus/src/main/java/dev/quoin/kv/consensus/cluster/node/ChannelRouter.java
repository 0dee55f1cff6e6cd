package dev.quoin.kv.consensus.cluster.node;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.routing.KeyHash;
import dev.quoin.kv.spi.transport.PeerHandler;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells what other nodes say apart by channel. Those of a cluster are drawn from its id: what a
 * node of another one says finds nobody here, even if it has the name and the endpoint of one of
 * ours. Thread-safe.
 */
final class ChannelRouter implements PeerHandler {
  private final Map<Long, PeerHandler> handlers = new ConcurrentHashMap<>();

  /** Returns the channel on which the nodes of a cluster ask each other. */
  static long calls(String clusterId) {
    return channel(clusterId, 1);
  }

  /** Returns the channel on which the replicas of a cluster agree. */
  static long raft(String clusterId) {
    return channel(clusterId, 2);
  }

  private static long channel(String clusterId, int kind) {
    return (KeyHash.of(Bytes.utf8(clusterId)) & ~3L) + kind;
  }

  void connect(long channel, PeerHandler handler) {
    handlers.put(channel, handler);
  }

  @Override
  public void received(String node, long channel, Bytes payload) {
    PeerHandler handler = handlers.get(channel);
    if (handler != null) {
      handler.received(node, channel, payload);
    }
  }
}
