package dev.quoin.kv.cluster.shard.group;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.log.GroupLog;
import dev.quoin.kv.cluster.shard.replica.Replica;
import dev.quoin.kv.cluster.shard.snapshot.CopyProgress;
import dev.quoin.kv.cluster.shard.snapshot.ReplicaEngine;
import dev.quoin.kv.cluster.shard.snapshot.SnapshotInstall;
import dev.quoin.kv.cluster.shard.state.FrozenState;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.internal.Units;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Brings a replica up to date when the consensus no longer has the entries that it needs. An
 * attempt applies the entries that another replica still has on disk, or else fetches a snapshot
 * there. The entries after that snapshot are collected meanwhile and applied next, so a transfer of
 * any length catches up. The first attempt asks the leader, and each failure moves on to the next
 * member.
 *
 * <p>The leader repeats its snapshot offer with every heartbeat. An offer starts a new attempt if
 * the last one failed, or if the leader's log now starts after the state that was fetched.
 *
 * <p>A damaged replica is rebuilt in the same way, from a full copy. It keeps its log and its old
 * engine until the copy is verified, so a rebuild never reduces the number of good copies. Only if
 * the disk cannot hold both does a replica discard its old data first, if {@link Disposal} agrees.
 */
final class StateTransfer {
  private static final System.Logger LOG = System.getLogger(StateTransfer.class.getName());
  private static final Duration PAUSE = Duration.ofMillis(250);
  private static final Duration NO_SPACE_PAUSE = Duration.ofSeconds(8);

  /** After this many failed attempts in a row, the replica counts as stalled. */
  private static final int MAX_FAILURES = 5;

  /** How long a damaged replica then applies entries again, so that its log can be truncated. */
  private static final Duration REBUILD_PAUSE = Duration.ofSeconds(30);

  /** How often that pause doubles while no peer is healthy. Each attempt reads the shard. */
  private static final int MAX_DOUBLINGS = 5;

  /** How long a copy waits for the local replica to reach its index. */
  private static final Duration OWN_STATE_TIMEOUT = Duration.ofSeconds(4);

  /**
   * How far a second copy stays from the point at which writes are rejected. The free space is
   * checked between pages, and one page may make an engine allocate a file of 64 MiB.
   */
  private static final long WRITE_MARGIN_BYTES = 96L << 20;

  private final GroupSpec spec;
  private final GroupParts parts;
  private final ReplicaEngine engine;
  private final Scheduler scheduler;
  private final GroupMember member;
  private final Replica replica;
  private final LogTransfer entries;
  private final AtomicBoolean inFlight = new AtomicBoolean();

  /** The index of the leader's latest snapshot offer. */
  private volatile long offeredIndex;

  private final AtomicInteger failures = new AtomicInteger();
  private volatile long beganNanos;
  private volatile long failedAtNanos;

  /** The node that the next attempt asks if it may, or null for the first of its choices. */
  private volatile @Nullable String source;

  // Whether the last tick saw a healthy peer, and the pauses since there was one. Only for ticks.
  private boolean hadHealthyPeer;
  private int rebuildPauses;

  @GuardedBy("this")
  private @Nullable SnapshotInstall install;

  private volatile boolean stopped;

  /** Whether the failures have reached their limit since the last success. A pause keeps it set. */
  private volatile boolean keepsFailing;

  StateTransfer(
      GroupSpec spec, GroupParts parts, ReplicaEngine engine, GroupMember member, Replica replica) {
    this.spec = spec;
    this.parts = parts;
    this.engine = engine;
    this.scheduler = parts.platform().scheduler();
    this.member = member;
    this.replica = replica;
    this.entries = new LogTransfer(spec, parts, replica, engine.spoolFile(), () -> offeredIndex);
  }

  /**
   * Returns whether the engine has durably applied all entries up to {@code index}. If they are not
   * even applied, starts a transfer unless one is running. Applied entries only need the next
   * periodic sync. Does not block.
   */
  boolean ensureState(long index) {
    offeredIndex = index;
    if (replica.durableIndex() >= index) {
      return true;
    }
    if (replica.appliedIndex() < index && inFlight.compareAndSet(false, true)) {
      scheduler.execute(() -> attempt(index, others()));
    }
    return false;
  }

  /** Returns whether the replica is waiting for a snapshot. */
  boolean isInFlight() {
    return replica.appliedIndex() < offeredIndex;
  }

  /** Returns whether an attempt is running now, as opposed to waiting for the next. */
  synchronized boolean isRunning() {
    return install != null && !install.isDone();
  }

