package dev.quoin.kv.spi.storage;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import java.nio.file.Path;
import java.util.Map;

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
   * @param settings engine-specific settings by name; omitted settings keep their defaults
   * @throws dev.quoin.kv.KvException {@code INVALID_ARGUMENT} for an unknown setting or an invalid
   *     value, {@code WRONG_ENGINE}, {@code FORMAT_TOO_NEW}, {@code IN_USE}, {@code DAMAGED} or
   *     {@code IO_ERROR}
   */
  StorageEngine open(
      Path directory, Platform platform, StorageListener listener, Map<String, String> settings);

  /**
   * Validates settings as {@link #open} would, without any I/O. By default, accepts everything.
   *
   * @throws dev.quoin.kv.KvException {@code INVALID_ARGUMENT} for an unknown setting or an invalid
   *     value
   */
  default void checkSettings(Map<String, String> settings) {}
}
