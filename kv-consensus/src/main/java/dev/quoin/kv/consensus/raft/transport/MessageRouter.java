package dev.quoin.kv.consensus.raft.transport;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.raft.codec.RaftId;
import dev.quoin.kv.consensus.raft.loop.Outbox;
import dev.quoin.kv.consensus.raft.loop.RaftGroup;
import dev.quoin.kv.consensus.raft.loop.RaftLoop;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.transport.PeerHandler;
import dev.quoin.kv.spi.transport.PeerLink;
import io.microraft.model.message.RaftMessage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Routes Raft messages between this node's groups and their replicas on other nodes. Thread-safe.
 *
 * <p>Each loop sends through its own {@link #outbox}, over two links per node. An incoming frame is
 * decoded on the transport thread and passed to each affected loop as one task. Messages are
 * dropped if they are malformed or addressed to another incarnation, an unknown group or another
 * member id.
 */
public final class MessageRouter implements PeerHandler {
  /**
   * The links to a node.
   *
   * @param urgent carries small messages: heartbeats, votes and acknowledgements
   * @param bulk carries large entries and snapshots
   */
  public record Links(PeerLink urgent, PeerLink bulk) {}

  private record Delivery(RaftGroup group, RaftMessage message) {}

  private static final System.Logger LOG = System.getLogger(MessageRouter.class.getName());

  private final HeapShare heap;

  /**
   * The size of undelivered frames. Beyond its share, large ones are dropped, and Raft resends
   * them.
   */
  private final AtomicLong queuedBytes = new AtomicLong();

  private final NodeId self;
  private final long channel;
  private final Map<Long, RaftGroup> groups = new ConcurrentHashMap<>();
  private final Map<NodeId, Links> peers = new ConcurrentHashMap<>();

  /**
   * Creates a router with no links or groups. {@code self} includes the incarnation. All frames
   * pass {@code channel} to {@link PeerLink#send} as their group number.
   */
  public MessageRouter(NodeId self, long channel, HeapShare heap) {
    this.heap = heap;
    this.self = self;
    this.channel = channel;
  }

  /** Sets the links to a node. The caller remains responsible for closing them. */
  public void connect(NodeId peer, Links links) {
    peers.put(peer, links);
  }

  /** Reports a node that refuses connections to the groups that it leads. */
  public void refusedBy(NodeId peer) {
    for (RaftGroup group : groups.values()) {
      if (group.node().getTerm().getLeaderEndpoint() instanceof RaftId leader
          && leader.id().node().equals(peer.node())) {
        group.expireLeader(leader);
      }
    }
  }

  /** Stops sending to a node. */
  public void disconnect(NodeId peer) {
    peers.remove(peer);
  }

  /** Starts delivering messages to a group. */
  public void join(RaftGroup group) {
    groups.put(group.id(), group);
  }

  /** Stops delivering messages to a group. */
  public void leave(RaftGroup group) {
    groups.remove(group.id(), group);
  }

  /** Returns a new outbox for use by one loop. */
  public Outbox outbox() {
    return new PeerOutbox(this);
  }

  @Override
  public void received(String node, long group, Bytes payload) {
    int bytes = payload.length();
    if (bytes >= PeerOutbox.BULK_BYTES && queuedBytes.get() > Share.RAFT_MESSAGES.of(heap)) {
      return;
    }
    Frame frame;
    try {
      frame = Frame.decode(payload);
    } catch (KvException e) {
      LOG.log(
          System.Logger.Level.WARNING,
          "dropping an unreadable Raft frame from {0}: {1}",
          node,
          e.getMessage());
      return;
    }
    if (!frame.to().equals(self)) {
      LOG.log(
          System.Logger.Level.DEBUG,
          "dropping a Raft frame from {0} addressed to another node or incarnation, {1}",
          frame.from(),
          frame.to());
      return;
    }
    Map<RaftLoop, List<Delivery>> perLoop = new LinkedHashMap<>();
    for (Frame.Envelope envelope : frame.envelopes()) {
      RaftGroup recipient = groups.get((Long) envelope.message().getGroupId());
      if (recipient != null
          && envelope.to().equals(RaftId.unwrap(recipient.node().getLocalEndpoint()))) {
        perLoop
            .computeIfAbsent(recipient.loop(), loop -> new ArrayList<>())
            .add(new Delivery(recipient, envelope.message()));
      }
    }
    perLoop.forEach((loop, deliveries) -> {
      queuedBytes.addAndGet(bytes);
      loop.execute(() -> {
        queuedBytes.addAndGet(-bytes);
        deliver(deliveries);
      });
    });
  }

  private static void deliver(List<Delivery> deliveries) {
    deliveries.forEach(delivery -> delivery.group.receive(delivery.message));
  }

  NodeId self() {
    return self;
  }

  /** Returns the group number that is passed to {@link PeerLink#send} for all frames. */
  public long channel() {
    return channel;
  }

  @Nullable Links linksTo(NodeId peer) {
    return peers.get(peer);
  }
}
