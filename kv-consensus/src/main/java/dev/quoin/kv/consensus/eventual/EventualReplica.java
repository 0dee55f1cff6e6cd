package dev.quoin.kv.consensus.eventual;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.group.GroupParts;
import dev.quoin.kv.consensus.group.GroupSpec;
import dev.quoin.kv.consensus.log.GroupLog;
import dev.quoin.kv.consensus.log.SnapshotMetadata;
import dev.quoin.kv.consensus.raft.codec.NodeId;
import dev.quoin.kv.consensus.raft.store.SeededGroup;
import dev.quoin.kv.consensus.replica.snapshot.ReplicaDirectory;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.state.Cell;
import dev.quoin.kv.core.state.LastWriteWinsStore;
import dev.quoin.kv.spi.runtime.SerialTask;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * What one node has of a shard that needs no leader. Writes go into the node's log, by the sync
 * that all of its groups share, and then into an engine, where the later one of a key stays.
 * Thread-safe.
 */
public final class EventualReplica implements AutoCloseable {
  private static final int KIND = 1;
  private static final int TERM = 1;

  private static final long ENTRY_BYTES = 4L << 20;
  private static final Duration SWEEPING = Duration.ofSeconds(1);
  private static final Duration TENDING = Duration.ofMillis(200);
  private static final String RETIRED = "the replica on this node is being removed";

  private record Logged(long index, List<PendingWrites.Write> writes) {}

  private final GroupSpec spec;
  private final GroupParts parts;
  private final GroupLog log;
  private final ReplicaDirectory home;
  private final StorageEngine engine;
  private final LastWriteWinsStore store;
  private final boolean readsAtOnce;
  private final SerialTask logging;
  private final SerialTask merging;

  private final PendingWrites pending = new PendingWrites();
  private final Queue<Logged> durable = new ConcurrentLinkedQueue<>();

  /** All of these are of the thread that merges. */
  private final List<Logged> unmerged = new ArrayList<>();

  private long merged;
  private long sweptNanos;
  private long syncedNanos;

  private volatile boolean isSyncing;
  private volatile long synced;
  private volatile long tendedNanos;
  private volatile IntPredicate dropped = keyspace -> false;
  private volatile Configuration configuration = Configuration.NONE;
  private volatile long known;
  private volatile boolean lacksRoom;
  private volatile boolean distrusted;
  private volatile boolean retired;
  private volatile boolean closing;

  private EventualReplica(
      GroupSpec spec,
      GroupParts parts,
      ReplicaDirectory home,
      StorageEngine engine,
      LastWriteWinsStore store) {
    this.spec = spec;
    this.parts = parts;
    this.home = home;
    this.engine = engine;
    this.store = store;
    this.log = parts.log().group(spec.number());
    this.logging = new SerialTask(parts.loop()::beforeSync, this::log);
    this.merging = new SerialTask(parts.applying(), this::merge);
    this.readsAtOnce = engine.capabilities().contains(Capability.MAPPED_READS);
    this.merged = log.lastIndex();
    this.synced = log.state().trimMark().index();
    this.syncedNanos = parts.platform().clock().nanos();
  }

  /**
   * Opens the replica where it was left, or makes it. Blocks.
   *
   * @param grace for how long removals are remembered at least
   * @throws KvException as its engine, and DAMAGED if that has lost something
   */
  public static EventualReplica open(GroupSpec spec, GroupParts parts, Duration grace) {
    Path directory = parts.directory().resolve(Long.toString(spec.number()));
    ReplicaDirectory home = ReplicaDirectory.open(parts.platform().files(), directory);
    StorageEngine engine = parts.opener().open(home.engine());
    boolean opened = false;
    try {
      LastWriteWinsStore store =
          LastWriteWinsStore.open(engine, StoreLayout.unlogged(engine), grace);
      GroupLog log = parts.log().group(spec.number());
      checkWhole(log, store.position());
      SeededGroup.identify(log, spec.self());
      for (long index = log.firstIndex(); index <= log.lastIndex(); index++) {
        store.merge(CellCodec.decode(log.entry(index).data()));
      }
      opened = true;
      return new EventualReplica(spec, parts, home, engine, store);
    } finally {
      if (!opened) {
        engine.close();
      }
    }
  }

