package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.engine.EngineDisk;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.storage.EngineStatistics;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import jnr.ffi.Pointer;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.BufferProxy;
import org.lmdbjava.DbiFlagSet;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.EnvInfo;
import org.lmdbjava.Stat;

/**
 * Opens the parts of an engine, closes them in reverse order, and implements the store-wide
 * operations: checkpoint, verify and statistics.
 */
final class Store {
  /** Format 1: an LMDB 0.9 file with one database per table and unmodified keys and values. */
  static final int FORMAT = 1;

  /** On Windows, LMDB extends the file to the size of the map, so the map starts small. */
  private static final long MAX_FIRST_WINDOWS_MAP_BYTES = 8 << 20;

  private final LmdbOptions options;
  private final FileStore files;
  private final EngineDirectory directory;
  private final BootMarker bootMarker;
  private final OpenMarker openMarker;
  private final DataFile dataFile;
  private final Environment environment;
  private final ReadAhead readAhead;
  private final Tables tables;
  private final ReaderPool readers;
  private final Views views;
  private final Committer committer;
  private final WriteQueue queue;
  private final DiskSpaceGuard space;
  private final Repacker repacker;
  private final AtomicBoolean closing = new AtomicBoolean();

  private Store(
      LmdbOptions options,
      EngineDirectory directory,
      BootMarker bootMarker,
      Environment env,
      EngineDisk disk,
      int maxReaders) {
    this.options = options;
    this.files = options.platform.files();
    this.directory = directory;
    this.bootMarker = bootMarker;
    this.openMarker = new OpenMarker(directory.path());
    this.environment = env;
    this.dataFile = new DataFile(files, directory.path());
    this.readAhead = new ReadAhead(env, options);
    this.readers =
        new ReaderPool(env, readAhead, options.platform.clock(), maxReaders, options.readerWait);
    this.views =
        new Views(env, readers, options.platform.clock(), options.listener, options.longRead);
    this.space = new DiskSpaceGuard(options, disk, this::statistics);
    this.repacker = new Repacker(this, options, space);
    this.committer = new Committer(env, readAhead, options, space, repacker::runSoon);
    this.tables = new Tables(env, readAhead, options.maxTables, committer);
    this.queue = new WriteQueue(options.platform.scheduler(), committer::execute);
  }

  static Store open(LmdbOptions options) {
    FileStore files = options.platform.files();
    EngineDirectory directory =
        options.readOnly
            ? EngineDirectory.openReadOnly(files, options.directory, LmdbEngine.NAME, FORMAT)
            : EngineDirectory.open(files, options.directory, LmdbEngine.NAME, FORMAT);
    Environment environment = null;
    boolean opened = false;
    try {
      BootMarker bootMarker = new BootMarker(files, options.directory);
      boolean leftUnsynced = bootMarker.check();
      if (!directory.isFresh()) {
        new DataFile(files, options.directory).check(options.readOnly);
        new OpenMarker(options.directory).check();
      }
      if (directory.isFresh()) {
        // LMDB would create a file that other users can read, and on Windows one that is not
        // sparse.
        files.open(options.directory.resolve(DataFile.NAME), FileStore.OpenMode.CREATE).close();
      }
      EngineDisk disk = new EngineDisk(files, options.directory, options.readOnly);
      int maxReaders = allocateReaders(options, disk);
      environment = openEnvironment(options, maxReaders);
      Store store = new Store(options, directory, bootMarker, environment, disk, maxReaders);
      store.initialize(leftUnsynced);
      store.readAhead.start();
      opened = true;
      return store;
    } catch (IOException e) {
      throw KvException.notApplied(
          DiskFullException.codeOf(e), "cannot open " + options.directory + ": " + e, e);
    } catch (RuntimeException e) {
      throw reportIfDamaged(options.listener, LmdbErrors.read("open " + options.directory, e));
    } finally {
      if (!opened) {
        if (environment != null) {
          environment.close(() -> {});
        }
        directory.close();
      }
    }
  }

  private static KvException reportIfDamaged(StorageListener listener, KvException failure) {
    if (failure.code() == ErrorCode.DAMAGED) {
      listener.damaged(String.valueOf(failure.getMessage()));
    }
    return failure;
  }

  private static int allocateReaders(LmdbOptions options, EngineDisk disk) throws IOException {
    if (options.readOnly) {
      return options.maxReaders;
    }
    int allocated =
        LockFile.allocate(
            options.platform.files(), options.directory, options.maxReaders, disk::releaseReserve);
    if (allocated < options.maxReaders) {
      options.listener.hint(
          "the disk that holds %s is full, so the store has only %s of its %s readers until it is reopened"
              .formatted(options.directory, allocated, options.maxReaders));
    }
    return allocated;
  }

