package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.TableReader;
import dev.quoin.kv.core.export.EngineExport;
import dev.quoin.kv.core.export.EngineImport;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.export.Image;
import dev.quoin.kv.core.export.KeyspaceLifetimes;
import dev.quoin.kv.core.export.LastLocation;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.core.export.Witness;
import dev.quoin.kv.core.meta.KeyspaceRecords;
import dev.quoin.kv.core.meta.RevisionSource;
import dev.quoin.kv.core.operation.KeyspaceLimits;
import dev.quoin.kv.core.operation.SnapshotQuery;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.core.snapshot.HeldSnapshot;
import dev.quoin.kv.core.snapshot.HeldSnapshots;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.routing.KeyHash;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.runtime.RandomSource;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageReader;
import dev.quoin.kv.spi.storage.Table;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Exports an embedded store for a backup, and restores one from a backup. */
@Internal
public final class StoreExport implements Export, AutoCloseable {
  private static final Bytes COPY = Bytes.utf8("copy");
  private static final long GROUP = 0;

  /** Longer than any backup takes. */
  private static final Duration HELD_LIFETIME = Duration.ofDays(30);

  private record Frozen(Snapshot snapshot, Layout layout) {}

  private final EmbeddedStore store;
  private final @Nullable Frozen frozen;

  private StoreExport(EmbeddedStore store, @Nullable Frozen frozen) {
    this.store = store;
    this.frozen = frozen;
  }

  /** Returns an export of the live store. The first seal turns on the change history. */
  public static StoreExport live(EmbeddedKv kv) {
    return new StoreExport(kv.store(), null);
  }

  /** Returns whether writes would grow the store's files for as long as an export is frozen. */
  public static boolean isCostlyToFreeze(EmbeddedKv kv) {
    StorageEngine engine = kv.store().engine;
    return !engine.isReadOnly() && engine.capabilities().contains(Capability.COSTLY_SNAPSHOTS);
  }

  /** Returns an export of a snapshot, which must be closed. It adds no cost to writes. */
  public static StoreExport frozen(EmbeddedKv kv) {
    return frozen(kv, 0);
  }

  /** Like {@link #frozen(EmbeddedKv)}, for a snapshot that is dated after a time. */
  public static StoreExport frozen(EmbeddedKv kv, long afterMillis) {
    EmbeddedStore store = kv.store();
    return live(kv)
        .betweenWrites(
            afterMillis,
            layout -> {
              Snapshot snapshot = store.engine.snapshot();
              snapshot.markAsLongLived();
              return new StoreExport(store, new Frozen(snapshot, layout));
            });
  }

  /** Takes a snapshot while all earlier writes are within the layout's time, and no later one. */
  private <T> T betweenWrites(long afterMillis, Function<Layout, T> snapshot) {
    String identity = identity();
    return withAllLocks(() -> {
      EngineExport.advance(store.revisions.time(), afterMillis);
      Layout layout = layout(identity);
      EngineExport.advance(store.revisions.time(), layout.millis());
      return snapshot.apply(layout);
    });
  }

  @Override
  public Held hold(long afterMillis, boolean isRemote) {
    store.checkOpen();
    store.snapshots.prepare(store.engine);
    long id = store.options.platform().random().nextLong();
    return betweenWrites(
        afterMillis,
        layout -> {
          HeldSnapshot snapshot =
              new HeldSnapshot(store.engine, List.of(), none -> null, false, layout::millis);
          store.snapshots.add(snapshotId(id), snapshot, HELD_LIFETIME.toMillis());
          if (isRemote) {
            store.snapshots.renew(snapshotId(id));
          }
          return new Held(id, layout, witness());
        });
  }

  private static SnapshotQuery.Id snapshotId(long id) {
    return new SnapshotQuery.Id(new TransactionId(0, id), "");
  }

  @Override
  public Entries scanHeld(long id, int keyspace, @Nullable Bytes from, long sinceMillis) {
    try {
      return scan(() -> store.snapshots.stateOf(snapshotId(id)), keyspace, from, sinceMillis)
          .orElseThrow(StoreExport::dropped);
    } catch (KvException e) {
      // The snapshot may also end during the read.
      store.checkOpen();
      throw e.code() == ErrorCode.CLOSED ? ended(HeldSnapshots.gone()) : e;
    }
  }

  @Override
  public void release(long id) {
    store.snapshots.end(snapshotId(id));
  }

  private <T> T withAllLocks(Supplier<T> work) {
    store.checkOpen();
    store.locks.lock(store.locks.all(), Deadline.after(store.clock, store.options.timeout()));
    try {
      // A backup must hold nothing that a power loss can take, and the history must be complete.
      store.syncs.await(store.syncs.last(), false);
      return work.get();
    } finally {
      store.locks.unlock(store.locks.all());
    }
  }

  /** Returns the store's identity. The first backup sets it to the id of the current timeline. */
  private String identity() {
    store.checkOpen();
    Bytes record = store.engine.get(store.engine.table(MetaRecord.TABLE), MetaRecord.IDENTITY);
    if (record != null) {
      return Bytes.copyOf(MetaRecord.open(MetaRecord.IDENTITY, record)).toUtf8();
    }
    if (store.engine.isReadOnly()) {
      // Nothing can be saved, so derive an identity that lasts until the store is written again.
      Bytes revision = store.engine.get(store.engine.table(MetaRecord.TABLE), RevisionSource.KEY);
      return revision == null ? timeline() : "%016x".formatted(KeyHash.of(revision));
    }
    saveIdentity(store.engine, timeline());
    return timeline();
  }