  /** Returns the progress of the running attempt, or null. */
  synchronized @Nullable CopyProgress progress() {
    return install == null || install.isDone() ? null : install.progress();
  }

  /** Returns whether the replica is waiting for a snapshot that it repeatedly fails to fetch. */
  boolean isFailing() {
    return isInFlight() && failures.get() >= MAX_FAILURES;
  }

  /** Returns whether the replica has no usable data, and repeatedly fails to fetch any. */
  boolean cannotBeFilled() {
    return keepsFailing && replica.damage().isTotal();
  }

  /**
   * Continues to rebuild a damaged replica from one of these nodes, or lets it apply entries if
   * there are none. Call it on each tick. Does not block.
   */
  void rebuildFrom(List<String> nodes) {
    boolean isPaused = failures.get() >= MAX_FAILURES;
    boolean hasHealthyPeer = replica.damage().hasHealthyPeer();
    if (hasHealthyPeer && !hadHealthyPeer) {
      // The failures so far say nothing about that peer.
      failures.set(0);
    }
    hadHealthyPeer = hasHealthyPeer;
    rebuildPauses = hasHealthyPeer ? 0 : rebuildPauses;

    long pauseNanos = REBUILD_PAUSE.toNanos() << rebuildPauses;
    if (isPaused
        && !nodes.isEmpty()
        && parts.platform().clock().nanos() - failedAtNanos >= pauseNanos) {
      failures.set(0);
      rebuildPauses = Math.min(MAX_DOUBLINGS, rebuildPauses + 1);
    }

    boolean rebuilds = !nodes.isEmpty() && !isPaused;
    replica.damage().setRepairing(rebuilds);
    if (rebuilds && inFlight.compareAndSet(false, true)) {
      scheduler.execute(() -> attempt(Math.max(offeredIndex, replica.appliedIndex()), nodes));
    }
  }

  /**
   * Releases the entries that a parked follower has not applied and the consensus no longer needs.
   * Its next copy must then include them, so this waits for a time when no attempt is running.
   */
  void releaseUnappliedEntries() {
    if (replica.damage().isParked()
        && parts.disposal().mayDiscard(spec.number())
        && inFlight.compareAndSet(false, true)) {
      try {
        GroupLog log = parts.log().group(spec.number());
        synchronized (this) {
          if (!stopped) {
            log.appliedDurably(log.state().snapshot().index());
          }
        }
      } finally {
        inFlight.set(false);
      }
    }
  }

  /** Cancels any transfer, and blocks until it no longer accesses the replica's directory. */
  void stop() {
    SnapshotInstall last;
    synchronized (this) {
      stopped = true;
      last = install;
    }
    if (last != null) {
      last.close();
    }
    entries.stop();
  }

  /** Records an attempt so that {@link #stop} can cancel it. Returns false if already stopped. */
  private synchronized boolean register(SnapshotInstall attempt) {
    install = attempt;
    return !stopped;
  }

  private void attempt(long index, List<String> from) {
    if (from.isEmpty() || stopped) {
      pause(PAUSE);
      return;
    }
    int position = source == null ? 0 : Math.max(0, from.indexOf(source));
    String peer = from.get(position);
    source = from.get((position + 1) % from.size());
    var _ =
        entries
            .catchUp(peer)
            .thenCompose(hasCaughtUp -> {
              if (hasCaughtUp) {
                succeeded(peer);
                inFlight.set(false);
                return CompletableFuture.completedFuture(null);
              }
              return parts
                  .peers()
                  .provenance(peer, spec.number())
                  .thenAcceptAsync(
                      known -> copy(index, peer, known.origin(peer)), scheduler::execute);
            })
            .whenComplete((begun, failure) -> {
              if (failure != null) {
                failed(peer, failure);
                pause(PAUSE);
              }
            });
  }

