package dev.quoin.kv.spi.backup;

import dev.quoin.kv.spi.runtime.Platform;
import java.util.Map;

/** Opens backup targets for one URI scheme. Discovered through {@link java.util.ServiceLoader}. */
public interface BackupTargetFactory {

  /** Returns the URI scheme in lower case, such as {@code s3}. */
  String scheme();

  /**
   * Validates a location and returns a target for it, without contacting the storage.
   *
   * @param location the location as the user gave it, such as {@code s3://bucket/prefix}
   * @param environment environment variables for credentials and similar settings, in the form of
   *     {@link System#getenv()}
   * @throws dev.quoin.kv.KvException {@code INVALID_ARGUMENT} if the location or a variable is
   *     invalid
   */
  BackupTarget open(String location, Map<String, String> environment, Platform platform);
}
