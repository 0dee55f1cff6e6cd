package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;

/** What must hold for a transaction. Immutable. Keyspaces go by their number. */
public sealed interface Precondition {
  /** Returns the number of the keyspace. */
  int keyspace();

  /**
   * Validates a check of a transaction and returns its precondition.
   *
   * @throws KvException INVALID_ARGUMENT or TOO_LARGE if the keyspace rejects the key
   */
  static Precondition of(KeyspaceRoute keyspace, Check check, boolean isNegated) {
    if (check instanceof Check.Unchanged one) {
      KeyspaceLimits.checkKey(keyspace, one.key());
      Condition condition =
          one.version() == null ? Condition.ABSENT : new Condition.VersionIs(one.version());
      return new OfEntry(keyspace.number(), one.key(), condition, isNegated);
    }
    Check.RangeUnchanged range = (Check.RangeUnchanged) check;
    return new OfRange(keyspace.number(), range.range(), range.count(), range.digest(), isNegated);
  }

  /**
   * Of one entry.
   *
   * @param keyspace the number of the keyspace
   * @param key the key
   * @param condition the condition
   * @param isNegated whether it must not hold
   */
  record OfEntry(int keyspace, Bytes key, Condition condition, boolean isNegated)
      implements Precondition {}

  /**
   * Of the entries of a range.
   *
   * @param keyspace the number of the keyspace
   * @param range the range
   * @param count how many there must be; {@link #MEASURED} to be told how many there are
   * @param digest the sum of their {@link dev.quoin.kv.spi.message.Check#digest digests}
   * @param isNegated whether it must not hold
   */
  record OfRange(int keyspace, KeyRange range, long count, long digest, boolean isNegated)
      implements Precondition {
    /** Holds always; what there is stands in the results, before those of the steps. */
    public static final long MEASURED = -1;
  }
}
