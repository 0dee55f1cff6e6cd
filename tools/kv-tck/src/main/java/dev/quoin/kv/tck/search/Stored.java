package dev.quoin.kv.tck.search;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Lease;
import org.jspecify.annotations.Nullable;

/**
 * An entry of the model.
 *
 * @param commit the number of the commit that wrote it, and so its place in the order of eviction
 */
public record Stored(Id id, Bytes value, End end, Stamp stamp, long commit) {
  /**
   * What ends an entry's life.
   *
   * @param millis the expiration time, or {@code Long.MAX_VALUE} for none
   * @param lease the owner, if any
   */
  public record End(long millis, @Nullable Lease lease) {
    static final End NEVER = new End(Long.MAX_VALUE, null);
  }

  long bytes() {
    return (long) id.key().length() + value.length();
  }
}
