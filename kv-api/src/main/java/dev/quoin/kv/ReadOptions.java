package dev.quoin.kv;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Immutable options for a read. */
public final class ReadOptions {
  /** Options that use the default {@link Consistency} of the keyspace's pool. */
  public static final ReadOptions DEFAULT = new ReadOptions(null);

  private final @Nullable Consistency consistency;

  private ReadOptions(@Nullable Consistency consistency) {
    this.consistency = consistency;
  }

  /** Returns options that read at the given consistency level. */
  public static ReadOptions of(Consistency consistency) {
    return new ReadOptions(Objects.requireNonNull(consistency, "consistency"));
  }

  /** Returns the consistency level, or {@code null} for the pool's default. */
  public @Nullable Consistency consistency() {
    return consistency;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ReadOptions that && consistency == that.consistency;
  }

  @Override
  public int hashCode() {
    return Objects.hashCode(consistency);
  }

  @Override
  public String toString() {
    return "ReadOptions[" + (consistency == null ? "default" : consistency) + "]";
  }
}
