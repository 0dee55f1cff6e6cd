package dev.quoin.kv.cluster.shard.eventual;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.shard.group.GroupParts;
import dev.quoin.kv.cluster.shard.group.GroupSpec;
import dev.quoin.kv.cluster.shard.log.StoredGroup;
import dev.quoin.kv.cluster.shard.snapshot.ReplicaDirectory;
import dev.quoin.kv.cluster.shard.state.Cell;
import dev.quoin.kv.core.entry.TableReader;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Damage;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the damaged engine of an eventual replica:
 *
 * <ol>
 *   <li>The replica serves what it can until another member is healthy, and enough are reachable to
 *       refill it. A sole replica therefore stays as it is.
 *   <li>It closes, and sends every readable write to that member, because it may be the only one to
 *       have some fast writes.
 *   <li>An empty engine takes its place, replays the log and catches up by anti-entropy. It counts
 *       in no quorum read until it has synced with enough members to overlap every majority.
 *   <li>The damaged files are deleted.
 * </ol>
 *
 * <p>A restart continues with step 3, or finds the damage again. {@link #advance} must not be
 * called concurrently.
 */
public final class Rebuild {
  /** The open replicas of a node. */
  public interface Host {
    @Nullable EventualReplica get(long group);

    void add(EventualReplica replica);

    /** Stops routing requests to a replica. */
    void withdraw(long group);
  }

  /** Opens a damaged engine for reading, as {@code StorageEngineFactory.openDamaged} does. */
  public interface Salvager {
    StorageEngine open(Path directory, Consumer<Damage> findings);
  }

  /**
   * The dependencies that all rebuilds share.
   *
   * @param scans runs the background work of replicas that reads whole tables
   * @param isClosed set when the node stops
   */
  public record Context(
      GroupParts parts,
      EventualCalls calls,
      PeerDirectory others,
      Stamps stamps,
      Executor scans,
      Repair repair,
      Salvager salvager,
      Host host,
      AtomicBoolean isClosed) {}

  private static final Duration FIRST_RETRY_DELAY = Duration.ofSeconds(1);
  private static final Duration MAX_RETRY_DELAY = Duration.ofMinutes(1);

  /** How often a page is sent before the attempt fails, and the pause in between. */
  private static final int SENDS_PER_PAGE = 10;

  private static final Duration SEND_PAUSE = Duration.ofMillis(200);

  private static final System.Logger LOG = System.getLogger(Rebuild.class.getName());

  private final Context context;
  private final GroupSpec spec;
  private final long group;
  private final Platform platform;

  private final CompletableFuture<Void> stopped = new CompletableFuture<>();
  private volatile CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);

  /** The latest catalog, whose epoch a long transfer must follow. */
  private volatile CatalogState catalog = CatalogState.EMPTY;

  private volatile long retryNanos;
  private long retryDelayNanos = FIRST_RETRY_DELAY.toNanos();
  private boolean hasMadeRoom;

  /** Whether the damaged engine is set aside, and its successor has found no room to open. */
  private volatile boolean awaitsRoom;

  public Rebuild(Context context, GroupSpec spec) {
    this.context = context;
    this.spec = spec;
    this.group = spec.number();
    this.platform = context.parts().platform();
    this.retryNanos = platform.clock().nanos();
  }

  public GroupSpec spec() {
    return spec;
  }

  /** Opens the replica and adds it to the host. Returns false if it is too damaged. Blocks. */
  public boolean open() {
    try {
      context
          .host()
          .add(EventualReplica.open(spec, context.parts(), context.stamps(), context.scans()));
      return true;
    } catch (KvException e) {
      if (!TableReader.isUnreadable(e)) {
        throw e;
      }
      // Without a record in the log, the next start would delete the directory as a leftover.
      new StoredGroup(context.parts().log().group(group)).saveIdentity(spec.self(), true);
      LOG.log(
          System.Logger.Level.WARNING,
          "the replica of eventual group %s does not open, and is rebuilt once another replica is healthy; if none is, see entry 2 of docs/guides/operations.md"
              .formatted(group),
          e);
      return false;
    }
  }

  /** Starts the next step if it is due. Returns true once nothing is left to do. */
  public boolean advance(CatalogState state) {
    catalog = state;
    if (!inFlight.isDone()) {
      return false;
    }
    EventualReplica replica = context.host().get(group);
    boolean isDamaged = replica == null || replica.damage() != null;
    if (replica != null && !isDamaged && (!replica.isRefilling() || replica.isObsolete())) {
      return true;
    } else if (platform.clock().nanos() - retryNanos < 0) {
      return false;
    }
    Members members = Members.of(state, group);
    if (replica != null && !isDamaged) {
      advanceRefill(replica, members);
      return false;
    }
    if (awaitsRoom) {
      run(() -> openAfterMakingRoom(members));
      return false;
    }
    HandoffTarget target = HandoffTarget.choose(state, group, context.others());
    boolean isOfUse = replica != null && !replica.isParked() && !replica.isObsolete();
    if (target != null
        && isHealthy(target.id())
        && (!isOfUse || meetEveryMajority(members, context.others()::isLive))) {
      run(() -> replace(replica, target.id()));
    }
    return false;
  }

  private boolean isHealthy(String id) {
    return context.others().health(id, group) == ReplicaHealth.HEALTHY;
  }

  /**
   * Returns whether the other members that pass a test overlap every majority. Together they then
   * have every acknowledged strong write. With three replicas, both others must pass.
   */
  private boolean meetEveryMajority(Members members, Predicate<String> test) {
    Predicate<String> counts = id -> !id.equals(context.others().self()) && test.test(id);
    return List.of(members.before(), members.after()).stream()
        .allMatch(ids -> ids.stream().filter(counts.negate()).count() <= ids.size() / 2);
  }

  private void advanceRefill(EventualReplica replica, Members members) {
    if (meetEveryMajority(members, id -> context.repair().hasSynced(group, List.of(id), 0))) {
      run(() -> {
        replica.files().deletePredecessors(true);
        replica.endRefilling();
        LOG.log(System.Logger.Level.INFO, "the replica of eventual group {0} is rebuilt", group);
      });
    } else if (members.before().equals(List.of(context.others().self()))) {
      // A shard recovery has removed all other members, so there is nothing to refill from. The
      // damaged files stay, because they may hold the only copy of some writes.
      replica.endRefilling();
    } else if (!hasMadeRoom && replica.isFull() && servesWithoutThisReplica(members)) {
      hasMadeRoom = true;
      run(() -> replica.files().deletePredecessors(false));
    }
  }

  private boolean servesWithoutThisReplica(Members members) {
    return members.isMajority(members.all().stream().filter(this::isHealthy).toList());
  }

  private void openAfterMakingRoom(Members members) {
    if (servesWithoutThisReplica(members)) {
      context.parts().openDirectory(group).deletePredecessors(false);
    }
    reopen(null);
  }

  private void run(Runnable step) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    inFlight = done;
    if (context.isClosed().get()) {
      done.complete(null);
      return;
    }
    platform
        .scheduler()
        .executeBlocking(() -> {
          try {
            step.run();
          } catch (KvException e) {
            backOff();
            LOG.log(
                System.Logger.Level.WARNING,
                "the rebuild of eventual group " + group + " failed and will be retried",
                e);
          } catch (RuntimeException e) {
            context.parts().listener().failed(e);
          } finally {
            done.complete(null);
          }
        });
  }

  private void replace(@Nullable EventualReplica damaged, String target) {
    KvException damage = damaged == null ? null : damaged.damage();
    try {
      if (damaged != null) {
        context.host().withdraw(group);
        damaged.closeForSuccessor();
      }
      ReplicaDirectory files = context.parts().openDirectory(group);
      boolean isHandedOver = handOver(files.engine(), target);
      Path aside = files.setEngineAside(!isHandedOver);
      if (!isHandedOver) {
        LOG.log(
            System.Logger.Level.WARNING,
            "{0} could not be read completely, and may have fast writes that no other replica has; delete the directory if you do not need them",
            aside);
      }
      damage = null;
      hasMadeRoom = false;
      awaitsRoom = true;
      // A bad disk may damage the new engine too, so delay the next rebuild even after a success.
      backOff();
    } finally {
      if (!context.isClosed().get()) {
        reopen(damage);
      }
    }
  }

  private void backOff() {
    retryNanos = platform.clock().nanos() + retryDelayNanos;
    retryDelayNanos = Math.min(2 * retryDelayNanos, MAX_RETRY_DELAY.toNanos());
  }

  /** Opens the successor or, after a failed handoff, the damaged engine again. */
  private void reopen(@Nullable KvException damage) {
    EventualReplica opened = open() ? context.host().get(group) : null;
    awaitsRoom = false;
    if (opened != null && damage != null) {
      opened.record(damage);
    }
  }

  /** Returns whether the target now has all that can be saved. */
  private boolean handOver(Path directory, String target) {
    ReadableCells cells =
        new ReadableCells((page, replicatedUntil) -> send(page, replicatedUntil, target));
    StorageEngine engine;
    boolean isSalvaged = true;
    try {
      try {
        engine = context.salvager().open(directory, cells::found);
      } catch (KvException e) {
        if (e.code() != ErrorCode.UNSUPPORTED) {
          throw e;
        }
        isSalvaged = false;
        engine = context.parts().opener().open(directory);
      }
    } catch (KvException e) {
      if (e.code() != ErrorCode.DAMAGED && e.code() != ErrorCode.NOT_FOUND) {
        throw e;
      }
      LOG.log(System.Logger.Level.WARNING, "nothing can be read from " + directory, e);
      return e.code() == ErrorCode.NOT_FOUND;
    }
    try (StorageEngine opened = engine) {
      cells.read(opened, isSalvaged);
    }
    return !cells.mayHaveLostUnreplicated();
  }

  private void send(List<Cell> cells, long replicatedUntil, String target) {
    CatalogState state = catalog;
    List<Cell> kept = cells.stream().filter(cell -> !state.isDropped(cell.keyspace())).toList();
    boolean isMember = spec.self().equals(state.member(group, context.others().self()));
    PeerWriteFilter.Source source =
        isMember ? PeerWriteFilter.Source.REBUILD : PeerWriteFilter.Source.HANDOFF;
    pause(Duration.ofNanos(context.parts().throttle().take((int) PendingWrites.bytes(kept))));
    for (int attempt = 1; ; attempt++) {
      try {
        await(
            new HandoffTarget(target, group, catalog.epoch())
                .send(
                    kept,
                    replicatedUntil,
                    source,
                    context.calls(),
                    context.stamps(),
                    platform.clock()));
        return;
      } catch (KvException e) {
        if (attempt == SENDS_PER_PAGE || !e.code().isRetryable()) {
          throw e;
        }
        pause(SEND_PAUSE);
      }
    }
  }

  private void pause(Duration time) {
    CompletableFuture<Void> over = new CompletableFuture<>();
    var _ = platform.scheduler().schedule(() -> over.complete(null), time);
    await(over);
  }

  private void await(CompletableFuture<?> future) {
    try {
      platform.scheduler().await(CompletableFuture.anyOf(future, stopped));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw KvException.notApplied(ErrorCode.CLOSED, "the rebuild was interrupted", e);
    }
    if (stopped.isDone()) {
      throw KvException.notApplied(ErrorCode.CLOSED, "the node is stopping");
    }
    Futures.join(future);
  }

  /** Ends the step in progress, and waits for it. The context must be closed first. */
  public void awaitIdle() {
    stopped.complete(null);
    inFlight.join();
  }
}