  private static Environment openEnvironment(LmdbOptions options, int maxReaders) {
    List<EnvFlags> flags = new ArrayList<>();
    flags.add(EnvFlags.MDB_NOTLS);
    flags.add(
        options.crashSafety == CrashSafety.POWER_LOSS
            ? EnvFlags.MDB_NOMETASYNC
            : EnvFlags.MDB_NOSYNC);
    if (options.readOnly) {
      // The directory lock excludes writers, so LMDB need not register readers in its lock file.
      flags.add(EnvFlags.MDB_RDONLY_ENV);
      flags.add(EnvFlags.MDB_NOLOCK);
    }
    if (Boolean.FALSE.equals(options.readAhead)) {
      flags.add(EnvFlags.MDB_NORDAHEAD);
    }
    long mapBytes =
        options.platform.files().canChangeMappedFiles()
            ? options.mapBytes
            : Math.min(options.mapBytes, MAX_FIRST_WINDOWS_MAP_BYTES);
    Env<NativeBytes> env =
        Env.builder(NativeBytesProxy.INSTANCE)
            .mapSize(mapBytes)
            .maxDbs(Tables.slots(options.maxTables))
            .maxReaders(maxReaders)
            .flags(flags.toArray(EnvFlags[]::new))
            .open(options.directory);
    return new Environment(env, "engine at " + options.directory, env.info().mapSize);
  }

  /** Opens the existing tables, syncs if necessary, and updates the marker files. */
  private void initialize(boolean leftUnsynced) throws IOException {
    Env<NativeBytes> env = environment.env();
    env.readerCheck();
    tables.openAll();
    if (options.readOnly) {
      return;
    }
    if (directory.isFresh() || leftUnsynced) {
      env.sync(true);
      files.syncDirectory(directory.path());
    }
    if (directory.isFresh()) {
      EngineDirectory.mark(files, directory.path(), LmdbEngine.NAME, FORMAT);
    }
    openMarker.set();
    if (syncs()) {
      bootMarker.clear();
    } else {
      bootMarker.set();
    }
  }

  Environment environment() {
    return environment;
  }

  Tables tables() {
    return tables;
  }

  ReaderPool readers() {
    return readers;
  }

  Views views() {
    return views;
  }

  Committer committer() {
    return committer;
  }

  DiskSpaceGuard space() {
    return space;
  }

  Repacker repacker() {
    return repacker;
  }

  WriteQueue queue() {
    return queue;
  }

  boolean isReadOnly() {
    return options.readOnly;
  }

  void checkWritable() {
    environment.checkOpen();
    if (options.readOnly) {
      throw directory.readOnlyFailure();
    }
  }

  /** Returns whether commits are synced, which SYNC durability requires. */
  boolean syncs() {
    return options.crashSafety == CrashSafety.POWER_LOSS;
  }

  /** Creates or drops a table, and syncs if syncing is enabled. Only the writer may call this. */
  void changeTables(Runnable change, boolean essential) {
    committer.makeRoomFor(change, essential);
    if (syncs()) {
      committer.sync(0);
    }
  }

  void checkpoint(Path target) {
    environment.checkOpen();
    try {
      checkTarget(target);
      PinnedCommit state = pinLatestCommit();
      try {
        files.createPrivateDirectory(target);
        dataFile.copy(state.meta, state.metaPages, state.view, target);
        files.syncDirectory(target);
        EngineDirectory.mark(files, target, LmdbEngine.NAME, FORMAT);
      } finally {
        state.view.close();
      }
    } catch (IOException e) {
      throw KvException.inDoubt(
          DiskFullException.codeOf(e), "failed to create a checkpoint in " + target + ": " + e, e);
    }
  }

  Path directory() {
    return directory.path();
  }

