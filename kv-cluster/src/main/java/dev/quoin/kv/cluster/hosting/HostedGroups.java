package dev.quoin.kv.cluster.hosting;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.shard.group.Disposal;
import dev.quoin.kv.cluster.shard.group.GroupParts;
import dev.quoin.kv.cluster.shard.group.GroupReplica;
import dev.quoin.kv.cluster.shard.group.GroupSpec;
import dev.quoin.kv.cluster.shard.group.LeadershipListener;
import dev.quoin.kv.cluster.shard.log.StoredGroup;
import dev.quoin.kv.cluster.shard.snapshot.ReplicaDirectory;
import dev.quoin.kv.core.entry.TableReader;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.internal.IgnoredFiles;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The shard replicas on this node; the catalog replica is not among them. Opens, creates and
 * removes replicas in the background, several at a time, to match the catalog. Thread-safe.
 *
 * <p>MicroRaft does not notify a removed member, so the catalog decides when a replica is closed. A
 * catalog state that is older than the replica is ignored. The files stay until {@link Disposal}
 * lets them go.
 */
public final class HostedGroups implements AutoCloseable {
  private static final int MAX_CONCURRENT = 4;
  private static final int UNUSED_TICK_STRIDE = 4;

  /** The pause after a recovery has failed on a full disk or on damage. */
  private static final Duration RECOVERY_PAUSE = Duration.ofSeconds(10);

  private static final System.Logger LOG = System.getLogger(HostedGroups.class.getName());

  /** Why a recovered group could not start, and when it tries again. */
  private record Setback(ReplicaHealth health, long retryAtNanos) {}

  private final NodeId self;
  private final GroupParts parts;
  private final EventualGroups eventual;
  private final LongFunction<LeadershipListener> leaderships;
  private final Consumer<Throwable> failed;
  private final ConcurrentSkipListMap<Long, GroupReplica> replicas = new ConcurrentSkipListMap<>();
  private final Map<Long, CompletableFuture<Void>> inFlight = new ConcurrentHashMap<>();
  private final Map<Long, Setback> setbacks = new ConcurrentHashMap<>();

  /** The groups whose former Raft replica is closed and not yet deleted. */
  private final Set<Long> retired = ConcurrentHashMap.newKeySet();

  private CatalogState state = CatalogState.EMPTY;

  @GuardedBy("this")
  private boolean closed;

  private long ticks;

  private HostedGroups(
      NodeId self,
      GroupParts parts,
      EventualGroups eventual,
      LongFunction<LeadershipListener> leaderships,
      Consumer<Throwable> failed) {
    this.self = self;
    this.parts = parts;
    this.eventual = eventual;
    this.leaderships = leaderships;
    this.failed = failed;
  }

  /**
   * Deletes the leftovers of interrupted removals. Replicas are opened later, by {@link #follow}.
   *
   * @param self this node's id, including its incarnation
   * @param failed receives a failure to open or remove a replica, which is fatal to the node
   */
  static HostedGroups open(
      NodeId self,
      GroupParts parts,
      EventualGroups eventual,
      LongFunction<LeadershipListener> leaderships,
      Consumer<Throwable> failed) {
    HostedGroups groups = new HostedGroups(self, parts, eventual, leaderships, failed);
    groups.deleteOrphanedDirectories();
    return groups;
  }

  private void deleteOrphanedDirectories() {
    FileStore files = parts.platform().files();
    Set<Long> logged = parts.log().groups();
    try {
      files.createDirectories(parts.directory());
      ReplicaDirectory.removeLeftovers(files, parts.directory());
      for (Path home : IgnoredFiles.exclude(files.list(parts.directory()))) {
        if (logged.stream().noneMatch(group -> home.endsWith(group.toString()))) {
          ReplicaDirectory.open(files, home).destroy();
        }
      }
    } catch (IOException e) {
      throw KvException.notApplied(
          ErrorCode.IO_ERROR, "cannot read " + parts.directory() + ": " + e, e);
    }
  }

  /** Returns the local Raft replica of a group, or null if it is not open. */
  public @Nullable GroupReplica get(long group) {
    return replicas.get(group);
  }

  /** Returns a live view of the open Raft replicas, ordered by group. */
  public Collection<GroupReplica> all() {
    return replicas.values();
  }

