package dev.quoin.kv.cluster.raft;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.raft.codec.RaftId;
import dev.quoin.kv.consensus.raft.loop.Outbox;
import dev.quoin.kv.consensus.raft.transport.MessageRouter;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.transport.PeerLink;
import dev.quoin.kv.tck.reference.VirtualTime;
import io.microraft.RaftEndpoint;
import io.microraft.model.message.RaftMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Carries Raft messages between routers, each encoded as a frame of its own. A test can drop, delay
 * and reorder messages, but cannot change them.
 */
final class Network {
  /** A message in transit. The receiver gets only the frame. A call has no Raft message. */
  record Packet(Link link, @Nullable RaftMessage message, Bytes frame) {
    NodeId from() {
      return link.from;
    }

    NodeId to() {
      return link.to;
    }
  }

  /** One direction between two replicas. */
  record Link(NodeId from, NodeId to) {}

  private static final long CHANNEL = 1;
  private static final long LATENCY_NANOS = 200_000;

  private final VirtualTime time;
  private final Map<NodeId, MessageRouter> routers = new HashMap<>();
  private Predicate<Packet> isDropped = packet -> false;
  private ToLongFunction<Packet> delayNanos = packet -> LATENCY_NANOS;

  Network(VirtualTime time) {
    this.time = time;
  }

  /** Drops the packets that match when they arrive. Replaces the previous condition. */
  void drop(Predicate<Packet> condition) {
    isDropped = condition;
  }

  /** Drops all packets between these replicas and the others. */
  void isolate(NodeId... replicas) {
    Set<NodeId> side = Set.of(replicas);
    drop(packet -> side.contains(packet.from()) != side.contains(packet.to()));
  }

  void heal() {
    drop(packet -> false);
  }

  /** Sets the transit time of each packet. A faster packet overtakes a slower one. */
  void delay(ToLongFunction<Packet> nanos) {
    delayNanos = nanos;
  }

  /** Passes a packet to its receiver now, if that is running. */
  void deliver(Packet packet) {
    MessageRouter router = routers.get(packet.to());
    if (router != null) {
      router.received(packet.from().text(), CHANNEL, packet.frame);
    }
  }

  /** Tells a running replica that another has refused its connection attempt. */
  void refuse(NodeId replica, NodeId by) {
    MessageRouter router = routers.get(replica);
    if (router != null) {
      router.refusedBy(by);
    }
  }

  Port connect(NodeId replica) {
    Port port = new Port(replica);
    routers.put(replica, port.router);
    return port;
  }

  void disconnect(NodeId replica) {
    routers.remove(replica);
  }

  /** Carries the request or response of a call, under the same faults as a Raft message. */
  void carry(NodeId from, NodeId to, Runnable onArrival) {
    transmit(new Packet(new Link(from, to), null, Bytes.EMPTY), onArrival);
  }

  private void transmit(Packet packet, Runnable onArrival) {
    var _ =
        time.schedule(
            () -> {
              if (!isDropped.test(packet)) {
                onArrival.run();
              }
            },
            Duration.ofNanos(delayNanos.applyAsLong(packet)));
  }

  /** A replica's router, and the outbox that sends through it. */
  final class Port implements Outbox, PeerLink {
    final MessageRouter router;
    private final NodeId self;
    private final Outbox encoder;
    private final MessageRouter.Links links = new MessageRouter.Links(this, this);
    private final List<Packet> queued = new ArrayList<>();
    private Bytes lastFrame = Bytes.EMPTY;

    private Port(NodeId self) {
      this.self = self;
      this.router = new MessageRouter(self, CHANNEL, HeapShare.WHOLE);
      this.encoder = router.outbox();
    }

    @Override
    public void send(RaftEndpoint target, RaftMessage message) {
      NodeId to = RaftId.unwrap(target);
      router.connect(to, links);
      encoder.send(target, message);
      encoder.flush();
      queued.add(new Packet(new Link(self, to), message, lastFrame));
    }

    @Override
    public boolean send(long channel, Bytes frame) {
      lastFrame = frame;
      return true;
    }

    @Override
    public void flush() {
      queued.forEach(packet -> transmit(packet, () -> deliver(packet)));
      queued.clear();
    }

    @Override
    public boolean isReachable(RaftEndpoint target) {
      return true;
    }

    @Override
    public void close() {}
  }
}
