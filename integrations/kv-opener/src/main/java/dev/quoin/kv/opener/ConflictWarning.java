package dev.quoin.kv.opener;

import dev.quoin.kv.Keyspace;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.runtime.Clock;
import org.jspecify.annotations.Nullable;

/**
 * Warns once if a loop of reads and conditional writes has met conflicts for a keyspace's timeout.
 * The loop goes on, because a cache's caller prefers a slow success to a failure. Not thread-safe.
 */
public final class ConflictWarning {
  private final Clock clock;
  private final Keyspace keyspace;
  private @Nullable Long firstNanos;
  private boolean hasWarned;

  public ConflictWarning(Clock clock, Keyspace keyspace) {
    this.clock = clock;
    this.keyspace = keyspace;
  }

  public void recordConflict() {
    long now = clock.nanos();
    if (firstNanos == null) {
      firstNanos = now;
    } else if (!hasWarned && now - firstNanos >= Arguments.nanos(keyspace.timeout())) {
      hasWarned = true;
      System.getLogger(ConflictWarning.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "An update of a cache in keyspace %s has conflicted with other writes for %s, and keeps trying."
                  .formatted(keyspace.name(), keyspace.timeout()));
    }
  }
}
