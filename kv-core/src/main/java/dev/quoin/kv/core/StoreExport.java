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
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.core.export.Witness;
import dev.quoin.kv.spi.internal.annotation.Internal;
import dev.quoin.kv.spi.routing.KeyHash;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.runtime.RandomSource;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageReader;
import dev.quoin.kv.spi.storage.Table;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Exports an embedded store for a backup, and restores one from a backup. */
@Internal
public final class StoreExport implements Export, AutoCloseable {
  static final Bytes IDENTITY = Bytes.utf8("identity");
  private static final Bytes COPY = Bytes.utf8("copy");
  private static final long GROUP = 0;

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

  /** Returns an export of a snapshot, which must be closed. It adds no cost to writes. */
  public static StoreExport frozen(EmbeddedKv kv) {
    return frozen(kv, 0);
  }

  /** Like {@link #frozen(EmbeddedKv)}, for a snapshot that is dated after a time. */
  public static StoreExport frozen(EmbeddedKv kv, long afterMillis) {
    StoreExport live = live(kv);
    EmbeddedStore store = kv.store();
    String identity = live.identity();
    return live.withAllLocks(
        () -> {
          EngineExport.advance(store.revisions.time(), afterMillis);
          Layout layout = live.layout(identity);
          EngineExport.advance(store.revisions.time(), layout.millis());
          Snapshot snapshot = store.engine.snapshot();
          snapshot.markAsLongLived();
          return new StoreExport(store, new Frozen(snapshot, layout));
        });
  }

  private <T> T withAllLocks(Supplier<T> work) {
    store.checkOpen();
    store.locks.lock(store.locks.all(), new Deadline(store.clock, store.options.timeout()));
    try {
      return work.get();
    } finally {
      store.locks.unlock(store.locks.all());
    }
  }

  /** Returns the store's identity. The first backup sets it to the id of the current timeline. */
  private String identity() {
    store.checkOpen();
    Bytes record = store.engine.get(store.engine.table(MetaRecord.TABLE), IDENTITY);
    if (record != null) {
      return Bytes.copyOf(MetaRecord.open(IDENTITY, record)).toUtf8();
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
    Bytes record = MetaRecord.seal(IDENTITY, Bytes.utf8(identity));
    engine.put(engine.table(MetaRecord.TABLE), IDENTITY, record, Durability.SYNC);
  }

  @Override
  public String copyId() {
    store.checkOpen();
    Bytes record = store.engine.get(store.engine.table(MetaRecord.TABLE), COPY);
    return record == null ? identity() : Bytes.copyOf(MetaRecord.open(COPY, record)).toUtf8();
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
        List.of(new Layout.Pool(KeyspaceDirectory.NO_POOL, PoolMode.RAFT, List.of(GROUP))),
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
    return withAllLocks(
        () -> {
          EngineExport.advance(store.revisions.time(), millis);
          return new Mark(store.feed.enable(), now(), witness());
        });
  }

  @Override
  public Entries scan(
      long group, int keyspace, @Nullable Bytes from, long sinceMillis, long reached) {
    store.checkOpen();
    KeyspaceTable table = store.directory.find(keyspace);
    if (table != null) {
      try {
        StorageReader reader = frozen == null ? store.engine : frozen.snapshot();
        Entries page =
            EngineExport.scan(
                TableReader.of(store.engine, reader), table.table(), from, sinceMillis);
        if (!table.isDropped()) {
          return page;
        }
      } catch (KvException e) {
        if (e.code() == ErrorCode.HISTORY_GONE) {
          throw KvException.notApplied(
              ErrorCode.NO_SPACE, "the backup cannot continue: " + e.getMessage(), e);
        } else if (!table.isDropped()) {
          throw e;
        }
      }
    }
    if (frozen != null) {
      // An engine's snapshot is not required to retain a dropped table.
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND, "a keyspace was dropped during the backup; start the backup again");
    }
    return EngineExport.NOTHING;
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
    StoreLayout.RESTORING.mark(engine);
    String copyId = "%016x".formatted(random.nextLong());
    EngineImport rows = new EngineImport(engine, image.reserveVersions(copyId), random);
    image.replay(rows::add);
    rows.flush();
    Table meta = engine.table(MetaRecord.TABLE);
    KeyspaceDirectory.save(engine, meta, layout.definitions().values(), layout.lastKeyspace());
    RevisionSource.save(engine, meta, rows.nextIndex(), HybridLogicalClock.at(layout.millis() + 1));
    saveIdentity(engine, layout.store());
    engine.put(meta, COPY, MetaRecord.seal(COPY, Bytes.utf8(copyId)), StoreLayout.unlogged(engine));
    engine.sync();
    StoreLayout.EMBEDDED.mark(engine);
  }
}
