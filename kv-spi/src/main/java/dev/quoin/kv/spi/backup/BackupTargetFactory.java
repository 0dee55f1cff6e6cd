package dev.quoin.kv.spi.backup;

import dev.quoin.kv.spi.runtime.Platform;
import java.util.Map;

/** Opens the backup targets of one URI scheme. Found by {@link java.util.ServiceLoader}. */
public interface BackupTargetFactory {

  /** Returns the scheme in lower case, such as {@code s3}. */
  String scheme();

  /**
   * Checks a location and returns its target, without contacting it.
   *
   * @param location what the user wrote, such as {@code s3://bucket/prefix}
   * @param environment variables by name, as {@link System#getenv()}: credentials and the like
   * @throws dev.quoin.kv.KvException INVALID_ARGUMENT with what was found and what was expected
   */
  BackupTarget open(String location, Map<String, String> environment, Platform platform);
}
