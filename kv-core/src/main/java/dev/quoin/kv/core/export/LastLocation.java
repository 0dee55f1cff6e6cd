package dev.quoin.kv.core.export;

import dev.quoin.kv.spi.internal.Internal;

/**
 * A durable note of the directory in which a store or node last found its scheduled backups. It is
 * kept with the data, so that it survives when the backups' volume is not mounted. Both methods
 * block, and fail with a {@link dev.quoin.kv.KvException}.
 */
@Internal
public interface LastLocation {
  /** Returns whether the note names this location. A damaged note names none. */
  boolean is(String location);

  /** Replaces the note. */
  void set(String location);
}
