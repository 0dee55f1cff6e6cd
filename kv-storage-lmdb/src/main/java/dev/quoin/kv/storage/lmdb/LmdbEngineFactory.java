package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.SettingsReader;
import dev.quoin.kv.spi.storage.Damage;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Opens an {@link LmdbEngine} from named settings, which correspond to the methods of {@link
 * LmdbOptions.Builder}: {@code crash-safety} (power-loss, process-end), {@code write-map}, {@code
 * read-ahead} and {@code read-only} (true, false), {@code sync-interval-millis}, {@code map-bytes},
 * {@code max-readers}, {@code max-tables}, {@code reader-wait-millis} and {@code long-read-millis}.
 */
public final class LmdbEngineFactory implements StorageEngineFactory {
  private static final Map<String, CrashSafety> CRASH_SAFETY =
      Map.of("power-loss", CrashSafety.POWER_LOSS, "process-end", CrashSafety.PROCESS_END);

  @Override
  public String name() {
    return LmdbEngine.NAME;
  }

  @Override
  public StorageEngine open(
      Path directory, Platform platform, StorageListener listener, Map<String, String> settings) {
    LmdbOptions.Builder options =
        LmdbOptions.builder(directory).platform(platform).listener(listener);
    return LmdbEngine.open(read(settings, options));
  }

  @Override
  public StorageEngine openDamaged(
      Path directory, Platform platform, Map<String, String> settings, Consumer<Damage> findings) {
    checkSettings(settings);
    FileStore files = platform.files();
    return DamagedStore.open(
        files,
        EngineDirectory.openDamaged(files, directory, this, Store.FORMAT, findings),
        findings);
  }

  @Override
  public boolean recognizes(FileStore files, Path directory) {
    return files.exists(directory.resolve(DataFile.NAME));
  }

  @Override
  public void checkSettings(Map<String, String> settings) {
    read(settings, LmdbOptions.builder(Path.of("")));
  }

  private LmdbOptions read(Map<String, String> settings, LmdbOptions.Builder options) {
    new SettingsReader("engine " + name(), settings)
        .choice("crash-safety", CRASH_SAFETY, options::crashSafety)
        .flag("write-map", options::writeMap)
        .flag("read-ahead", options::readAhead)
        .size("map-bytes", options::mapBytes)
        .smallNumber("max-readers", options::maxReaders)
        .smallNumber("max-tables", options::maxTables)
        .duration("reader-wait-millis", ChronoUnit.MILLIS, options::readerWait)
        .duration("long-read-millis", ChronoUnit.MILLIS, options::longRead)
        .flag("read-only", options::readOnly)
        .duration("sync-interval-millis", ChronoUnit.MILLIS, options::syncInterval)
        .end();
    return options.build();
  }
}