  private void checkTarget(Path target) {
    Path parent = target.toAbsolutePath().getParent();
    if (files.exists(target) || parent == null || !files.exists(parent)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "checkpoint target " + target + " must be a new directory whose parent exists");
    }
  }

  void verify() {
    environment.checkOpen();
    PinnedCommit state = pinLatestCommit();
    try {
      dataFile.verify(state.meta, state.view);
    } catch (IOException e) {
      throw KvException.notApplied(ErrorCode.IO_ERROR, "failed to verify the data file: " + e, e);
    } catch (KvException e) {
      throw reportIfDamaged(options.listener, e);
    } finally {
      state.view.close();
    }
  }

  /** The meta pages of a commit, and a view that prevents the reuse of that commit's pages. */
  private record PinnedCommit(View view, MetaPage meta, ByteBuffer metaPages) {}

  private PinnedCommit pinLatestCommit() {
    AtomicReference<@Nullable PinnedCommit> held = new AtomicReference<>();
    queue.submit(
        WriteRequest.exclusive(() -> {
          View view = views.open();
          boolean done = false;
          try {
            MetaPage meta = dataFile.meta(view.transaction());
            held.set(new PinnedCommit(view, meta, dataFile.metaPages(meta)));
            done = true;
          } finally {
            if (!done) {
              view.close();
            }
          }
        }));
    PinnedCommit state = held.get();
    if (state == null) {
      throw new IllegalStateException(
          "the request to pin the latest commit succeeded without a result");
    }
    return state;
  }

  EngineStatistics statistics() {
    return readers.await(() -> {
      Reader reader = readers.tryTake();
      if (reader == null) {
        return null;
      }
      try {
        return statistics(reader);
      } catch (RuntimeException e) {
        throw LmdbErrors.read("read the statistics", e);
      } finally {
        readers.giveBack(reader);
      }
    });
  }

  private EngineStatistics statistics(Reader reader) {
    Stat main = environment.env().stat();
    EnvInfo info = environment.env().info();
    long pageBytes = main.pageSize;
    long branchPages = main.branchPages;
    long dataPages = main.leafPages + main.overflowPages;
    long entries = 0;
    for (LmdbTable table : tables.all()) {
      if (table.isVisibleTo(reader.transaction().id())) {
        Stat stat = table.dbi().stat(reader.transaction());
        entries += stat.entries;
        branchPages += stat.branchPages;
        dataPages += stat.leafPages + stat.overflowPages;
      }
    }
    long usedPages = info.lastPageNumber + 1;
    long freePages = Math.max(0, usedPages - 2 - branchPages - dataPages);
    return new EngineStatistics(
        entries,
        dataPages * pageBytes,
        usedPages * pageBytes,
        0,
        freePages * pageBytes,
        Map.of(
            DiskSpaceGuard.REUSABLE,
            views.pinFreePages(usedPages, info.lastTransactionId) ? 0 : freePages * pageBytes,
            "map_bytes",
            environment.mapBytes(),
            "map_growths",
            (long) environment.mapGrowths(),
            "branch_bytes",
            branchPages * pageBytes,
            "last_transaction",
            info.lastTransactionId,
            "commits",
            committer.commits(),
            "committed_writes",
            committer.writes(),
            "readers",
            (long) readers.created(),
            "open_snapshots_and_cursors",
            (long) readers.pinned(),
            "oldest_read_ms",
            views.oldestNanos() / 1_000_000));
  }

  void close() {
    if (!closing.compareAndSet(false, true)) {
      environment.close(() -> {}); // Waits until the first caller has finished closing.
      return;
    }
    committer.disableBackgroundSync();
    repacker.close();
    readAhead.close();
    try {
      environment.close(this::shutDown);
    } finally {
      directory.close();
    }
  }

  /** Frees the readers, syncs and removes the marker files. The gate must be closed and drained. */
  private void shutDown() {
    views.abandon();
    readers.close();
    if (options.readOnly || committer.isBroken()) {
      return;
    }
    committer.syncInGate(0);
    try {
      bootMarker.clear();
      openMarker.clear();
    } catch (IOException e) {
      throw KvException.inDoubt(
          ErrorCode.IO_ERROR,
          "cannot mark the store in " + directory.path() + " as closed: " + e,
          e);
    }
  }

  /**
   * An lmdbjava buffer proxy that passes {@link NativeBytes} to and from LMDB by address.
   *
   * <p>lmdbjava's built-in proxies are unsuitable. The two for {@code ByteBuffer} modify private
   * JDK fields and need {@code --add-opens}. The one for {@code byte[]} allocates native memory for
   * every key and value, and copies values that the caller never reads. This proxy needs no JVM
   * flag and copies only the bytes that the caller receives.
   */
  private static final class NativeBytesProxy extends BufferProxy<NativeBytes> {
    static final NativeBytesProxy INSTANCE = new NativeBytesProxy();

    @Override
    protected NativeBytes allocate() {
      return new NativeBytes();
    }

    @Override
    protected void deallocate(NativeBytes bytes) {
      // A view owns no memory.
    }

    @Override
    protected byte[] getBytes(NativeBytes bytes) {
      return bytes.copy().toByteArray();
    }

    // Only lmdbjava's iterators call the next three methods, and the engine uses cursors instead.

    @Override
    public Comparator<NativeBytes> getComparator(DbiFlagSet flags) {
      throw new UnsupportedOperationException("only LMDB compares keys");
    }

    @Override
    protected boolean containsPrefix(NativeBytes bytes, NativeBytes prefix) {
      throw new UnsupportedOperationException("only LMDB compares keys");
    }

    @Override
    protected NativeBytes prefixSuccessor(NativeBytes prefix) {
      throw new UnsupportedOperationException("only LMDB compares keys");
    }

    @Override
    protected Pointer in(NativeBytes bytes, Pointer value) {
      value.putLong(STRUCT_FIELD_OFFSET_SIZE, bytes.length());
      value.putAddress(STRUCT_FIELD_OFFSET_DATA, bytes.address());
      return value;
    }

    /** Passes only the size, for {@code MDB_RESERVE}; LMDB fills in the address. */
    @Override
    protected Pointer in(NativeBytes bytes, int size, Pointer value) {
      value.putLong(STRUCT_FIELD_OFFSET_SIZE, size);
      return value;
    }

    @Override
    protected NativeBytes out(NativeBytes bytes, Pointer value) {
      bytes.pointTo(
          value.getAddress(STRUCT_FIELD_OFFSET_DATA),
          Math.toIntExact(value.getLong(STRUCT_FIELD_OFFSET_SIZE)));
      return bytes;
    }
  }
}
