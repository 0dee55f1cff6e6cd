package dev.quoin.kv.tck.history;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Version;
import org.jspecify.annotations.Nullable;

/**
 * One call on one key, as its caller observed it.
 *
 * @param session the session in which the call was made
 * @param key the key
 * @param beganNanos when the call started
 * @param endedNanos when the call returned, or {@link #NEVER} if it may still take effect
 * @param call the request and its result
 */
public record Operation(String session, Bytes key, long beganNanos, long endedNanos, Call call) {
  /** The end time of an in-doubt write, which may take effect at any later time. */
  public static final long NEVER = Long.MAX_VALUE;

  /** The outcome of a write. */
  public enum Fate {
    /** The write was applied. */
    DONE,
    /** The condition of the write did not hold. */
    REFUSED,
    /** The write failed, and the store reported that nothing was changed. */
    NOT_APPLIED,
    /** The write may have been applied, may be applied later, or may never be. */
    IN_DOUBT
  }

  /** A request and its result. */
  public sealed interface Call {}

  /**
   * A successful read.
   *
   * @param consistency the requested consistency level
   * @param found the entry that was read, or null if the key was absent
   */
  public record Read(Consistency consistency, @Nullable Entry found) implements Call {
    @Override
    public String toString() {
      return consistency
          + " get → "
          + (found == null ? "nothing" : found.value() + ", version " + found.version());
    }
  }

  /**
   * A put.
   *
   * @param value the value, which must be unique among the puts of this key
   * @param options the condition of the put
   * @param fate the outcome
   * @param version the returned version if the outcome is DONE, otherwise null
   */
  public record Put(Bytes value, PutOptions options, Fate fate, @Nullable Version version)
      implements Call {
    @Override
    public String toString() {
      String condition =
          options.mustBeAbsent()
              ? " if absent"
              : options.expectedVersion() == null ? "" : " if " + options.expectedVersion();
      return "put "
          + value
          + condition
          + (options.expiry() instanceof Expiry.Never ? "" : ", expiring")
          + " → "
          + (version == null ? fate : "version " + version).toString();
    }
  }

  /**
   * A delete.
   *
   * @param options the condition of the delete
   * @param fate the outcome
   * @param existed whether the key had an entry; null unless the delete is DONE and reported it
   */
  public record Delete(DeleteOptions options, Fate fate, @Nullable Boolean existed)
      implements Call {
    @Override
    public String toString() {
      return "delete"
          + (options.expectedVersion() == null ? "" : " if " + options.expectedVersion())
          + " → "
          + (existed == null ? fate : existed ? "removed" : "not found").toString();
    }
  }

  /** Returns whether this call may have written an entry that expires. */
  boolean mayExpire() {
    return call instanceof Put put
        && (put.fate() == Fate.DONE || put.fate() == Fate.IN_DOUBT)
        && !(put.options().expiry() instanceof Expiry.Never);
  }

  /** Returns whether this call ended before {@code other} began. */
  boolean isBefore(Operation other) {
    return endedNanos < other.beganNanos;
  }
}
