package dev.quoin.kv.spi.log;

import dev.quoin.kv.spi.runtime.Platform;
import java.nio.file.Path;

/**
 * Opens physical logs for a node, which does not depend on an implementation at compile time.
 * Discovered through {@link java.util.ServiceLoader} or supplied explicitly.
 */
public interface PhysicalLogFactory {
  /**
   * Opens or creates a log in {@code directory}, which the log owns until it is closed.
   *
   * @throws dev.quoin.kv.KvException {@code IN_USE}, {@code DAMAGED}, {@code FORMAT_TOO_NEW},
   *     {@code NO_SPACE} or {@code IO_ERROR}
   */
  PhysicalLog open(Path directory, Platform platform);
}
