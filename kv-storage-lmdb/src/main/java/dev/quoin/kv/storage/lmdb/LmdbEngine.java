package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.EngineLimits;
import dev.quoin.kv.spi.storage.EngineStatistics;
import dev.quoin.kv.spi.storage.NeighbourReader;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A {@link StorageEngine} backed by LMDB, a copy-on-write B+ tree in one memory-mapped file. Reads
 * take no lock and copy each value once, out of the map. There is one writer at a time, and
 * concurrent writes are committed together. Thread-safe.
 *
 * <p><b>Durability</b> depends on the {@link CrashSafety} option. By default, NONE and BUFFERED
 * writes survive a process crash, and a power loss leaves the store consistent and loses at most
 * the last commit. SYNC writes always survive a power loss. Every commit waits for the disk, so use
 * batches or several threads for throughput. With {@link CrashSafety#PROCESS_END}, commits do not
 * wait for the disk, and SYNC writes and {@link #sync} fail with UNSUPPORTED.
 *
 * <p><b>Long reads.</b> An open snapshot or cursor prevents the reuse of pages freed after it was
 * opened, so the file grows; see {@link LmdbOptions.Builder#longRead} and the statistic {@code
 * oldest_read_ms}. Free pages are reused, but the file never shrinks.
 *
 * <p><b>Corruption.</b> LMDB has no checksums. The engine does not detect a damaged value, and only
 * {@link #verify} reliably detects a damaged page structure. A truncated file is rejected when it
 * is opened.
 */
public final class LmdbEngine implements StorageEngine, NeighbourReader {
  private static final Set<Capability> CAPABILITIES =
      Set.of(
          Capability.EXTERNAL_LOG,
          Capability.MAPPED_READS,
          Capability.COSTLY_SNAPSHOTS,
          Capability.COSTLY_BUFFERED_WRITES);
  private static final Set<Capability> UNSYNCED_CAPABILITIES =
      Set.of(
          Capability.EXTERNAL_LOG,
          Capability.MAPPED_READS,
          Capability.COSTLY_SNAPSHOTS,
          Capability.COSTLY_BUFFERED_WRITES,
          Capability.NO_SYNC);

  static final String NAME = "lmdb";

  private final Store store;
  private final Environment environment;
  private final Tables tables;
  private final ReaderPool readers;
  private final Views views;
  private final WriteQueue queue;
  private final boolean syncs;

  private LmdbEngine(Store store) {
    this.store = store;
    this.environment = store.environment();
    this.tables = store.tables();
    this.readers = store.readers();
    this.views = store.views();
    this.queue = store.queue();
    this.syncs = store.syncs();
  }

  /**
   * Opens the store in the directory given by {@code options}, creating it if necessary. The caller
   * must close the engine.
   *
   * @throws KvException IN_USE if the store is already open; WRONG_ENGINE if another engine type
   *     created the directory; FORMAT_TOO_NEW if a newer version did; UNSUPPORTED if this machine
   *     cannot load the native library or provide the requested {@link CrashSafety}; DAMAGED or
   *     IO_ERROR if the files cannot be read or written. The outcome is NOT_APPLIED
   */
  public static LmdbEngine open(LmdbOptions options) {
    NativeLibrary.load();
    return new LmdbEngine(Store.open(options));
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Optional<Path> dataDirectory() {
    return Optional.of(store.directory());
  }

  @Override
  public Optional<KvException> deviceFailure() {
    return store.committer().deviceFailure();
  }

  @Override
  public Table table(String name) {
    environment.checkOpen();
    LmdbTable known = tables.find(name);
    if (known == null) {
      store.checkWritable();
      queue.submit(
          WriteRequest.exclusive(() -> store.changeTables(() -> tables.create(name), false)));
      known = tables.find(name);
    }
    if (known == null) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND, "table " + name + " was dropped while it was being created");
    }
    return known;
  }

  @Override
  public Set<String> tableNames() {
    environment.checkOpen();
    return tables.names();
  }

  @Override
  public void dropTable(Table table) {
    store.checkWritable();
    LmdbTable known = tables.of(table);
    queue.submit(WriteRequest.exclusive(() -> store.changeTables(() -> tables.drop(known), true)));
  }

  @Override
  public boolean isReadOnly() {
    return store.isReadOnly();
  }

  @Override
  public void markAsReplica() {
    store.committer().disableBackgroundSync();
    store.space().disableHeadroom();
    tables.useAllSlots();
  }

  @Override
  public void keepRoomFor(Table table) {
    tables.of(table).markEssential();
  }

  @Override
  public WriteBatch newBatch() {
    environment.checkOpen();
    return new LmdbBatch(tables);
  }

  /**
   * {@inheritDoc}
   *
   * @throws KvException also UNSUPPORTED if {@code durability} is SYNC and the engine was opened
   *     with {@link CrashSafety#PROCESS_END}
   */
  @Override
  public void write(WriteBatch batch, Durability durability) {
    store.checkWritable();
    if (!(batch instanceof LmdbBatch known) || !known.belongsTo(tables)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "the batch was created by a different engine");
    }
    int count = known.count();
    checkDurability(durability);
    if (count > 0) {
      commit(known, known.bytes(), durability);
    } else if (durability == Durability.SYNC) {
      sync();
    }
  }

  @Override
  public void put(Table table, Bytes key, Bytes head, Bytes body, Durability durability) {
    store.checkWritable();
    LmdbTable known = tables.of(table);
    Limits.ALL.checkKey(key);
    Limits.ALL.checkValue(head, body);
    checkDurability(durability);
    commit(
        new PointWrite(known, key, head, body),
        (long) key.length() + head.length() + body.length(),
        durability);
  }

  @Override
  public void delete(Table table, Bytes key, Durability durability) {
    store.checkWritable();
    LmdbTable known = tables.of(table);
    Limits.ALL.checkKey(key);
    checkDurability(durability);
    commit(new PointWrite(known, key, Bytes.EMPTY, null), key.length(), durability);
  }

  private void commit(WriteRequest.Change change, long bytes, Durability durability) {
    try {
      queue.submit(WriteRequest.of(change, bytes, durability));
    } catch (KvException e) {
      store.repacker().reclaimOrThrow(e);
      queue.submit(WriteRequest.of(change, bytes, durability));
    }
  }

  private void checkDurability(Durability durability) {
    if (durability == Durability.SYNC && !syncs) {
      throw unsupportedSync();
    }
  }

  private static KvException unsupportedSync() {
    return KvException.notApplied(
        ErrorCode.UNSUPPORTED,
        "syncing is not supported with crashSafety PROCESS_END; open the engine with POWER_LOSS");
  }

  /**
   * {@inheritDoc}
   *
   * @throws KvException UNSUPPORTED if the engine was opened with {@link CrashSafety#PROCESS_END},
   *     because later unsynced commits could overwrite the synced pages
   */
  @Override
  public void sync() {
    environment.checkOpen();
    if (isReadOnly()) {
      return;
    }
    if (!syncs) {
      throw unsupportedSync();
    }
    store.committer().sync(0);
  }

  @Override
  public @Nullable Bytes get(Table table, Bytes key) {
    return lookUp(table, key, null);
  }

  @Override
  public @Nullable Bytes get(Table table, Bytes key, BiConsumer<Bytes, Bytes> neighbours) {
    return lookUp(table, key, neighbours);
  }

  private @Nullable Bytes lookUp(
      Table table, Bytes key, @Nullable BiConsumer<Bytes, Bytes> neighbours) {
    int ticket = environment.enter();
    try {
      LmdbTable known = tables.of(table);
      Limits.ALL.checkKey(key);
      Reader reader = readers.tryTake();
      if (reader != null) {
        return get(reader, known, key, neighbours);
      }
    } finally {
      environment.leave(ticket);
    }
    return awaitReaderAndGet(table, key, neighbours);
  }

  private @Nullable Bytes get(
      Reader reader, LmdbTable table, Bytes key, @Nullable BiConsumer<Bytes, Bytes> neighbours) {
    try {
      return reader.get(table, key, neighbours);
    } catch (RuntimeException e) {
      throw LmdbErrors.read("read from table " + table.name(), e);
    } finally {
      readers.giveBack(reader);
    }
  }

  private record Found(@Nullable Bytes value) {}

  private @Nullable Bytes awaitReaderAndGet(
      Table table, Bytes key, @Nullable BiConsumer<Bytes, Bytes> neighbours) {
    return readers
        .await(() -> {
          LmdbTable known = tables.of(table);
          Reader reader = readers.tryTake();
          return reader == null ? null : new Found(get(reader, known, key, neighbours));
        })
        .value();
  }

  @Override
  public Cursor scan(Table table, ScanRange range) {
    environment.checkOpen();
    LmdbTable known = tables.of(table);
    View view = views.open();
    try {
      LmdbCursor cursor = new LmdbCursor(view, known, range, true);
      view.add(cursor);
      return cursor;
    } catch (Error e) {
      view.close();
      throw e;
    }
  }

  /**
   * {@inheritDoc}
   *
   * @throws KvException OVERLOADED if other snapshots and cursors hold all available readers
   */
  @Override
  public Snapshot snapshot() {
    environment.checkOpen();
    return new LmdbSnapshot(views.open(), tables);
  }

  @Override
  public void checkpoint(Path target) {
    store.checkpoint(target);
  }

  /**
   * Repacks sparse pages, which frees pages for reuse but does not shrink the file. {@link
   * EngineStatistics#pendingBytes} reports the size of the free pages.
   */
  @Override
  public void compact() {
    store.checkWritable();
    store.repacker().run();
  }

  @Override
  public void verify() {
    store.verify();
  }

  @Override
  public EngineLimits limits() {
    return Limits.ALL;
  }

  @Override
  public Set<Capability> capabilities() {
    return syncs ? CAPABILITIES : UNSYNCED_CAPABILITIES;
  }

  @Override
  public EngineStatistics statistics() {
    return store.statistics();
  }

  @Override
  public void close() {
    store.close();
  }

  /** A snapshot backed by a {@link View}. */
  private static final class LmdbSnapshot implements Snapshot, NeighbourReader {
    private final View view;
    private final Tables tables;

    LmdbSnapshot(View view, Tables tables) {
      this.view = view;
      this.tables = tables;
    }

    @Override
    public @Nullable Bytes get(Table table, Bytes key) {
      return lookUp(table, key, null);
    }

    @Override
    public @Nullable Bytes get(Table table, Bytes key, BiConsumer<Bytes, Bytes> neighbours) {
      return lookUp(table, key, neighbours);
    }

    private @Nullable Bytes lookUp(
        Table table, Bytes key, @Nullable BiConsumer<Bytes, Bytes> neighbours) {
      view.checkOpen();
      LmdbTable known = LmdbTable.of(table, tables);
      Limits.ALL.checkKey(key);
      return view.get(known, key, neighbours);
    }

    @Override
    public Cursor scan(Table table, ScanRange range) {
      view.checkOpen();
      LmdbCursor cursor = new LmdbCursor(view, LmdbTable.of(table, tables), range, false);
      view.add(cursor);
      return cursor;
    }

    @Override
    public void markAsLongLived() {
      var _ = view.markReported();
    }

    @Override
    public void close() {
      view.close();
    }
  }
}