  /** Returns the engines of the open Raft and eventual replicas, by group. Any may close. */
  public Map<Long, StorageEngine> engines() {
    Map<Long, StorageEngine> engines = new TreeMap<>();
    replicas.forEach((group, replica) -> engines.put(group, replica.engine()));
    eventual.all().forEach(replica -> engines.put(replica.group(), replica.engine()));
    return engines;
  }

  /** Returns the groups of which this node still has the files, although it is no member. */
  Set<Long> retired() {
    return Set.copyOf(retired);
  }

  /** Returns the recovered groups that cannot start on this node, with the reason. */
  Map<Long, ReplicaHealth> unstarted() {
    Map<Long, ReplicaHealth> health = new TreeMap<>();
    setbacks.forEach((group, setback) -> health.put(group, setback.health));
    return health;
  }

  /** Returns a number that changes whenever a local replica's engine is written to. */
  long lastWrite(long group) {
    GroupReplica replica = replicas.get(group);
    if (replica != null) {
      return replica.replica().appliedIndex();
    }
    return eventual.all().stream()
        .filter(other -> other.group() == group)
        .mapToLong(other -> other.store().revision())
        .sum();
  }

  /** Starts opening and removing replicas to match a catalog state. */
  synchronized void follow(CatalogState now) {
    state = now;
    eventual.follow(now);
    reconcile();
  }

  private synchronized void reconcile() {
    if (closed || !state.isBootstrapped()) {
      return;
    }
    setbacks.keySet().retainAll(state.groups().keySet());
    Set<Long> groups = new TreeSet<>(state.groups().keySet());
    groups.addAll(parts.log().groups());
    groups.remove(CatalogState.CATALOG_GROUP);
    for (long group : groups) {
      if (inFlight.size() >= MAX_CONCURRENT) {
        return;
      }
      if (!inFlight.containsKey(group)) {
        reconcileGroup(group);
      }
    }
  }

  private void reconcileGroup(long group) {
    NodeId wanted = state.member(group, self.text());
    NodeId stored = new StoredGroup(parts.log().group(group)).identity();
    CatalogState.Group known = state.groups().get(group);
    FirstState first = new FirstState(parts, self, state);
    long successor = known == null ? state.lineage().afterRecoveries(group) : group;
    if (successor != group && (first.isNeeded(successor) || inFlight.containsKey(successor))) {
      // The recovery still needs this replica's data.
      return;
    } else if (known != null && first.isNeeded(group)) {
      begin(spec(group, known, self), first);
    } else if (stored != null && !stored.equals(wanted)) {
      if (known != null
          && state.isEventual(group)
          && !eventual.has(group)
          && hasEnded(group, stored)) {
        // Open the obsolete replica to hand it off: it may hold writes that no other replica has.
        open(group, known, stored);
      } else if (hasEnded(group, stored)) {
        end(group);
      }
    } else if (wanted != null && known != null && !isOpen(group)) {
      open(group, known, wanted);
    }
  }

  /** Takes the next step in the removal of a replica whose membership has ended. */
  private void end(long group) {

    if (state.isEventual(group)) {
      if (eventual.isHandedOff(group, state)) {
        run(group, () -> remove(group));
      }
    } else if (!retired.contains(group)) {
      run(group, () -> retire(group));
    } else if (parts.disposal().mayDelete(group, this::isHealthy)) {
      run(group, () -> remove(group));
    }
  }

  private boolean isHealthy(long group) {
    GroupReplica replica = replicas.get(group);
    return replica != null && replica.health() == ReplicaHealth.HEALTHY;
  }

  private static GroupSpec spec(long group, CatalogState.Group known, NodeId member) {
    return new GroupSpec(
        group, known.pool(), member, known.originalMembers().stream().map(NodeId::new).toList());
  }

  private void begin(GroupSpec spec, FirstState first) {
    // Creating the children of a split all at once would stall the log's syncs. A recovery must
    // also wait for any task on the replica that it replaces.
    Setback setback = setbacks.get(spec.number());
    if (!inFlight.isEmpty()
        || (setback != null && parts.platform().clock().nanos() - setback.retryAtNanos < 0)) {
      return;
    }
    Long lost = state.lineage().recoveries().get(spec.number());
    run(
        spec.number(),
        () -> {
          GroupReplica replaced = lost == null ? null : replicas.remove(lost);
          if (replaced != null) {
            replaced.retire();
          }
          try {
            first.write(spec);
          } catch (KvException e) {
            // An I/O error in doubt is a failed write or sync.
            boolean isFatal = e.code() == ErrorCode.IO_ERROR && e.outcome() != Outcome.NOT_APPLIED;
            if (lost == null
                || isFatal
                || !(TableReader.isUnreadable(e) || e.code() == ErrorCode.NO_SPACE)) {
              throw e;
            }
            postpone(spec.number(), e);
            return;
          }
          setbacks.remove(spec.number());
          open(spec);
        });
  }

