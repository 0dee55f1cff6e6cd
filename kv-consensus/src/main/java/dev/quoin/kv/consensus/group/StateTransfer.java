package dev.quoin.kv.consensus.group;

import dev.quoin.kv.consensus.raft.codec.NodeId;
import dev.quoin.kv.consensus.replica.Replica;
import dev.quoin.kv.consensus.replica.snapshot.ReplicaEngine;
import dev.quoin.kv.consensus.replica.snapshot.SnapshotInstall;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Brings a replica the state of another one, when its leader has no more the entries that come next
 * here: from whoever has it, the leader first, and the others in turn with each attempt.
 *
 * <p>It is the leader's offer, made again with each heartbeat, that begins another attempt where
 * one has failed, or where the leader's log goes on behind what it has brought.
 */
final class StateTransfer {
  private static final System.Logger LOG = System.getLogger(StateTransfer.class.getName());
  private static final Duration PAUSE = Duration.ofMillis(250);

  private final GroupSpec spec;
  private final GroupParts parts;
  private final ReplicaEngine engine;
  private final Scheduler scheduler;
  private final GroupMember member;
  private final Replica replica;
  private final AtomicBoolean inFlight = new AtomicBoolean();

  /** Up to where the state was last asked for. */
  private volatile long wanted;

  private int attempts;
  private @Nullable SnapshotInstall install;
  private volatile boolean stopped;

  StateTransfer(
      GroupSpec spec, GroupParts parts, ReplicaEngine engine, GroupMember member, Replica replica) {
    this.spec = spec;
    this.parts = parts;
    this.engine = engine;
    this.scheduler = parts.platform().scheduler();
    this.member = member;
    this.replica = replica;
  }

  /**
   * Returns whether the engine durably has all entries up to {@code index}. If it lacks some, an
   * attempt to bring them begins, unless one is under way; what was applied just now is synced soon
   * anyway. Does not block.
   */
  boolean reaches(long index) {
    wanted = index;
    if (replica.durableIndex() >= index) {
      return true;
    }
    if (replica.appliedIndex() < index && inFlight.compareAndSet(false, true)) {
      scheduler.execute(() -> attempt(index));
    }
    return false;
  }

  /** Returns whether the replica waits for the state of another one. */
  boolean isInFlight() {
    return replica.appliedIndex() < wanted;
  }

  /** Ends it. Blocks until nothing of it touches the replica's directory any more. */
  void stop() {
    SnapshotInstall last;
    synchronized (this) {
      stopped = true;
      last = install;
    }
    if (last != null) {
      last.close();
    }
  }

  /** Keeps an attempt so that it can be given up; returns false if there is to be none any more. */
  private synchronized boolean keep(SnapshotInstall attempt) {
    install = attempt;
    return !stopped;
  }

  @SuppressWarnings("FutureReturnValueIgnored") // What is done then does not fail.
  private void attempt(long index) {
    List<NodeId> from = others();
    if (from.isEmpty()) {
      pause();
      return;
    }
    String peer = from.get(attempts++ % from.size()).name();
    SnapshotInstall attempt =
        new SnapshotInstall(
            engine,
            parts.peers().snapshots(peer, spec.number()),
            parts.throttle(),
            scheduler,
            parts.snapshots(),
            index);
    if (keep(attempt)) {
      attempt.begin().whenComplete((applied, failure) -> ended(peer, applied, failure));
    }
  }

  /**
   * Returns whom to ask: who leads first, who has surely applied enough. He may be no member that
   * this replica knows of, if it missed how he became one.
   */
  private List<NodeId> others() {
    List<NodeId> others = new ArrayList<>(member.members());
    others.remove(spec.self());
    NodeId leader = member.leader();
    others.remove(leader);
    if (leader != null && !leader.equals(spec.self())) {
      others.add(0, leader);
    }
    return others;
  }

  private void ended(String peer, @Nullable Long applied, @Nullable Throwable failure) {
    if (stopped) {
      return;
    }
    if (applied != null) {
      LOG.log(
          System.Logger.Level.INFO,
          "group {0} takes over the state of {1}, up to entry {2}",
          Long.toString(spec.number()),
          peer,
          String.valueOf(applied));
      var unused = replica.replace(applied, engine::adopt).thenRun(() -> inFlight.set(false));
    } else {
      LOG.log(
          System.Logger.Level.WARNING,
          "group {0}: the state of {1} could not be taken over, and is asked for again: {2}",
          Long.toString(spec.number()),
          peer,
          failure == null ? "" : failure.getMessage());
      pause();
    }
  }

  private void pause() {
    scheduler.schedule(() -> inFlight.set(false), PAUSE);
  }
}
