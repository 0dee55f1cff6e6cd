package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.internal.engine.OpenedEngines;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Damage;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Opens an {@link LmdbEngine} from named settings, which correspond to the methods of {@link
 * LmdbOptions.Builder}: {@code crash-safety} (power-loss, process-end), {@code read-ahead} and
 * {@code read-only} (true, false), {@code sync-interval-millis}, {@code map-bytes}, {@code
 * max-readers}, {@code max-tables}, {@code reader-wait-millis} and {@code long-read-millis}.
 */
public final class LmdbEngineFactory implements StorageEngineFactory {
  private final LmdbOptions base;
  private final boolean hasDirectory;

  /** Creates a factory with the default options. Also called by {@link java.util.ServiceLoader}. */
  public LmdbEngineFactory() {
    this.base = LmdbOptions.at(Path.of(""));
    this.hasDirectory = false;
  }

  /**
   * Creates a factory whose engines have these options, each in the directory that it is opened in.
   * A setting may not contradict an option that was set.
   */
  public LmdbEngineFactory(LmdbOptions options) {
    this.base = options;
    this.hasDirectory = true;
  }

  @Override
  public Optional<Path> defaultDirectory() {
    return hasDirectory ? Optional.of(base.directory) : Optional.empty();
  }

  @Override
  public String name() {
    return LmdbEngine.NAME;
  }

  @Override
  public StorageEngine open(
      Path directory, Platform platform, StorageListener listener, Map<String, String> settings) {
    LmdbOptions options = base.forNode(directory, platform, listener, settings).build();
    return OpenedEngines.opened(listener, LmdbEngine.open(options));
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
    var _ = base.forNode(Path.of(""), Platform.system(), StorageListener.NONE, settings).build();
  }
}