  private void postpone(long group, KvException why) {
    Setback setback =
        new Setback(
            why.code() == ErrorCode.NO_SPACE ? ReplicaHealth.FULL : ReplicaHealth.DAMAGED,
            parts.platform().clock().nanos() + RECOVERY_PAUSE.toNanos());
    if (setbacks.put(group, setback) == null) {
      LOG.log(
          System.Logger.Level.WARNING,
          "the recovered group {0} cannot start on this node, and no data is deleted meanwhile: {1}; see entry 11 of docs/guides/operations.md",
          Long.toString(group),
          why.getMessage());
    }
  }

  private void open(long group, CatalogState.Group known, NodeId member) {
    GroupSpec spec = spec(group, known, member);
    CatalogState now = state;
    run(group, now.isEventual(group) ? () -> eventual.open(spec, now) : () -> open(spec));
  }

  private boolean isOpen(long group) {
    return replicas.containsKey(group) || eventual.has(group);
  }

  /**
   * Returns whether the catalog state is recent enough to prove that a membership has ended. An
   * older state merely predates the membership.
   */
  private boolean hasEnded(long group, NodeId member) {
    return member.joined() == 0 ? group <= state.lastGroup() : member.joined() <= state.epoch();
  }

  private void run(long group, Runnable task) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    inFlight.put(group, done);
    parts
        .platform()
        .scheduler()
        .execute(() -> {
          try {
            task.run();
            inFlight.remove(group);
          } catch (RuntimeException | Error e) {
            // Leave the group in inFlight so that the task is not retried.
            failed.accept(e);
          } finally {
            done.complete(null);
          }
          reconcile();
        });
  }

  private void open(GroupSpec spec) {
    GroupReplica replica = GroupReplica.open(spec, parts, leaderships.apply(spec.number()));
    replicas.put(spec.number(), replica);
    var _ =
        replica
            .start()
            .whenComplete((started, failure) -> {
              if (failure != null) {
                failed.accept(failure);
              }
            });
  }

  private void retire(long group) {
    GroupReplica replica = replicas.remove(group);
    if (replica != null) {
      replica.retire();
    }
    retired.add(group);
  }

  private void remove(long group) {
    if (!eventual.remove(group)) {
      parts.log().forget(group);
      // Sync first, or a restart could find the group in the log without its engine.
      parts.log().sync();
      parts.openDirectory(group).destroy();
    }
    retired.remove(group);
  }

  /** Returns whether any group has work beyond puts and deletes, or is not in its steady state. */
  public boolean needsFrequentTicks() {
    for (GroupReplica replica : replicas.values()) {
      if (replica.replica().needsFrequentTicks()
          || replica.member().leader() == null
          || replica.health() != ReplicaHealth.HEALTHY) {
        return true;
      }
    }
    return !eventual.isEmpty();
  }

  /**
   * Runs periodic work. While ticks are frequent, a follower that serves no reads runs only every
   * fourth time, so that it applies several entries at once. Must not be called concurrently.
   */
  public void tick(boolean isFrequent) {
    eventual.tick();

    long turn = ticks++;
    for (GroupReplica replica : replicas.values()) {
      if (!isFrequent || turn++ % UNUSED_TICK_STRIDE == 0 || replica.replica().isInUse()) {
        replica.tick();
      }
    }
  }

  /** Closes all replicas and waits until they are closed. Idempotent. */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    inFlight.values().forEach(CompletableFuture::join);
    List<GroupReplica> last = List.copyOf(replicas.values());
    // From now on, requests are routed to other nodes.
    replicas.clear();
    eventual.close();
    CompletableFuture.allOf(
            last.stream()
                .map(replica ->
                    CompletableFuture.runAsync(
                        replica::close, parts.platform().scheduler()::execute))
                .toArray(CompletableFuture[]::new))
        .join();
  }
}
