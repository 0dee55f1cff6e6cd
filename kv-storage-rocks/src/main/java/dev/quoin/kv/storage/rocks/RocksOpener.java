package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.storage.Damage;
import dev.quoin.kv.spi.storage.EngineDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * Opens the parts of an engine in order (directory, shared resources, database, engine) and marks a
 * new directory as a RocksDB store. If a step fails, closes the parts in reverse order.
 */
final class RocksOpener {
  private RocksOpener() {}

  static RocksEngine open(RocksOptions options, String name, int format) {
    NativePaths.check(options.directory().toString());
    FileStore files = options.platform().files();
    EngineDirectory directory = lock(options, name, format);
    boolean opened = false;
    try {
      RocksEngine engine = open(options, directory);
      if (directory.isFresh()) {
        mark(engine, files, options, name, format);
      }
      opened = true;
      return engine;
    } finally {
      if (!opened) {
        directory.close();
      }
    }
  }

  private static EngineDirectory lock(RocksOptions options, String name, int format) {
    FileStore files = options.platform().files();
    Path path = options.directory();
    Consumer<Damage> findings = options.findings();
    if (findings != null) {
      return EngineDirectory.openDamaged(files, path, new RocksEngineFactory(), format, findings);
    }
    if (options.readOnly()) {
      return EngineDirectory.openReadOnly(files, path, name, format);
    }
    try {
      DiskSpaceGuard.beforeOpening(files, path);
    } catch (IOException e) {
      throw openFailed(options, e);
    }
    return EngineDirectory.open(files, path, name, format);
  }

  private static KvException openFailed(RocksOptions options, IOException e) {
    return KvException.notApplied(
        DiskFullException.codeOf(e), "cannot open " + options.directory() + ": " + e, e);
  }

  private static void mark(
      RocksEngine engine, FileStore files, RocksOptions options, String name, int format) {
    try {
      EngineDirectory.mark(files, options.directory(), name, format);
    } catch (IOException e) {
      engine.close();
      throw KvException.notApplied(
          DiskFullException.codeOf(e), "cannot initialize " + options.directory() + ": " + e, e);
    }
  }

  private static RocksEngine open(RocksOptions options, EngineDirectory directory) {
    WriteHealth health = new WriteHealth(directory, options);
    RocksResources resources = RocksResources.acquire(options.resources());
    RocksDatabase database = null;
    boolean opened = false;
    try {
      FileStore files = options.platform().files();
      SyncMarker.Content previous = SyncMarker.read(files, options.directory());
      WriteAheadLogs logs = WriteAheadLogs.read(files, options.directory(), previous);
      logs.damage().forEach(damage -> report(options, Damage.lost(null, null, damage)));
      Path toPatch = manifestToPatch(options, logs);
      if (!options.readOnly()) {
        new LogRepair(options).run(logs);
      } else if (options.findings() != null && logs.needRepair() && logs.damage().isEmpty()) {
        report(
            options,
            new Damage(
                Damage.Effect.TORN,
                null,
                null,
                "the write-ahead log in "
                    + options.directory()
                    + " ends with incomplete, unsynced writes"));
      }
      InitialDiskState disk = InitialDiskState.of(files, options.directory());
      database = RocksDatabase.open(options, directory.isFresh(), resources, disk, logs, toPatch);
      long latest = database.db().getLatestSequenceNumber();
      if (latest < logs.expected() && logs.damage().isEmpty()) {
        report(
            options,
            Damage.lost(
                null,
                null,
                "the store in %s was recovered only up to sequence number %s, although it was synced up to %s"
                    .formatted(options.directory(), latest, logs.expected())));
      }
      SyncMarker mark =
          options.readOnly()
              ? null
              : openSyncMarker(options, database, disk.isTooFullToFlushLogs() ? previous : null);
      RocksEngine engine = new RocksEngine(options, directory, resources, database, mark, health);
      opened = true;
      return engine;
    } catch (RocksDBException e) {
      throw reportIfDamaged(
          options, RocksErrors.openFailed(options.directory(), e, directory.isFresh()));
    } catch (IOException e) {
      throw openFailed(options, e);
    } catch (KvException e) {
      throw reportIfDamaged(options, e);
    } finally {
      if (!opened) {
        if (database != null) {
          database.natives().close();
        }
        resources.release();
      }
    }
  }

  /**
   * Records that all recovered writes are durable.
   *
   * @param kept the marker's previous content if recovery kept the old logs, or null if it flushed
   *     them to table files
   */
  private static SyncMarker openSyncMarker(
      RocksOptions options, RocksDatabase database, SyncMarker.@Nullable Content kept)
      throws IOException {
    FileStore files = options.platform().files();
    long latest = database.db().getLatestSequenceNumber();
    List<Path> logs = WriteAheadLogs.list(files, options.directory());
    SyncMarker.Content content =
        kept == null
            ? new SyncMarker.Content(WriteAheadLogs.number(logs.getLast()), latest + 1, latest)
            : new SyncMarker.Content(kept.log(), kept.start(), latest);
    return database
        .natives()
        .own(SyncMarker.open(files, options.directory(), options.platform().clock(), content));
  }

  private static KvException reportIfDamaged(RocksOptions options, KvException failure) {
    if (failure.code() == ErrorCode.DAMAGED) {
      options.listener().damaged(String.valueOf(failure.getMessage()));
    }
    return failure;
  }

  /**
   * Checks the manifest, and returns it if the store can be read only from a {@link PatchedCopy}.
   */
  private static @Nullable Path manifestToPatch(RocksOptions options, WriteAheadLogs logs)
      throws IOException {
    FileStore files = options.platform().files();
    Path current = Manifest.current(files, options.directory());
    if (current == null) {
      List<Path> all = Manifest.list(files, options.directory());
      if (all.isEmpty()) {
        return null;
      }
      String damage = options.directory().resolve(Manifest.CURRENT) + " names no manifest";
      report(options, all.size() == 1 ? Damage.harmless(damage) : Damage.lost(null, null, damage));
      return all.getLast();
    }
    if (Manifest.hasDamagedByte(files, current)) {
      report(options, Damage.harmless(current + " has a damaged byte"));
      return current;
    }
    return logs.damage().isEmpty() ? null : current;
  }

  /** Throws DAMAGED, unless the store is opened for salvage. */
  private static void report(RocksOptions options, Damage damage) {
    Consumer<Damage> findings = options.findings();
    if (findings != null) {
      findings.accept(damage);
      return;
    }

    throw KvException.notApplied(
        ErrorCode.DAMAGED,
        damage.description() + "; restore the store from a backup, or run kv salvage");
  }
}