  private static void checkWhole(GroupLog log, long position) {
    long applied = log.state().applied();
    if (position < applied) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED,
          "group %s: the engine has the writes up to %s (expected: >= %s, which were durable): its "
                  .formatted(log.group(), position, applied)
              + "files were lost or replaced. Start the node with an empty directory instead");
    }
  }

  /** Returns the number of the group. */
  public long group() {
    return spec.number();
  }

  /** Returns this node's identity in the group, which is a new one each time it joins. */
  public NodeId member() {
    return spec.self();
  }

  /** Returns the name of its pool. */
  public String pool() {
    return spec.pool();
  }

  /** Returns what the engine takes on the disk; 0 as it is being closed. */
  public long diskBytes() {
    try {
      return engine.statistics().diskBytes();
    } catch (KvException e) {
      if (e.code() != ErrorCode.CLOSED) {
        throw e;
      }
      return 0;
    }
  }

  /** Returns whether reading a key takes no time to speak of, so that any thread may do it. */
  boolean readsAtOnce() {
    return readsAtOnce;
  }

  /** Returns what the replica has. */
  public LastWriteWinsStore store() {
    return store;
  }

  /** Returns who else holds the group. */
  Configuration configuration() {
    return configuration;
  }

  /** Goes by a later state of the catalog. For one thread at a time. */
  public void follow(CatalogState state) {
    dropped = state::isDropped;
    configuration = configuration.next(state, spec.number());
  }

  /**
   * Takes writes in.
   *
   * @return completes when they are durable and visible, with the greatest hybrid time of a write
   *     that beat one of them, or 0; fails NOT_APPLIED with OVERLOADED, NO_SPACE, UNAVAILABLE or
   *     CLOSED
   */
  public CompletableFuture<Long> store(List<Cell> cells) {
    long bytes = PendingWrites.bytes(cells);
    if (closing) {
      return refused(ErrorCode.CLOSED, "it is closed");
    } else if (retired) {
      return refused(ErrorCode.UNAVAILABLE, RETIRED);
    } else if (lacksRoom || !parts.room().hasRoom(bytes + pending.bytes())) {
      return refused(
          ErrorCode.NO_SPACE,
          "the disk of this node is full (expected: some MiB; writes go on by themselves when there"
              + " is room)");
    }
    PendingWrites.Write write = pending.add(cells, bytes);
    if (write == null) {
      return refused(
          ErrorCode.OVERLOADED, "writes of more than " + PendingWrites.MAX_BYTES + " bytes wait");
    } else if (closing) {
      pending.fail(closed());
    }
    logging.run();
    // A handover that began in between may have missed this write.
    return retired
        ? CompletableFuture.failedFuture(
            new KvException(
                ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT, "group " + group() + ": " + RETIRED))
        : write.done();
  }

  /** Rejects all further writes, and returns whether the earlier ones are in the engine. */
  boolean retire() {
    retired = true;
    return pending.bytes() == 0;
  }

  /** Returns whether the replica is being handed over, and so must not serve requests. */
  public boolean isRetired() {
    return retired;
  }

  /** Returns whether the disk takes no data any more. */
  public boolean lacksRoom() {
    return lacksRoom || parts.room().isShort();
  }

  private CompletableFuture<Long> refused(ErrorCode code, String why) {
    return CompletableFuture.failedFuture(
        KvException.notApplied(code, "group " + spec.number() + ": " + why));
  }

  /** On the loop: logs all that has come, in as few entries as it fits into. */
  private void log() {
    for (long left = pending.bytes();
        left >= 0 && pending.hasNext() && !closing;
        left -= ENTRY_BYTES) {
      log(pending.next(ENTRY_BYTES));
    }
  }

  private void log(List<PendingWrites.Write> writes) {
    List<Cell> cells = new ArrayList<>();
    writes.forEach(write -> cells.addAll(write.cells()));
    long index = log.lastIndex() + 1;
    log.append(index, TERM, KIND, CellCodec.encode(cells));
    parts
        .loop()
        .whenDurable(
            () -> {
              durable.add(new Logged(index, writes));
              merging.run();
            });
  }

  /** On a thread that applies: what is durable is seen. */
  private void merge() {
    if (closing) {
      return;
    }
    try {
      mergeDurable();
      lacksRoom = false;
      tend();
    } catch (KvException e) {
      if (e.code() != ErrorCode.NO_SPACE) {
        fail(e);
      }
      // The same again at the next tick.
      lacksRoom = true;
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  private void mergeDurable() {
    for (Logged next = durable.poll(); next != null; next = durable.poll()) {
      unmerged.add(next);
    }
    if (unmerged.isEmpty()) {
      return;
    }
    Map<Integer, Boolean> isDropped = new HashMap<>();
    Predicate<Cell> isVoid = cell -> isDropped.computeIfAbsent(cell.keyspace(), dropped::test);
    List<List<Cell>> all = new ArrayList<>();
    for (Logged entry : unmerged) {
      for (PendingWrites.Write write : entry.writes()) {
        List<Cell> cells = new ArrayList<>(write.cells());
        cells.removeIf(isVoid);
        all.add(cells);
      }
    }
    long[] winners = new long[all.size()];
    store.mergeAll(all, winners);
    merged = unmerged.get(unmerged.size() - 1).index();
    int next = 0;
    for (Logged entry : unmerged) {
      for (PendingWrites.Write write : entry.writes()) {
        pending.seen(write, winners[next++]);
      }
    }
    unmerged.clear();
  }

  /** What fails as the engine is being closed is found in the log again. */
  private void fail(Throwable why) {
    if (!closing) {
      closing = true;
      parts.listener().failed(why);
    }
  }

  /** Lets the log go on what the engine has, and removals that all have heard of. */
  private void tend() {
    long now = parts.platform().clock().nanos();
    tendedNanos = now;
    if (distrusted) {
      distrusted = false;
      store.sumUpAgain();
    }
    if (now - sweptNanos >= SWEEPING.toNanos()) {
      sweptNanos = now;
      store.drop(dropped);
      if (store.sweep(HybridLogicalClock.at(parts.platform().clock().wallMillis()), known)) {
        sweptNanos = now - SWEEPING.toNanos();
        merging.run();
      }
    }
    boolean isDue = now - syncedNanos >= parts.replica().syncInterval().toNanos();
    if (isDue && merged > synced && !isSyncing) {
      syncedNanos = now;
      long index = merged;
      store.mark(index);
      isSyncing = true;
      parts.platform().scheduler().execute(() -> sync(index));
    }
  }

  private void sync(long index) {
    try {
      engine.sync();
      log.saveSnapshotMetadata(new SnapshotMetadata(index, TERM, Bytes.EMPTY, List.of()));
      log.appliedDurably(index);
      synced = index;
    } catch (RuntimeException | Error e) {
      fail(e);
    }
    isSyncing = false;
  }

  /**
   * Says that all replicas have heard of every removal before a hybrid time, so that it may be
   * forgotten.
   */
  void know(long hybridTime) {
    known = hybridTime;
  }

  /** Has what the digest says added up anew, as it does not agree with what others found here. */
  void distrust() {
    distrusted = true;
  }

  /** Looks for what is due. Call it every 10 to 50 ms. */
  public void tick() {
    if (lacksRoom || parts.platform().clock().nanos() - tendedNanos >= TENDING.toNanos()) {
      merging.run();
    }
  }

  /**
   * Takes nothing more in, and closes the engine, which makes durable what it holds; what it lacks
   * is in the log. Blocks. May be called twice.
   */
  @Override
  public void close() {
    closing = true;
    pending.fail(closed());
    store.pages().close();
    engine.close();
  }

  private static KvException closed() {
    return new KvException(
        ErrorCode.CLOSED, Outcome.IN_DOUBT, "the replica was closed before it had the write");
  }

  /** Closes the replica and removes all that is left of it, in the log and on the disk. */
  public void destroy() {
    close();
    // On the loop, where nothing is appended any more by then.
    CompletableFuture<Void> forgotten = new CompletableFuture<>();
    parts
        .loop()
        .execute(
            () -> {
              parts.log().forget(spec.number());
              forgotten.complete(null);
            });
    parts.loop().await(forgotten);
    // Or a restart could find the group, and nothing in its engine.
    parts.log().sync();
    home.destroy();
  }
}
