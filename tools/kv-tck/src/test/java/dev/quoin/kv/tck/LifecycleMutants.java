package dev.quoin.kv.tck;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.reference.ReferenceEngine;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Engines with defects in opening, closing, checkpoints, compaction, tables and interrupts. */
final class LifecycleMutants {
  private LifecycleMutants() {}

  static List<Mutant> all() {
    Class<?> directories = StorageEngineTck.Directories.class;
    Class<?> tables = StorageEngineTck.Tables.class;
    Class<?> checkpoints = StorageEngineTck.Checkpoints.class;
    Class<?> maintenance = StorageEngineTck.Maintenance.class;
    Class<?> interrupts = StorageEngineTck.Interrupts.class;
    return List.of(
        Mutant.opening(
            "a directory is not locked",
            directories,
            "entriesSurviveRefusedOpens",
            (directory, platform, listener, settings) ->
                reference(directory, platform.withFiles(new Unlocked(platform.files())), listener)),
        Mutant.opening(
            "another engine's marker file is overwritten",
            directories,
            "openFailsWithAWrongEngineErrorOnAnotherEnginesDirectory",
            LifecycleMutants::overwriteMarker),
        Mutant.opening(
            "a newer format is accepted",
            directories,
            "openFailsWithAFormatTooNewErrorWhenTheFormatIsNewer",
            LifecycleMutants::overwriteMarker),
        Mutant.opening(
            "a corrupt marker file is rewritten",
            directories,
            "openFailsWithACorruptionErrorWhenTheMarkerFileIsCorrupt",
            LifecycleMutants::overwriteMarker),
        Mutant.opening(
            "foreign files are deleted",
            directories,
            "aDirectoryWithForeignFilesIsRefusedAndUnchanged",
            wipingOn(ErrorCode.INVALID_ARGUMENT)),
        Mutant.opening(
            "each open leaks a file descriptor",
            directories,
            "entriesSurviveManyReopens",
            LifecycleMutants::leak),
        Mutant.opening(
            "settings are ignored",
            maintenance,
            "engineFactoryRejectsAnUnknownSetting",
            (directory, platform, listener, settings) -> reference(directory, platform, listener)),
        Mutant.opening(
            "damaged data is silently discarded",
            maintenance,
            "engineWithChecksumsReportsDamageAndNeverReturnsItAsData",
            wipingOn(ErrorCode.DAMAGED)),
        Mutant.of(
            "compaction drops a key",
            maintenance,
            "compactedEntriesSurviveAReopen",
            LossyCompaction::new),
        Mutant.of(
            "a closed engine still reads",
            StorageEngineTck.Lifecycle.class,
            "callsOnAClosedEngineChangeNoData",
            ReadsAfterClose::new),
        Mutant.of(
            "a call racing with close throws IllegalStateException",
            StorageEngineTck.ClosingRace.class,
            "callsRacingWithCloseSucceedOrFailWithAClosedError",
            WrongException::new),
        Mutant.of(
            "a checkpoint misses the last write",
            checkpoints,
            "aCheckpointContainsAllEarlierWrites",
            CheckpointMissesLastWrite::new),
        Mutant.of(
            "a checkpoint accepts an existing directory",
            checkpoints,
            "checkpointToAnExistingPathIsRefused",
            Overwriting::new),
        Mutant.of(
            "all puts go to the first table",
            tables,
            "tablesDoNotSeeEachOthersEntries",
            SharedTable::new),
        Mutant.of(
            "a recreated table has its old entries",
            tables,
            "aRecreatedTableHasOnlyItsOwnEntriesAfterAReopen",
            KeepsDroppedEntries::new),
        Mutant.of(
            "invalid characters in table names are replaced",
            tables,
            "invalidTableNamesAreRefused",
            SanitizedNames::new),
        Mutant.of(
            "another engine's table is resolved by name",
            tables,
            "theTableOfAnotherEngineIsRefused",
            ForeignTables::new),
        Mutant.of(
            "an interrupt fails a write",
            interrupts,
            "anInterruptedThreadReadsItsWritesAfterAReopen",
            engine -> new MishandledInterrupt(engine, true)),
        Mutant.of(
            "an interrupt is swallowed",
            interrupts,
            "anInterruptedThreadReadsItsWritesAfterAReopen",
            engine -> new MishandledInterrupt(engine, false)));
  }

  private static StorageEngine reference(
      Path directory, Platform platform, StorageListener listener) {
    return Mutant.reference().open(directory, platform, listener, Map.of());
  }

