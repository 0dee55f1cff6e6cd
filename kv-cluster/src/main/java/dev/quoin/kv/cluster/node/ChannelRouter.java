package dev.quoin.kv.cluster.node;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.routing.KeyHash;
import dev.quoin.kv.spi.transport.PeerHandler;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Dispatches peer messages by channel. Channel numbers are derived from the cluster id, so messages
 * from another cluster are dropped even if their sender has the name and endpoint of a member.
 * Thread-safe.
 */
final class ChannelRouter implements PeerHandler {
  private final Map<Long, PeerHandler> handlers = new ConcurrentHashMap<>();

  /** Returns the channel for requests between the nodes of a cluster. */
  static long calls(String clusterId) {
    return channel(clusterId, 1);
  }

  /** Returns the channel for the Raft messages of a cluster. */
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
