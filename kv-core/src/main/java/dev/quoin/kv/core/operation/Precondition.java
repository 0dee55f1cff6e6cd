package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.CounterValue;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import org.jspecify.annotations.Nullable;

/** A check of a transaction, with its keyspace identified by number. Immutable. */
public sealed interface Precondition {

  /** Throws INVALID_ARGUMENT or TOO_LARGE if the keyspace rejects the check's key. */
  static Precondition of(KeyspaceRoute keyspace, Check check, boolean isNegated) {
    if (check instanceof Check.Unchanged one) {
      KeyspaceLimits.checkKey(keyspace, one.key());
      Condition condition =
          one.version() == null ? Condition.ABSENT : new Condition.VersionIs(one.version());
      return new OfEntry(keyspace.number(), one.key(), condition, isNegated);
    } else if (check instanceof Check.CounterBetween counter) {
      KeyspaceLimits.checkKey(keyspace, counter.key());
      return new OfCounter(
          keyspace.number(), counter.key(), counter.min(), counter.max(), isNegated);
    }
    Check.RangeUnchanged range = (Check.RangeUnchanged) check;
    if (range.count() < 0) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "count: " + range.count() + " (expected: >= 0)");
    }
    return new OfRange(keyspace.number(), range.range(), range.count(), range.digest(), isNegated);
  }

  /** Holds until a time, in milliseconds since 1970. */
  record Before(long millis) implements Precondition {}

  /** A check that reads one entry. */
  sealed interface OfKey extends Precondition {
    int keyspace();

    Bytes key();
  }

  /** A condition on one entry. If negated, the check passes when the condition does not hold. */
  record OfEntry(int keyspace, Bytes key, Condition condition, boolean isNegated)
      implements OfKey {}

  /** Holds if an entry is a counter within inclusive bounds; see {@link Check.CounterBetween}. */
  record OfCounter(int keyspace, Bytes key, long min, long max, boolean isNegated)
      implements OfKey {
    /** Takes the entry's value, or null if it is absent. */
    boolean holds(@Nullable Bytes value) {
      Long counter = CounterValue.tryParse(value);
      return (counter != null && counter >= min && counter <= max) != isNegated;
    }
  }

  /**
   * A condition on the entries of a range.
   *
   * @param count the expected number of entries, or {@link #MEASURED} or {@link #ONLY_LOCKS}
   * @param digest the expected sum of their {@link dev.quoin.kv.spi.message.Check#digest digests}
   * @param isNegated whether the check passes if the count or digest differs
   */
  record OfRange(int keyspace, KeyRange range, long count, long digest, boolean isNegated)
      implements Precondition {
    /** Makes the check pass, and adds the actual count and digest before the steps' results. */
    public static final long MEASURED = -1;

    /** Makes the check pass without reading, so that a prepare only locks the range. */
    public static final long ONLY_LOCKS = -2;

    boolean onlyLocks() {
      return count == ONLY_LOCKS;
    }
  }
}