  @SuppressWarnings("FutureReturnValueIgnored") // the callback does not throw
  private void copy(long index, String peer, String origin) {
    long indexBytes = engine.engine().indexMemory().peakBytes();
    if (!parts.admission().tryReserveCopy(indexBytes)) {
      entries.discard();
      source = peer;
      pause(PAUSE);
      return;
    }

    SnapshotInstall attempt =
        new SnapshotInstall(
            engine,
            parts.peers().snapshots(peer, spec.number()),
            parts.throttle(),
            scheduler,
            // An engine that has lost its data still needs what the log has released.
            Math.max(index, parts.log().group(spec.number()).state().applied()),
            minFreeBytes(),
            this::ownState);
    if (register(attempt)) {
      beganNanos = parts.platform().clock().nanos();
      LOG.log(
          failures.get() < MAX_FAILURES ? System.Logger.Level.INFO : System.Logger.Level.DEBUG,
          "copying group %s from node %s".formatted(spec.number(), peer));
      (replica.damage().cause() == null ? attempt.begin() : attempt.beginFullCopy())
          .thenApply(applied -> {
            engine.markIncomingAsCopy(origin);
            return applied;
          })
          .whenComplete((applied, failure) -> {
            parts.admission().releaseCopy(indexBytes);
            ended(attempt, peer, applied, failure);
          });
    } else {
      parts.admission().releaseCopy(indexBytes);
    }
  }

  private CompletableFuture<Optional<FrozenState>> ownState(long index) {
    return replica.damage().cause() == null || replica.damage().isParked()
        ? SnapshotInstall.OwnState.NONE.at(index)
        : replica.freezeAt(index, parts.platform().clock().nanos() + OWN_STATE_TIMEOUT.toNanos());
  }

  private long minFreeBytes() {
    return mayDiscard() ? parts.diskSpace().reserveBytes() + WRITE_MARGIN_BYTES : 0;
  }

  private boolean mayDiscard() {
    return parts.disposal().mayDiscard(spec.number()) && engine.hasData();
  }

  /**
   * Returns the nodes to ask, starting with the leader, which is sure to be recent enough. The
   * leader may be missing from the local member list if this replica missed its addition.
   */
  private List<String> others() {
    List<NodeId> others = new ArrayList<>(member.members());
    others.remove(spec.self());
    NodeId leader = member.leader();
    others.remove(leader);
    if (leader != null && !leader.equals(spec.self())) {
      others.add(0, leader);
    }
    return others.stream().map(NodeId::name).toList();
  }

  private void ended(
      SnapshotInstall attempt, String peer, @Nullable Long applied, @Nullable Throwable failure) {
    if (stopped) {
      return;
    }
    if (applied != null) {
      succeeded(peer);
      LOG.log(
          System.Logger.Level.INFO,
          "copied group %s from node %s: %s in %s; installing a snapshot up to entry %s"
              .formatted(
                  spec.number(),
                  peer,
                  Units.size(attempt.progress().doneBytes()),
                  Units.seconds(parts.platform().clock().nanos() - beganNanos),
                  applied));
      var _ =
          replica
              .replace(applied, engine::adopt)
              .thenRunAsync(() -> installed(peer), scheduler::execute);
    } else {
      failed(peer, failure);

      // A lack of space lasts, and each attempt costs the peer a snapshot.
      boolean lacksSpace =
          failure != null
              && Futures.unwrap(failure) instanceof KvException known
              && known.code() == ErrorCode.NO_SPACE;
      if (lacksSpace && mayDiscard() && attempt.fitsInPlaceOfOldData()) {
        discard();
      } else {
        pause(lacksSpace && failures.get() >= MAX_FAILURES ? NO_SPACE_PAUSE : PAUSE);
      }
    }
  }

  /** Continues with the entries that the group has committed during the copy. */
  private void installed(String peer) {
    if (isInFlight() && replica.damage().cause() == null) {
      attempt(offeredIndex, List.of(peer));
    } else {
      entries.discard();
      source = null;
      inFlight.set(false);
    }
  }

  private void succeeded(String peer) {
    source = peer;
    failures.set(0);
    keepsFailing = false;
  }

  private void failed(String peer, @Nullable Throwable failure) {
    scheduler.execute(entries::discard);
    failedAtNanos = parts.platform().clock().nanos();
    if (failures.incrementAndGet() >= MAX_FAILURES) {
      keepsFailing = true;
    }
    LOG.log(
        System.Logger.Level.WARNING,
        "group {0}: could not fetch a snapshot from {1}, will retry: {2}",
        Long.toString(spec.number()),
        peer,
        failure == null ? "" : Futures.unwrap(failure).getMessage());
  }

  private void discard() {
    KvException why =
        KvException.notApplied(
            ErrorCode.NO_SPACE, "it has discarded its old data to make room for a current copy");
    failures.set(0);
    var _ = replica.abandon(why, engine::discard).thenRun(() -> pause(PAUSE));
  }

  private void pause(Duration time) {
    scheduler.schedule(() -> inFlight.set(false), time);
  }
}
