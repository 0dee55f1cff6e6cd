package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.StorageFile;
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
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A store opened for verification or salvage. It never calls LMDB, so damage cannot crash it. */
final class DamagedStore implements StorageEngine {
  private record Found(String name, MetaPage.Tree tree) implements Table {}

  private final EngineDirectory directory;
  private final StorageFile file;
  private final CommitReader commit;
  private final Map<String, MetaPage.Tree> tables;

  private DamagedStore(EngineDirectory directory, StorageFile file, Consumer<Damage> findings)
      throws IOException {
    this.directory = directory;
    this.file = file;
    this.commit = new CommitReader(file, chooseCommit(file, findings), findings);
    this.tables = commit.tables();
  }

  /** Takes ownership of the directory, even on failure. */
  static DamagedStore open(FileStore files, EngineDirectory directory, Consumer<Damage> findings) {
    Path data = directory.path().resolve(DataFile.NAME);
    StorageFile file = null;
    DamagedStore store = null;
    try {
      if (!files.exists(data)) {
        throw KvException.notApplied(ErrorCode.DAMAGED, data + " is missing");
      }
      checkMarkers(files, directory.path(), findings);
      file = files.open(data, OpenMode.READ);
      store = new DamagedStore(directory, file, findings);
      return store;
    } catch (IOException e) {
      throw KvException.notApplied(ErrorCode.IO_ERROR, "cannot read " + data + ": " + e, e);
    } finally {
      if (store == null) {
        release(directory, file);
      }
    }
  }

  private static void checkMarkers(FileStore files, Path directory, Consumer<Damage> findings)
      throws IOException {
    try {
      new BootMarker(files, directory).check();
      new OpenMarker(directory).check();
    } catch (KvException e) {
      findings.accept(Damage.lost(null, null, String.valueOf(e.getMessage())));
    }
  }

  /** Falls back on the previous commit, whose pages LMDB has not yet reused. */
  private static MetaPage chooseCommit(StorageFile file, Consumer<Damage> findings)
      throws IOException {
    try {
      MetaPage newest = MetaPage.newest(file);
      CommitReader.checkTableList(file, newest);
      return newest;
    } catch (KvException e) {
      findings.accept(Damage.lost(null, null, e.getMessage() + "; the last commit may be lost"));
      return MetaPage.readable(file).stream()
          .min(Comparator.comparingInt(meta -> faultsInTableList(file, meta)))
          .orElseThrow(() -> e);
    }
  }

  private static int faultsInTableList(StorageFile file, MetaPage meta) {
    List<Damage> faults = new ArrayList<>();
    new CommitReader(file, meta, faults::add).tables();
    return faults.size();
  }

  @Override
  public String name() {
    return LmdbEngine.NAME;
  }

  @Override
  public boolean isReadOnly() {
    return true;
  }

  @Override
  public Set<String> tableNames() {
    return new TreeSet<>(tables.keySet());
  }

  @Override
  public Table table(String name) {
    MetaPage.Tree tree = tables.get(name);
    if (tree == null) {
      throw directory.readOnlyFailure();
    }
    return new Found(name, tree);
  }

  @Override
  public Cursor scan(Table table, ScanRange range) {
    if (table instanceof Found found && range.equals(ScanRange.all())) {
      return commit.scan(found.name, found.tree);
    }
    throw onlyScans();
  }

  @Override
  public void verify() {
    commit.checkFreeList(() -> {});
  }

  @Override
  public EngineLimits limits() {
    return Limits.ALL;
  }

  @Override
  public Set<Capability> capabilities() {
    return Set.of();
  }

  @Override
  public void sync() {}

  @Override
  public void dropTable(Table table) {
    throw directory.readOnlyFailure();
  }

  @Override
  public WriteBatch newBatch() {
    throw directory.readOnlyFailure();
  }

  @Override
  public void write(WriteBatch batch, Durability durability) {
    throw directory.readOnlyFailure();
  }

  @Override
  public void put(Table table, Bytes key, Bytes head, Bytes body, Durability durability) {
    throw directory.readOnlyFailure();
  }

  @Override
  public void delete(Table table, Bytes key, Durability durability) {
    throw directory.readOnlyFailure();
  }

  @Override
  public void compact() {
    throw directory.readOnlyFailure();
  }

  @Override
  public Bytes get(Table table, Bytes key) {
    throw onlyScans();
  }

  @Override
  public Snapshot snapshot() {
    throw onlyScans();
  }

  @Override
  public void checkpoint(Path target) {
    throw onlyScans();
  }

  @Override
  public EngineStatistics statistics() {
    throw onlyScans();
  }

  @Override
  public void close() {
    release(directory, file);
  }

  private static void release(EngineDirectory directory, @Nullable StorageFile file) {
    try (directory) {
      if (file != null) {
        file.close();
      }
    } catch (IOException e) {
      throw KvException.notApplied(
          ErrorCode.IO_ERROR, "cannot close " + directory.path() + ": " + e, e);
    }
  }

  private KvException onlyScans() {
    return KvException.notApplied(
        ErrorCode.DAMAGED,
        "the store at " + directory.path() + " is open for salvage, and supports only full scans");
  }
}
