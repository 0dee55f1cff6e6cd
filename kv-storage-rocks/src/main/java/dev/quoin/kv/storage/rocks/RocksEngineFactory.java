package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.internal.engine.OpenedEngines;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Damage;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Opens a {@link RocksEngine} from named settings: {@code compression} (none, lz4), {@code
 * external-log} and {@code read-only} (true, false), {@code sync-interval-millis}, {@code
 * table-buffer-bytes}, {@code block-bytes}, {@code bloom-bits-per-key}, {@code max-open-files} and
 * {@code background-jobs}. Each setting corresponds to the {@link RocksOptions.Builder} method of
 * the same name.
 */
public final class RocksEngineFactory implements StorageEngineFactory {
  private final RocksOptions base;
  private final boolean hasDirectory;

  /** Creates a factory with the default options. Also called by {@link java.util.ServiceLoader}. */
  public RocksEngineFactory() {
    this.base = RocksOptions.at(Path.of(""));
    this.hasDirectory = false;
  }

  /**
   * Creates a factory whose engines have these options, each in the directory that it is opened in.
   * A setting may not contradict an option that was set. The options' {@link RocksResources} must
   * stay open while the factory is in use.
   */
  public RocksEngineFactory(RocksOptions options) {
    this.base = options;
    this.hasDirectory = true;
  }

  @Override
  public Optional<Path> defaultDirectory() {
    return hasDirectory ? Optional.of(base.directory()) : Optional.empty();
  }

  @Override
  public String name() {
    return RocksEngine.NAME;
  }

  @Override
  public boolean holdsLongKeys() {
    return RocksEngine.LIMITS.holdsLongKeys();
  }

  @Override
  public StorageEngine open(
      Path directory, Platform platform, StorageListener listener, Map<String, String> settings) {
    RocksOptions options = base.forNode(directory, platform, listener, settings).build();
    return OpenedEngines.opened(listener, RocksEngine.open(options));
  }

  @Override
  public StorageEngine openDamaged(
      Path directory, Platform platform, Map<String, String> settings, Consumer<Damage> findings) {
    return RocksEngine.open(
        RocksOptions.at(directory)
            .forNode(directory, platform, StorageListener.NONE, settings)
            .salvage(findings)
            .build());
  }

  @Override
  public boolean recognizes(FileStore files, Path directory) {
    return files.exists(directory.resolve(Manifest.CURRENT));
  }

  @Override
  public void checkSettings(Map<String, String> settings) {
    var _ = base.forNode(Path.of(""), Platform.system(), StorageListener.NONE, settings).build();
  }
}
