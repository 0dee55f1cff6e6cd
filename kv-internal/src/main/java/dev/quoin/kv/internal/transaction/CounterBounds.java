package dev.quoin.kv.internal.transaction;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.message.Check;
import java.math.BigInteger;
import java.util.List;

/**
 * The stored values of a counter for which every {@code tryDecrement} of an attempt has the result
 * that it returned. Both bounds are inclusive. The value that the attempt has read is always within
 * them, so they fit into a {@code long}, although the sums that lead to them may not.
 */
record CounterBounds(long min, long max) {
  static final CounterBounds ANY = new CounterBounds(Long.MIN_VALUE, Long.MAX_VALUE);

  /**
   * Returns these bounds without the values for which one more call has another result.
   *
   * @param deltas the transaction's own increments before the call
   * @param isEnough the result of the call
   */
  CounterBounds narrow(List<Long> deltas, long amount, boolean isEnough) {
    CounterBounds bounds = this;
    BigInteger shift = BigInteger.ZERO;
    for (long delta : deltas) {
      // Had an increment overflowed, the call would have thrown.
      shift = shift.add(BigInteger.valueOf(delta));
      bounds = bounds.whereSumIsBetween(shift, Long.MIN_VALUE, Long.MAX_VALUE);
    }
    return isEnough
        ? bounds.whereSumIsBetween(shift, amount, Long.MAX_VALUE)
        : bounds.whereSumIsBetween(shift, Long.MIN_VALUE, amount - 1);
  }

  private CounterBounds whereSumIsBetween(BigInteger shift, long least, long greatest) {
    return new CounterBounds(
        BigInteger.valueOf(least).subtract(shift).max(BigInteger.valueOf(min)).longValueExact(),
        BigInteger.valueOf(greatest).subtract(shift).min(BigInteger.valueOf(max)).longValueExact());
  }

  Check check(String keyspace, Bytes key) {
    return new Check.CounterBetween(keyspace, key, min, max);
  }
}
