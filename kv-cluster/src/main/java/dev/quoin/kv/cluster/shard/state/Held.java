package dev.quoin.kv.cluster.shard.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.CommandCodec;
import dev.quoin.kv.core.operation.PrepareMode;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.ReadWriteSet;
import dev.quoin.kv.core.operation.Result;

/**
 * A prepared transaction and the keys that it locks. An expiry is a write, so the locks also keep
 * others from seeing an entry expire.
 *
 * @param since the hybrid time as of which it reads
 * @param untilMillis see {@link Result.Prepared}
 * @param index the log index of the prepare, or 0 if it was applied before the last start
 * @param bytes the approximate memory usage
 */
record Held(
    Command.Prepare prepared,
    long since,
    long untilMillis,
    long index,
    ReadWriteSet keys,
    long bytes) {
  /** The approximate memory of the objects of a check or step. */
  private static final int PART_BYTES = 192;

  /** Decodes a prepare. The result is a view of {@code command} only, not of a log entry. */
  static Held of(Bytes command, long since, long untilMillis, long index) {
    Command.Prepare prepared = (Command.Prepare) CommandCodec.decode(command).command();
    long parts = 1L + prepared.checks().size() + prepared.steps().size();
    return new Held(
        prepared,
        since,
        untilMillis,
        index,
        ReadWriteSet.of(prepared),
        command.length() + parts * PART_BYTES);
  }

  /** Returns whether a command with these keys has to wait at the hybrid time {@code now}. */
  boolean blocks(ReadWriteSet other, long now) {
    return (holdsExpired(now) ? keys.overlaps(other) : keys.conflictsWith(other))
        || racesWithClosing(other);
  }

  /** Closing a lease ends its entries early, without naming their keys. */
  private boolean racesWithClosing(ReadWriteSet other) {
    return switch (prepared.mode()) {
      case PLAIN, TIMED, EXACT -> false;
      case BOUNDED ->
          keys.closesLeaseOf(other)
              || (untilMillis != Result.Prepared.FOREVER && other.closesLeaseOf(keys));
      case LOCK, AS_OF -> keys.closesLeaseOf(other) || other.closesLeaseOf(keys);
    };
  }

  /** Returns whether an entry that it relies on may have expired by the hybrid time {@code now}. */
  boolean holdsExpired(long now) {
    return prepared.mode().isExclusive() || HybridLogicalClock.millis(now) >= untilMillis;
  }

  /** Returns whether a query has to wait before it shows an expiry at {@code endMillis}. */
  boolean delaysExpiry(Query query, long endMillis) {
    boolean mayHaveSeenAlive =
        prepared.mode() == PrepareMode.BOUNDED
            ? endMillis >= untilMillis
            : endMillis > HybridLogicalClock.millis(since);
    return mayHaveSeenAlive && !prepared.onlyLocks() && keys.overlaps(query);
  }
}
