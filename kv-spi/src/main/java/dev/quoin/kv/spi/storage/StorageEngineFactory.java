package dev.quoin.kv.spi.storage;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Opens engines of one type, for programs that select the engine by name at run time. Discovered
 * through {@link java.util.ServiceLoader}. Code that knows its engine at compile time should call
 * that engine's {@code open} method with typed options instead.
 */
public interface StorageEngineFactory {
  /** Returns the name of the engine type, as given to {@code --engine}: lower case, no spaces. */
  String name();

  /**
   * Opens or creates an engine in {@code directory}. The caller must close it.
   *
   * <p>The engine locks and marks the directory with {@link EngineDirectory}, under this factory's
   * {@link #name}. It keeps its files directly in the directory, without subdirectories, and they
   * must open at another path after a move or copy. A failed open is {@code NOT_APPLIED}, and
   * leaves the directory unlocked and its data intact.
   *
   * @param settings engine-specific settings by name; omitted settings keep their defaults
   * @throws dev.quoin.kv.KvException {@code INVALID_ARGUMENT} for an unknown setting or an invalid
   *     value, {@code DAMAGED}, {@code IO_ERROR}, or what {@link EngineDirectory#open} throws
   */
  StorageEngine open(
      Path directory, Platform platform, StorageListener listener, Map<String, String> settings);

  /**
   * Returns the data directory of a node or an {@code EmbeddedKvModule} for which the application
   * chose this factory in code. By default there is none: a node's configuration then decides, and
   * that module fails.
   */
  default Optional<Path> defaultDirectory() {
    return Optional.empty();
  }

  /**
   * Returns {@link EngineLimits#holdsLongKeys} of the engines that this factory opens. A cluster
   * node must know it before it has a replica. By default false, which limits the keys of the whole
   * cluster to 480 bytes.
   */
  default boolean holdsLongKeys() {
    return false;
  }

  /**
   * Validates settings as {@link #open} would, without any I/O. By default, accepts everything.
   *
   * @throws dev.quoin.kv.KvException {@code INVALID_ARGUMENT} for an unknown setting or an invalid
   *     value
   */
  default void checkSettings(Map<String, String> settings) {}

  /**
   * Opens an existing store for verification or salvage. The engine is {@linkplain
   * StorageEngine#isReadOnly read-only}, and skips what it cannot read instead of failing. The
   * caller must close it.
   *
   * <p>The caller uses one thread to scan each table once with {@link ScanRange#all}, and then
   * calls {@link StorageEngine#verify}. By the time that returns, the engine must have reported all
   * damage, including everything that it skipped. It reports on the calling thread, during any of
   * these calls or this one. Other reads may fail with {@code DAMAGED}.
   *
   * @throws KvException as {@link #open} does; {@code NOT_FOUND} if there is no store, {@code
   *     DAMAGED} if nothing can be read, or {@code UNSUPPORTED}, which is the default
   */
  default StorageEngine openDamaged(
      Path directory, Platform platform, Map<String, String> settings, Consumer<Damage> findings) {
    throw KvException.notApplied(
        ErrorCode.UNSUPPORTED, "engine " + name() + " cannot read a damaged store");
  }

  /**
   * Returns whether a directory contains this engine's data files. This identifies the engine of a
   * store whose marker file is corrupt or missing.
   */
  default boolean recognizes(FileStore files, Path directory) {
    return false;
  }

  /**
   * Returns a factory with the same name, directory and settings, which passes each engine that it
   * opens through {@code decorator}.
   *
   * @see ForwardingStorageEngine
   */
  default StorageEngineFactory decorate(UnaryOperator<StorageEngine> decorator) {
    return new DecoratingFactory(this, decorator);
  }
}
