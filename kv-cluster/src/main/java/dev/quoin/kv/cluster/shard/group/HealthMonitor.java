package dev.quoin.kv.cluster.shard.group;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.replica.Replica;
import dev.quoin.kv.cluster.shard.space.Fullness;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.consensus.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Judges the health of one replica by its progress, and acts on it: while the replica is sick or
 * behind, reads go to a healthy one, and damaged data is replaced with a copy from there.
 * Thread-safe, except that {@link #tick} must not be called concurrently.
 */
public final class HealthMonitor {
  /** How long the log, a get or a committed entry may take before the replica counts as stalled. */
  public static final Duration STALL_TIMEOUT = Duration.ofSeconds(2);

  /** The same for an entry that has yet to arrive, which may be large and may be sent again. */
  private static final Duration RECEIVE_TIMEOUT = Duration.ofSeconds(10);

  /** How long damage is known before a rebuild begins, so that the other replicas know of it. */
  private static final Duration REBUILD_DELAY = Duration.ofSeconds(1);

  /** How long a rebuild waits for its turn. The replica before it may never be able to finish. */
  private static final Duration TURN_TIMEOUT = Duration.ofMinutes(30);

  private static final System.Logger LOG = System.getLogger(HealthMonitor.class.getName());

  private final long group;
  private final GroupParts parts;
  private final GroupMember member;
  private final Replica replica;
  private final StateTransfer transfer;
  private final ReadQueue gets;
  private final Stall applying = new Stall(STALL_TIMEOUT);
  private final Stall receiving = new Stall(RECEIVE_TIMEOUT);
  private final Stall reading = new Stall(STALL_TIMEOUT);
  private final CatchUp catchUp = new CatchUp();

  /** Whether the replica has yet to complete a short round of {@link #catchUp}. */
  private volatile boolean isLagging = true;

  private boolean wasDamaged;
  private long damagedSinceNanos;
  private ReplicaHealth logged = ReplicaHealth.HEALTHY;

  HealthMonitor(
      GroupParts parts,
      GroupMember member,
      Replica replica,
      StateTransfer transfer,
      ReadQueue gets) {
    this.group = member.id();
    this.parts = parts;
    this.member = member;
    this.replica = replica;
    this.transfer = transfer;
    this.gets = gets;
  }

  /** Returns the replica's current health. Cheap enough to call for every read. */
  ReplicaHealth health() {
    if (replica.damage().cause() != null) {
      // A replica that applies nothing must not limit writes, which a stalled one does not.
      return transfer.cannotBeFilled() ? ReplicaHealth.STALLED : ReplicaHealth.DAMAGED;
    } else if (replica.isStalledOnDisk() || !parts.diskSpace().hasRoom(1)) {
      return ReplicaHealth.FULL;
    } else if (isStalled()) {
      return ReplicaHealth.STALLED;
    }
    return isBehind() || !member.participates() ? ReplicaHealth.CATCHING_UP : ReplicaHealth.HEALTHY;
  }

  private boolean isStalled() {
    long applied = replica.appliedIndex();
    return parts.consensus().blockedNanos() >= STALL_TIMEOUT.toNanos()
        || applying.isAt(applied)
        || receiving.isAt(applied)
        || reading.isAt(gets.completed())
        || transfer.isFailing();
  }

  /**
   * Returns whether the replica may lack more than the last moments of its group. That includes the
   * time after its start, until a leader has reported how far the group is.
   */
  boolean isBehind() {
    long committed = member.consensus().knownCommitIndex();
    return committed == 0
        || transfer.isInFlight()
        || (isLagging && replica.appliedIndex() < committed);
  }

  /** Implements {@link GroupReplica#canServe}. Only a linearizable read needs a leader. */
  boolean canServe(Consistency consistency) {
    ReplicaHealth health = health();
    return health == ReplicaHealth.HEALTHY
        || (health == ReplicaHealth.CATCHING_UP
            && !isBehind()
            && (consistency != Consistency.LINEARIZABLE || member.leader() != null));
  }

  /** Returns the nodes of the other voters that are in this state, starting with the leader. */
  private List<String> peers(ReplicaHealth state) {
    NodeId leader = member.leader();
    List<String> nodes = new ArrayList<>(2);
    for (NodeId voter : member.voters()) {
      if (parts.peerHealth().of(voter, group, 0) == state) {
        nodes.add(voter.equals(leader) ? 0 : nodes.size(), voter.name());
      }
    }
    return nodes;
  }

  /**
   * Returns the other nodes that must have room for a write. A move gives way if its learner runs
   * short, a stalled voter would not apply the deletes that make room, and a node that has been
   * away may be about to replace its old copy. Cheap.
   */
  List<String> followers() {
    List<String> voters = member.currentVoters().otherNodes();
    for (int i = 0; i < voters.size(); i++) {
      if (!limitsWrites(voters.get(i))) {
        return voters.stream().filter(this::limitsWrites).toList();
      }
    }
    return voters;
  }

  /**
   * Returns whether this node's disk has run out while a healthy majority has room. One of those
   * replicas is about to lead, so a write should be retried instead of failing with NO_SPACE.
   */
  boolean isHandingOverForSpace() {
    if (!replica.isStalledOnDisk() && !parts.diskSpace().use().isExhausted()) {
      return false;
    }
    Map<String, Fullness> reports = parts.admission().reports();
    long withRoom =
        peers(ReplicaHealth.HEALTHY).stream()
            .map(reports::get)
            .filter(report -> report != null && !report.disk().isFull())
            .count();
    return withRoom > member.voters().size() / 2;
  }

  private boolean limitsWrites(String node) {
    return parts.peerHealth().of(node, group) != ReplicaHealth.STALLED
        && parts.peerHealth().hasReturned(node);
  }

  void tick() {
    trackProgress();
    ReplicaHealth health = health();
    List<String> healthy = peers(ReplicaHealth.HEALTHY);
    replica.damage().setHealthyPeer(!healthy.isEmpty());
    if (!healthy.isEmpty() && (health.isSick() || (isBehind() && !member.leads()))) {
      replica.rejectWaitingReads();
    }
    boolean isDamaged = replica.damage().cause() != null;
    damagedSinceNanos = wasDamaged ? damagedSinceNanos : parts.platform().clock().nanos();
    wasDamaged = isDamaged;
    transfer.rebuildFrom(isDamaged ? sources(healthy) : List.of());

    log(health);
  }

  private void trackProgress() {
    long applied = replica.appliedIndex();
    long now = parts.platform().clock().nanos();
    long committed = member.consensus().knownCommitIndex();
    boolean isCopying = transfer.isInFlight();
    applying.tick(!isCopying && applied < replica.committedIndex(), applied, now);
    receiving.tick(!isCopying && applied < committed && member.leader() != null, applied, now);
    reading.tick(gets.isBusy(), gets.completed(), now);
    if (catchUp.isDone(applied, committed, now)) {
      isLagging = false;
    } else if (committed == 0 || catchUp.isOverdue(now)) {
      isLagging = true;
    }
  }

  /** Returns the nodes from which this damaged replica should be rebuilt now. */
  private List<String> sources(List<String> healthy) {
    long waitedNanos = parts.platform().clock().nanos() - damagedSinceNanos;
    // A leader that can apply entries must keep doing so, until it has handed over.
    if (waitedNanos < REBUILD_DELAY.toNanos() || (member.leads() && !replica.damage().isParked())) {
      return List.of();
    }
    List<String> damaged = peers(ReplicaHealth.DAMAGED);
    if (healthy.isEmpty()) {
      // Their damage is probably in other entries.
      return damaged;
    }
    // The replicas take turns in the order of their names, which spares the healthy ones.
    boolean isNext = damaged.stream().allMatch(node -> node.compareTo(member.self().name()) > 0);
    return isNext || waitedNanos >= TURN_TIMEOUT.toNanos() ? healthy : List.of();
  }

  private void log(ReplicaHealth health) {
    if (health == logged || health == ReplicaHealth.CATCHING_UP) {
      return;
    }
    logged = health;
    KvException damage = replica.damage().cause();
    LOG.log(
        health.isSick() ? System.Logger.Level.WARNING : System.Logger.Level.INFO,
        "the replica of group {0} on node {1} is {2}{3}",
        Long.toString(group),
        member.self().name(),
        health.isSick() ? health.text() : "healthy again",
        damage == null ? "" : ": " + damage.getMessage());
  }
}
