package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.export.EngineExport;
import dev.quoin.kv.core.export.EngineImport;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.export.Image;
import dev.quoin.kv.core.export.KeyspaceLifetimes;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.runtime.RandomSource;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageReader;
import dev.quoin.kv.spi.storage.Table;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An embedded store as backups read it, and as they make it again. Internal to the project. */
public final class StoreExport implements Export, AutoCloseable {
  private static final Bytes IDENTITY = Bytes.utf8("identity");
  private static final long GROUP = 0;

  private record Frozen(Snapshot snapshot, Layout layout) {}

  private final EmbeddedStore store;
  private final @Nullable Frozen frozen;

  private StoreExport(EmbeddedStore store, @Nullable Frozen frozen) {
    this.store = store;
    this.frozen = frozen;
  }

  /** Returns the store as it changes. From the first seal on it keeps a history, as for a watch. */
  public static StoreExport live(EmbeddedKv kv) {
    return new StoreExport(kv.store(), null);
  }

  /** Returns the store as it is now, until this is closed. Writers pay nothing for it. */
  public static StoreExport frozen(EmbeddedKv kv) {
    StoreExport live = live(kv);
    EmbeddedStore store = kv.store();
    String identity = live.identity();
    return live.betweenWrites(
        () -> {
          Layout layout = live.layout(identity);
          EngineExport.advance(store.revisions.time(), layout.millis());
          return new StoreExport(store, new Frozen(store.engine.snapshot(), layout));
        });
  }

  private <T> T betweenWrites(Supplier<T> work) {
    store.checkOpen();
    store.locks.lock(store.locks.all(), new Deadline(store.clock, store.options.timeout()));
    try {
      return work.get();
    } finally {
      store.locks.unlock(store.locks.all());
    }
  }

  /** A store gets its identity with its first backup: that of the timeline it has then. */
  private String identity() {
    store.checkOpen();
    Bytes record = store.engine.get(store.engine.table(MetaRecord.TABLE), IDENTITY);
    if (record != null) {
      return Bytes.copyOf(MetaRecord.open(IDENTITY, record)).toUtf8();
    }
    saveIdentity(store.engine, timeline());
    return timeline();
  }

  private static void saveIdentity(StorageEngine engine, String identity) {
    Bytes text = Bytes.utf8(identity);
    Bytes record =
        MetaRecord.seal(IDENTITY, ByteBuffer.allocate(text.length()).put(text.asByteBuffer()));
    engine.put(engine.table(MetaRecord.TABLE), IDENTITY, record, Durability.SYNC);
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

  private long now() {
    return HybridLogicalClock.millis(store.revisions.time().now());
  }

  @Override
  public Mark seal(long group, long millis) {
    if (frozen != null) {
      return new Mark(0, frozen.layout().millis());
    }
    return betweenWrites(
        () -> {
          EngineExport.advance(store.revisions.time(), millis);
          return new Mark(store.feed.turnOn(), now());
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
        Entries page = EngineExport.scan(reader, table.table(), from, sinceMillis);
        if (!table.isDropped()) {
          return page;
        }
      } catch (KvException e) {
        if (!table.isDropped()) {
          throw e;
        }
      }
    }
    if (frozen != null) {
      // Snapshots need not keep a table that was dropped.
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
   * Makes a store in an empty engine, durably. Until that has ended, the engine refuses to be
   * opened as a store.
   */
  public static void restore(Image image, StorageEngine engine, RandomSource random) {
    Layout layout = image.layout();
    if (layout.isCluster()) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "the backup is of a cluster (expected: of one store); restore its keyspaces one by one");
    }
    if (!engine.tableNames().isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "the engine holds data (expected: an empty one); choose a new directory");
    }
    StoreLayout.RESTORING.mark(engine);
    EngineImport rows = new EngineImport(engine, random);
    image.replay(rows::add);
    rows.flush();
    Table meta = engine.table(MetaRecord.TABLE);
    KeyspaceDirectory.save(engine, meta, layout.routes().values(), layout.lastKeyspace());
    RevisionSource.save(engine, meta, rows.nextIndex(), HybridLogicalClock.at(layout.millis() + 1));
    saveIdentity(engine, layout.store());
    engine.sync();
    StoreLayout.EMBEDDED.mark(engine);
  }
}
