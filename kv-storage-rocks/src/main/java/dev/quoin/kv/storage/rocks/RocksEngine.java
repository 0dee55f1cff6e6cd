package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.CloseGate;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Damage;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.storage.EngineLimits;
import dev.quoin.kv.spi.storage.EngineStatistics;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * A {@link StorageEngine} backed by RocksDB. Each table is a column family. Thread-safe.
 *
 * <p><b>Durability.</b> BUFFERED writes reach the write-ahead log and survive a process crash. NONE
 * behaves like BUFFERED, because a batch that bypassed the log could survive in one table and be
 * lost in another. SYNC also waits for a sync of the log, which concurrent writers share. With
 * {@link RocksOptions.Builder#externalLog} there is no write-ahead log: writes must use NONE, other
 * levels fail with UNSUPPORTED, and {@link #sync} flushes all tables atomically.
 *
 * <p><b>Native memory.</b> {@link #close} waits for calls in progress, frees the cursors, snapshots
 * and batches that are still open, and closes the database last. Native memory is therefore never
 * freed during a call, and later calls fail with CLOSED.
 */
public final class RocksEngine implements StorageEngine {
  static final String NAME = "rocks";
  private static final int FORMAT = 1;

  /** Far below the 4 GiB that RocksDB accepts, because each write is copied several times. */
  static final EngineLimits LIMITS = new EngineLimits(8 << 10, 24 << 20, 48L << 20);

  private final RocksOptions options;
  private final EngineDirectory directory;
  private final RocksResources resources;
  private final RocksDatabase database;
  private final RocksDB db;
  private final RocksTables tables;
  private final WriteHealth health;
  private final Clock clock;
  private final DiskSpaceGuard space;
  private final RocksMaintenance maintenance;
  private final SpaceReclaimer reclaimer;
  private final LogTrimmer trimmer;
  private final RocksWriter writer;
  private final RocksSync syncs;
  private final ReadOptions readLatest;
  private final CloseGate gate;

  /** Computed once, because a store asks for them on each lookup of an absent key. */
  private final Set<Capability> capabilities;

  private final OpenResources openResources;

  /** Held while closing, so that a concurrent {@code close} waits for the first to finish. */
  private final Object closeLock = new Object();

  RocksEngine(
      RocksOptions options,
      EngineDirectory directory,
      RocksResources resources,
      RocksDatabase database,
      @Nullable SyncMarker mark,
      WriteHealth health)
      throws RocksDBException {
    this.options = options;
    this.capabilities = capabilitiesOf(options);
    this.directory = directory;
    this.resources = resources;
    this.database = database;
    this.health = health;
    this.db = database.db();
    this.gate = new CloseGate(toString());
    this.openResources = new OpenResources(gate);
    this.syncs = new RocksSync(this, options, db, mark, health);
    this.clock = options.platform().clock();
    this.space = new DiskSpaceGuard(this, options, database.disk().shape(options));
    this.writer = new RocksWriter(database, options.externalLog(), health, syncs, space);
    this.readLatest = database.natives().own(new ReadOptions());
    this.tables = new RocksTables(this, database, health, space);
    this.maintenance = new RocksMaintenance(this, options, db, tables, health, syncs, space);
    this.trimmer = new LogTrimmer(this, options, db, tables, space);
    this.reclaimer = new SpaceReclaimer(this, options, db, tables, maintenance, space);
    reclaimer.checkSoon();
  }

  long unflushedBytes() {
    return sumOverTables("rocksdb.cur-size-all-mem-tables");
  }

  long backlogBytes() {
    return tables.backlogBytes();
  }

  long tableFileBytes() {
    return sumOverTables(RocksMaintenance.LIVE_BYTES);
  }

  private long sumOverTables(String property) {
    try {
      return db.getAggregatedLongProperty(property);
    } catch (RocksDBException e) {
      throw health.readFailed("read " + property, e);
    }
  }

  /**
   * Opens the store in the directory given by {@code options}, creating it if necessary. The caller
   * must close the engine.
   *
   * @throws KvException WRONG_ENGINE if another engine type created the directory; FORMAT_TOO_NEW
   *     if a newer version did; IN_USE if the store is already open; CLOSED if the configured
   *     {@link RocksResources} are closed; UNSUPPORTED if the native library cannot be loaded;
   *     DAMAGED, IO_ERROR or NO_SPACE if the files cannot be read or written
   */
  public static RocksEngine open(RocksOptions options) {
    NativeLibrary.load();
    return RocksOpener.open(options, NAME, FORMAT);
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Optional<Path> dataDirectory() {
    return Optional.of(directory.path());
  }

  @Override
  public Optional<KvException> deviceFailure() {
    return health.deviceFailure();
  }

  @Override
  public Table table(String name) {
    int ticket = gate.enter();
    try {
      return tables.open(name);
    } finally {
      gate.leave(ticket);
    }
  }

  @Override
  public Set<String> tableNames() {
    gate.checkOpen();
    return tables.names();
  }

  @Override
  public void dropTable(Table table) {
    RocksTable dropped = checkOwned(table);
    runInGate(() -> tables.drop(dropped));
  }

  @Override
  public void keepRoomFor(Table table) {
    checkOwned(table).markEssential();
  }

  @Override
  public boolean isReadOnly() {
    return options.readOnly();
  }

  @Override
  public void markAsReplica() {
    syncs.disableBackgroundSync();
    space.disableHeadroom();
    reclaimer.skipCleanupOnClose();
  }

  @Override
  public @Nullable Bytes get(Table table, Bytes key) {
    return get(table, key, null);
  }

  @Nullable Bytes get(Table table, Bytes key, @Nullable RocksSnapshot snapshot) {
    RocksTable from = checkOwned(table);
    LIMITS.checkKey(key);
    int ticket = from.enter();
    try {
      if (snapshot == null) {
        return get(from, key, readLatest);
      }
      snapshot.acquire();
      try {
        return get(from, key, snapshot.options());
      } finally {
        snapshot.release();
      }
    } catch (RocksDBException e) {
      throw health.readFailed("read from table " + from.name(), e);
    } finally {
      from.leave(ticket);
    }
  }

  /**
   * Reads into a pooled array and copies the value out, because allocating an array in Java is
   * faster than through JNI. A value too large for the pooled array is read a second time.
   */
  private @Nullable Bytes get(RocksTable from, Bytes key, ReadOptions read)
      throws RocksDBException {
    byte[] source = UnsafeBytes.array(key);
    int offset = UnsafeBytes.offset(key);
    byte[] scratch = Scratch.acquireArray(Scratch.BYTES);
    int length = db.get(from.handle, read, source, offset, key.length(), scratch, 0, Scratch.BYTES);
    byte[] value = null;
    if (length > Scratch.BYTES) {
      value = db.get(from.handle, read, source, offset, key.length());
    } else if (length != RocksDB.NOT_FOUND) {
      value = Arrays.copyOf(scratch, length);
    }
    Scratch.releaseArray(scratch);
    return value == null ? null : UnsafeBytes.wrap(value);
  }

  @Override
  public Cursor scan(Table table, ScanRange range) {
    return scan(table, range, null);
  }

  Cursor scan(Table table, ScanRange range, @Nullable RocksSnapshot snapshot) {
    RocksTable from = checkOwned(table);
    int ticket = from.enter();
    try {
      Consumer<Damage> findings = options.findings();
      if (findings != null && range.equals(ScanRange.all())) {
        return database.natives().own(new SalvageCursor(from, db, options.directory(), findings));
      }
      if (snapshot == null) {
        return new RocksCursor(from, db, range, null);
      }
      snapshot.acquire();
      try {
        return new RocksCursor(from, db, range, snapshot);
      } finally {
        snapshot.release();
      }
    } finally {
      from.leave(ticket);
    }
  }

  @Override
  public WriteBatch newBatch() {
    int ticket = gate.enter();
    try {
      return openResources.add(new RocksWriteBatch(this, openResources));
    } finally {
      gate.leave(ticket);
    }
  }

  @Override
  public void write(WriteBatch batch, Durability durability) {
    if (!(batch instanceof RocksWriteBatch rocksBatch)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "batch " + batch.getClass().getName() + " was not created by " + this);
    }
    rocksBatch.applyTo(this, durability);
  }

  /** Writes a validated batch, skipping writes to tables dropped since the validation. */
  void apply(
      org.rocksdb.WriteBatch writes, long added, boolean expiryChange, Durability durability) {
    try {
      runInGate(() -> writer.write(writes, added, expiryChange, durability));
    } catch (KvException e) {
      reclaimer.reclaimOrThrow(e);
      runInGate(() -> writer.write(writes, added, expiryChange, durability));
    }
    trimmer.wrote(added);
  }

  @Override
  public void put(Table table, Bytes key, Bytes head, Bytes body, Durability durability) {
    RocksTable to = checkOwned(table);
    LIMITS.checkKey(key);
    int length = LIMITS.checkValue(head, body);
    try {
      putInGate(to, key, head, body, length, durability);
    } catch (KvException e) {
      reclaimer.reclaimOrThrow(e);
      putInGate(to, key, head, body, length, durability);
    }
    trimmer.wrote((long) key.length() + length);
  }

  private void putInGate(
      RocksTable to, Bytes key, Bytes head, Bytes body, int length, Durability durability) {
    int ticket = to.enter();
    try {
      writer.put(to, key, head, body, length, durability);
    } finally {
      to.leave(ticket);
    }
  }

  @Override
  public void delete(Table table, Bytes key, Durability durability) {
    RocksTable from = checkOwned(table);
    LIMITS.checkKey(key);
    int ticket = from.enter();
    try {
      long sampledBytes = from.deletes.sample(key);
      writer.delete(from, key, durability);
      from.deletes.add(sampledBytes);
    } finally {
      from.leave(ticket);
    }
    reclaimer.checkSoon();
  }

  @Override
  public void sync() {
    runInGate(maintenance::sync);
  }

  @Override
  public Snapshot snapshot() {
    int ticket = gate.enter();
    try {
      org.rocksdb.Snapshot point = db.getSnapshot();
      return openResources.add(
          new RocksSnapshot(this, openResources, point, () -> db.releaseSnapshot(point)));
    } finally {
      gate.leave(ticket);
    }
  }

  @Override
  public void checkpoint(Path target) {
    runInGate(() -> maintenance.checkpoint(target, NAME, FORMAT));
  }

  @Override
  public void compact() {
    runInGate(maintenance::compact);
  }

  @Override
  public void verify() {
    runInGate(maintenance::verify);
  }

  @Override
  public EngineLimits limits() {
    return LIMITS;
  }

  @Override
  public Set<Capability> capabilities() {
    return capabilities;
  }

  private static Set<Capability> capabilitiesOf(RocksOptions options) {
    Set<Capability> all = EnumSet.of(Capability.LINKED_CHECKPOINT, Capability.CHECKSUMS);
    if (options.compression() != RocksOptions.Compression.NONE) {
      all.add(Capability.COMPRESSION);
    }
    if (options.externalLog()) {
      all.add(Capability.EXTERNAL_LOG);
    }
    return Set.copyOf(all);
  }

  @Override
  public EngineStatistics statistics() {
    int ticket = gate.enter();
    try {
      return RocksStatistics.read(
          db, options.platform().files(), options.directory(), tables.names().size());
    } catch (RocksDBException e) {
      throw health.readFailed("read the statistics", e);
    } finally {
      gate.leave(ticket);
    }
  }

  @Override
  public void close() {
    syncs.disableBackgroundSync();
    reclaimer.close();
    trimmer.close();
    synchronized (closeLock) {
      maintenance.cancelCompaction();
      if (gate.close()) {
        free();
      }
    }
  }

  private void free() {
    reclaimer.cleanUpOnClose();
    tables.closeAll();
    openResources.freeAll();
    try {
      maintenance.flushOnClose();
    } finally {
      db.cancelAllBackgroundWork(true);
      database.natives().close();
      resources.release();
      directory.close();
    }
  }

  @Override
  public String toString() {
    return "engine rocks at " + options.directory();
  }

  void runInGate(Runnable call) {
    int ticket = gate.enter();
    try {
      call.run();
    } finally {
      gate.leave(ticket);
    }
  }

  void checkOpen() {
    gate.checkOpen();
  }

  SpaceReclaimer reclaimer() {
    return reclaimer;
  }

  Clock clock() {
    return clock;
  }

  void onSlowScan(RocksTable table) {
    if (health.isWritable()) {
      reclaimer.onSlowScan(table);
    }
  }

  boolean isClosed() {
    return gate.isClosed();
  }

  WriteHealth health() {
    return health;
  }

  /** Checks that the table belongs to this engine. Does not check whether it was dropped. */
  RocksTable checkOwned(Table table) {
    if (table instanceof RocksTable rocksTable && rocksTable.engine == this) {
      return rocksTable;
    }
    throw KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT, "table " + table.name() + " does not belong to " + this);
  }
}
