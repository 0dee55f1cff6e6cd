package dev.quoin.kv.cluster.raft;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.quoin.kv.cluster.raft.Network.Link;
import dev.quoin.kv.cluster.raft.Network.Packet;
import dev.quoin.kv.spi.consensus.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/** Injects overlapping faults into the replicas and links of a group. Each ends after a while. */
final class RandomFaults {
  private static final long MAX_LATENCY_NANOS = MILLISECONDS.toNanos(20);
  private static final long MAX_DELAY_NANOS = MILLISECONDS.toNanos(600);

  private final SimulatedGroup group;
  private final SplittableRandom random;
  private final Predicate<NodeId> mayRestart;
  private final boolean reorders;
  private final Set<NodeId> crashed = new LinkedHashSet<>();

  // For each link, when its fault ends and when its last packet arrives.
  private final Map<Link, Long> cutUntil = new HashMap<>();
  private final Map<Link, Long> slowUntil = new HashMap<>();
  private final Map<Link, Long> lastArrival = new HashMap<>();

  RandomFaults(SimulatedGroup group, Predicate<NodeId> mayRestart) {
    this.group = group;
    this.random = group.random.split();
    this.mayRestart = mayRestart;
    this.reorders = random.nextBoolean();
    group.network.drop(packet -> isInEffect(cutUntil, packet.link()));
    group.network.delay(this::delayNanos);
  }

  private boolean isInEffect(Map<Link, Long> until, Link link) {
    return until.getOrDefault(link, 0L) > group.time.nanos();
  }

  private long delayNanos(Packet packet) {
    long delay =
        random.nextLong(isInEffect(slowUntil, packet.link()) ? MAX_DELAY_NANOS : MAX_LATENCY_NANOS);
    long now = group.time.nanos();
    return reorders ? delay : lastArrival.merge(packet.link(), now + delay, Math::max) - now;
  }

  /** Injects one fault. The leader is the target more often than the other replicas. */
  void inject() {
    if (group.replicas().isEmpty()) {
      return;
    }
    SimulatedReplica leader = group.leader();
    SimulatedReplica target =
        leader != null && random.nextInt(4) == 0 ? leader : pick(group.replicas());
    Link link = new Link(pick(group.replicas()).id, target.id);
    // Half of the faults end before an election can begin.
    long nanos = MILLISECONDS.toNanos(random.nextInt(1, random.nextBoolean() ? 300 : 2_500));
    long end = group.time.nanos() + nanos;
    switch (random.nextInt(15)) {
      case 0 -> {
        group.losePower(target.id);
        restartAfter(nanos, target.id);
      }
      case 1 -> {
        group.kill(target.id);
        refuse(target.id);
        restartAfter(nanos, target.id);
      }
      case 2, 3 -> partition(List.of(link.from(), link.to()), end);
      case 4 -> {
        cutUntil.put(link, end);
        // The receiver misses acknowledgements, and compacts as if the sender were behind.
        after(random.nextLong(nanos), () -> compact(target));
        after(random.nextLong(nanos), () -> compact(target));
      }
      case 5 -> slowUntil.put(random.nextBoolean() ? link : new Link(link.to(), link.from()), end);
      case 6 -> {
        target.syncDelayNanos = random.nextLong(MAX_DELAY_NANOS / 2);
        after(nanos, () -> target.syncDelayNanos = 0);
      }
      case 7 -> {
        target.isDiskFull = true;
        after(nanos, () -> target.isDiskFull = false);
      }
      case 8 -> cutUntil.put(new Link(link.to(), link.from()), end);
      case 9 -> target.fetchNanos = random.nextLong(MAX_DELAY_NANOS);
      case 10 -> refuse(target.id);
      case 11 -> {
        // A leader that is cut off steps down by itself, unless its loop stalls too.
        target.stalledUntilNanos = end;
        if (random.nextBoolean()) {
          partition(List.of(link.from(), link.to()), end);
        }
      }
      default -> compact(target);
    }
  }

  /** Makes a replica refuse connections, after a crash or behind a firewall that rejects them. */
  private void refuse(NodeId by) {
    for (SimulatedReplica other : group.replicas()) {
      after(random.nextLong(2 * MAX_LATENCY_NANOS), () -> group.network.refuse(other.id, by));
    }
  }

  private void partition(List<NodeId> side, long end) {
    for (SimulatedReplica other : group.replicas()) {
      for (NodeId id : side.contains(other.id) ? List.<NodeId>of() : side) {
        cutUntil.put(new Link(id, other.id), end);
        cutUntil.put(new Link(other.id, id), end);
      }
    }
  }

  /** Compacts a log without waiting for the members that the replica cannot hear. */
  private void compact(SimulatedReplica replica) {
    NodeId[] absent =
        replica.member.members().stream()
            .filter(id -> !group.isRunning(id) || isInEffect(cutUntil, new Link(id, replica.id)))
            .toArray(NodeId[]::new);
    long index =
        switch (random.nextInt(3)) {
          case 0 -> replica.lastIndex();
          case 1 -> replica.lastIndex() - random.nextInt(50);
          // Drops the entries that an earlier compaction left, without a new snapshot.
          default -> replica.snapshotIndex();
        };
    replica.compactUpTo(index, absent);
  }

  private void restartAfter(long nanos, NodeId id) {
    crashed.add(id);
    after(nanos, () -> restart(id));
  }

  private void restart(NodeId id) {
    if (crashed.remove(id) && mayRestart.test(id)) {
      after(random.nextLong(MAX_LATENCY_NANOS), group.open(id)::start);
    }
  }

  private void after(long nanos, Runnable task) {
    var _ = group.time.schedule(task, Duration.ofNanos(nanos));
  }

  /** Ends all faults. */
  void heal() {
    cutUntil.clear();
    slowUntil.clear();
    List.copyOf(crashed).forEach(this::restart);
    for (SimulatedReplica replica : group.replicas()) {
      replica.isDiskFull = false;
      replica.syncDelayNanos = 0;
    }
  }

  private <T> T pick(Collection<T> from) {
    return new ArrayList<>(from).get(random.nextInt(from.size()));
  }
}
