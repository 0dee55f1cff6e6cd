package dev.quoin.kv;

import java.time.Instant;
import java.util.Optional;

/** An immutable event from a {@link Watch}: an entry was written, was deleted or expired. */
public interface Change {
  /** Returns the key that changed. */
  Bytes key();

  /** Returns the new value, or empty if the entry was deleted or expired. */
  Optional<Bytes> value();

  /**
   * Returns whether the entry expired. This event may follow the expiration by a few seconds plus
   * 1/32 of the time to live.
   */
  boolean isExpiry();

  /** Returns the version of this change. For a put, it equals the new {@link Entry#version}. */
  Version version();

  /** Returns the time of the change, according to the store's clock. */
  Instant time();

  /**
   * Returns the value before the change. The result is empty if the key was absent, if the watch
   * was opened without {@link WatchOptions#withPrevious}, or if the value is too large to retain.
   *
   * <p>The store omits the value if the old and new values together exceed 16 MiB. It also does so
   * once the deletions that it applies together have removed a sixteenth of the heap: at most 256
   * MiB, and at least 16 MiB from a heap of 128 MiB. If updates replace as much, the watch fails
   * with {@code HISTORY_GONE}.
   */
  Optional<Bytes> previous();

  /**
   * Returns a token for resuming just after this change with {@link WatchOptions#from}. The token
   * is opaque and contains only letters, digits, hyphens and underscores.
   */
  String token();
}
