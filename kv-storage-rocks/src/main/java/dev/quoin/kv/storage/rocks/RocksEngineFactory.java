package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.SettingsReader;
import dev.quoin.kv.spi.storage.Damage;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.storage.rocks.RocksOptions.Compression;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Opens a {@link RocksEngine} from named settings: {@code compression} (none, lz4), {@code
 * external-log} and {@code read-only} (true, false), {@code sync-interval-millis}, {@code
 * table-buffer-bytes}, {@code block-bytes}, {@code bloom-bits-per-key}, {@code max-open-files} and
 * {@code background-jobs}. Each setting corresponds to the {@link RocksOptions.Builder} method of
 * the same name.
 */
public final class RocksEngineFactory implements StorageEngineFactory {
  private static final Map<String, Compression> COMPRESSION =
      Map.of("none", Compression.NONE, "lz4", Compression.LZ4);

  /** Creates the factory. Called by {@link java.util.ServiceLoader}. */
  public RocksEngineFactory() {}

  @Override
  public String name() {
    return RocksEngine.NAME;
  }

  @Override
  public StorageEngine open(
      Path directory, Platform platform, StorageListener listener, Map<String, String> settings) {
    RocksOptions.Builder options =
        RocksOptions.builder(directory).platform(platform).listener(listener);
    return RocksEngine.open(read(settings, options));
  }

  @Override
  public StorageEngine openDamaged(
      Path directory, Platform platform, Map<String, String> settings, Consumer<Damage> findings) {
    return RocksEngine.open(
        read(settings, RocksOptions.builder(directory).platform(platform).salvage(findings)));
  }

  @Override
  public boolean recognizes(FileStore files, Path directory) {
    return files.exists(directory.resolve(Manifest.CURRENT));
  }

  @Override
  public void checkSettings(Map<String, String> settings) {
    read(settings, RocksOptions.builder(Path.of("")));
  }

  private RocksOptions read(Map<String, String> settings, RocksOptions.Builder options) {
    new SettingsReader("engine " + name(), settings)
        .choice("compression", COMPRESSION, options::compression)
        .flag("external-log", options::externalLog)
        .size("table-buffer-bytes", options::tableBufferBytes)
        .smallSize("block-bytes", options::blockBytes)
        .smallNumber("bloom-bits-per-key", options::bloomBitsPerKey)
        .smallNumber("max-open-files", options::maxOpenFiles)
        .smallNumber("background-jobs", options::backgroundJobs)
        .flag("read-only", options::readOnly)
        .duration("sync-interval-millis", ChronoUnit.MILLIS, options::syncInterval)
        .end();
    return options.build();
  }
}