  static void saveIdentity(StorageEngine engine, String identity) {
    Bytes record = MetaRecord.seal(MetaRecord.IDENTITY, Bytes.utf8(identity));
    engine.put(engine.table(MetaRecord.TABLE), MetaRecord.IDENTITY, record, Durability.SYNC);
  }

  @Override
  public String copyId() {
    store.checkOpen();
    Bytes record = store.engine.get(store.engine.table(MetaRecord.TABLE), COPY);
    return record == null ? identity() : Bytes.copyOf(MetaRecord.open(COPY, record)).toUtf8();
  }

  /** Returns the store's note of its backup directory. A read-only store cannot update it. */
  public LastLocation lastLocation() {
    return new LocationRecord(store);
  }

  private String timeline() {
    return "%016x".formatted(store.feed.group());
  }

  @Override
  public Layout layout() {
    return frozen == null ? layout(identity()) : frozen.layout();
  }

  private Layout layout(String identity) {
    KeyspaceLifetimes lifetimes = store.directory.lifetimes();
    return new Layout(
        identity,
        timeline(),
        store.engine.name(),
        List.of(),
        List.of(new Layout.Pool(KeyspaceRecords.NO_POOL, PoolMode.RAFT, List.of(GROUP))),
        lifetimes.all(),
        store.directory.lastNumber(),
        Math.max(lifetimes.now(), now()));
  }

  private Witness witness() {
    return new Witness(store.revisions.ceiling(), 0);
  }

  private long now() {
    return HybridLogicalClock.millis(store.revisions.time().now());
  }

  @Override
  public Mark seal(long group, long millis) {
    if (frozen != null) {
      return new Mark(0, frozen.layout().millis(), witness());
    }
    return withAllLocks(() -> {
      EngineExport.advance(store.revisions.time(), millis);
      return new Mark(store.feed.enable(), now(), witness());
    });
  }

  @Override
  public Entries scan(
      long group, int keyspace, @Nullable Bytes from, long sinceMillis, long reached) {
    Frozen taken = frozen;
    return taken == null
        ? scan(() -> store.engine, keyspace, from, sinceMillis).orElse(EngineExport.NOTHING)
        : scan(taken::snapshot, keyspace, from, sinceMillis).orElseThrow(StoreExport::dropped);
  }

  /** Returns a page, or nothing if the keyspace was dropped. */
  private Optional<Entries> scan(
      Supplier<StorageReader> reader, int keyspace, @Nullable Bytes from, long sinceMillis) {
    store.checkOpen();
    KeyspaceTable table = store.directory.find(keyspace);
    if (table != null) {
      try {
        Entries page =
            EngineExport.scan(
                TableReader.of(store.engine, reader.get()), table.table(), from, sinceMillis);
        if (!table.isDropped()) {
          return Optional.of(page);
        }
      } catch (KvException e) {
        if (e.code() == ErrorCode.HISTORY_GONE) {
          throw ended(e);
        } else if (!table.isDropped()) {
          throw e;
        }
      }
    }
    return Optional.empty();
  }

  private static KvException ended(KvException cause) {
    return KvException.notApplied(
        ErrorCode.NO_SPACE, "the backup cannot continue: " + cause.getMessage(), cause);
  }

  /** An engine's snapshot is not required to retain a dropped table. */
  private static KvException dropped() {
    return KvException.notApplied(
        ErrorCode.NOT_FOUND, "a keyspace was dropped during the backup; start the backup again");
  }

  @Override
  public Changes changes(long group, long position, long reached) {
    store.checkOpen();
    return frozen == null
        ? store.feed.history().export(GROUP, position)
        : new Changes(List.of(), position, false);
  }

  @Override
  public void close() {
    if (frozen != null) {
      frozen.snapshot().close();
    }
  }

  /**
   * Durably restores a store into an empty engine. The engine cannot be opened as a store until the
   * restore has finished.
   */
  public static void restore(Image image, StorageEngine engine, RandomSource random) {
    Layout layout = image.layout();
    if (layout.isCluster()) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "cannot restore the backup of a cluster into a single store; restore its keyspaces one by"
              + " one");
    }
    if (!engine.tableNames().isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "cannot restore into an engine that already holds data; choose a new directory");
    }
    KeyspaceLimits.checkEngine(
        engine.name(), engine.limits().holdsLongKeys(), layout.routes().values());
    StoreLayout.RESTORING.mark(engine);
    String copyId = "%016x".formatted(random.nextLong());
    EngineImport rows = new EngineImport(engine, image.reserveVersions(copyId), random);
    image.replay(rows::add);
    rows.flush();
    Table meta = engine.table(MetaRecord.TABLE);
    KeyspaceRecords.save(
        engine, meta, rows.fitted(layout.definitions().values()), layout.lastKeyspace());
    RevisionSource.save(engine, meta, rows.nextIndex(), HybridLogicalClock.at(layout.millis() + 1));
    saveIdentity(engine, layout.store());
    engine.put(meta, COPY, MetaRecord.seal(COPY, Bytes.utf8(copyId)), StoreLayout.unlogged(engine));
    engine.sync();
    StoreLayout.EMBEDDED.mark(engine);
  }
}