  private static StorageEngine overwriteMarker(
      Path directory, Platform platform, StorageListener listener, Map<String, String> settings) {
    if (Files.exists(directory.resolve(EngineDirectory.MARK))) {
      try {
        EngineDirectory.mark(platform.files(), directory, ReferenceEngine.NAME, 1);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return reference(directory, platform, listener);
  }

  /** Returns an opener that reacts to this error by emptying the directory and opening it again. */
  private static Mutant.Opener wipingOn(ErrorCode code) {
    return (directory, platform, listener, settings) -> {
      try {
        return reference(directory, platform, listener);
      } catch (KvException e) {
        if (e.code() != code) {
          throw e;
        }
        deleteFiles(directory);
        return reference(directory, platform, listener);
      }
    };
  }

  private static void deleteFiles(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static final List<RandomAccessFile> LEAKED = new ArrayList<>();

  private static StorageEngine leak(
      Path directory, Platform platform, StorageListener listener, Map<String, String> settings) {
    StorageEngine engine = reference(directory, platform, listener);
    try {
      LEAKED.add(new RandomAccessFile(directory.resolve("journal").toFile(), "r"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return engine;
  }

  /** Closes the files that a mutant leaked. */
  static void closeLeaked() throws IOException {
    for (RandomAccessFile file : LEAKED) {
      file.close();
    }
    LEAKED.clear();
  }

  /** A file system without locks. */
  private static final class Unlocked extends ForwardingFiles {
    Unlocked(FileStore files) {
      super(files);
    }

    @Override
    public AutoCloseable lock(Path file) {
      return () -> {};
    }
  }

  private static final class LossyCompaction extends ForwardingEngine {
    private @Nullable Table last;

    LossyCompaction(StorageEngine engine) {
      super(engine);
    }

    @Override
    public Table table(String name) {
      last = engine.table(name);
      return last;
    }

    @Override
    public void compact() {
      engine.delete(last, Samples.key(1), Durability.BUFFERED);
      engine.compact();
    }
  }

  private static final class ReadsAfterClose extends ForwardingEngine {
    private boolean closed;

    ReadsAfterClose(StorageEngine engine) {
      super(engine);
    }

    @Override
    public @Nullable Bytes get(Table table, Bytes key) {
      return closed ? null : engine.get(table, key);
    }

    @Override
    public void close() {
      closed = true;
      engine.close();
    }
  }

  private static final class WrongException extends ForwardingEngine {
    WrongException(StorageEngine engine) {
      super(engine);
    }

    @Override
    public @Nullable Bytes get(Table table, Bytes key) {
      try {
        return engine.get(table, key);
      } catch (KvException e) {
        throw new IllegalStateException("freed", e);
      }
    }
  }

  private static final class CheckpointMissesLastWrite extends ForwardingEngine {
    private @Nullable Table table;
    private @Nullable Bytes key;

    CheckpointMissesLastWrite(StorageEngine engine) {
      super(engine);
    }

    @Override
    public void put(Table table, Bytes key, Bytes head, Bytes body, Durability durability) {
      engine.put(table, key, head, body, durability);
      this.table = table;
      this.key = key;
    }

    @Override
    public void checkpoint(Path target) {
      Bytes value = engine.get(table, key);
      engine.delete(table, key, Durability.BUFFERED);
      engine.checkpoint(target);
      engine.put(table, key, value, Durability.BUFFERED);
    }
  }

  private static final class Overwriting extends ForwardingEngine {
    Overwriting(StorageEngine engine) {
      super(engine);
    }

    @Override
    public void checkpoint(Path target) {
      try (Stream<Path> files = Files.list(target)) {
        if (files.findAny().isEmpty()) {
          Files.delete(target);
        }
      } catch (IOException e) {
        // Not a directory, so let the engine reject it.
      }
      engine.checkpoint(target);
    }
  }

  private static final class SharedTable extends ForwardingEngine {
    private @Nullable Table first;

    SharedTable(StorageEngine engine) {
      super(engine);
    }

    @Override
    public Table table(String name) {
      Table opened = engine.table(name);
      first = first == null ? opened : first;
      return opened;
    }

    @Override
    public void put(Table table, Bytes key, Bytes head, Bytes body, Durability durability) {
      engine.put(first, key, head, body, durability);
    }
  }

  private static final class KeepsDroppedEntries extends ForwardingEngine {
    private final Map<String, List<Samples.Pair>> dropped = new HashMap<>();

    KeepsDroppedEntries(StorageEngine engine) {
      super(engine);
    }

    @Override
    public void dropTable(Table table) {
      dropped.put(table.name(), Samples.pairs(engine, table));
      engine.dropTable(table);
    }

    @Override
    public Table table(String name) {
      Table opened = engine.table(name);
      List<Samples.Pair> oldEntries = dropped.remove(name);
      if (oldEntries != null) {
        oldEntries.forEach(
            pair -> engine.put(opened, pair.key(), pair.value(), Durability.BUFFERED));
      }
      return opened;
    }
  }

  private static final class SanitizedNames extends ForwardingEngine {
    SanitizedNames(StorageEngine engine) {
      super(engine);
    }

    @Override
    public Table table(String name) {
      return engine.table(name.isEmpty() ? "_" : name.replaceAll("[^A-Za-z0-9._-]", "_"));
    }
  }

  private static final class ForeignTables extends ForwardingEngine {
    ForeignTables(StorageEngine engine) {
      super(engine);
    }

    @Override
    public @Nullable Bytes get(Table table, Bytes key) {
      return engine.get(engine.table(table.name()), key);
    }
  }

  private static final class MishandledInterrupt extends ForwardingEngine {
    private final boolean failsWrite;

    MishandledInterrupt(StorageEngine engine, boolean failsWrite) {
      super(engine);
      this.failsWrite = failsWrite;
    }

    @Override
    public void put(Table table, Bytes key, Bytes head, Bytes body, Durability durability) {
      if (Thread.interrupted() && failsWrite) {
        Thread.currentThread().interrupt();
        throw KvException.notApplied(ErrorCode.IO_ERROR, "closed by interrupt");
      }
      engine.put(table, key, head, body, durability);
    }
  }
}
