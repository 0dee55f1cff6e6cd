package dev.quoin.kv.tck.history;

import java.util.BitSet;
import java.util.function.Predicate;

/**
 * Minimizes a counterexample by omitting calls in ever smaller chunks, following Zeller's delta
 * debugging.
 */
final class DeltaDebugging {
  private DeltaDebugging() {}

  /**
   * Returns a maximal set of calls that can be omitted while {@code holds} stays true.
   *
   * @param calls the indexes of the calls that may be omitted
   * @param holds tests whether the failure persists without the given calls; true for the empty set
   */
  static BitSet omittable(BitSet calls, Predicate<BitSet> holds) {
    BitSet omittable = new BitSet();
    BitSet left = (BitSet) calls.clone();
    for (int part = Integer.highestOneBit(calls.cardinality()); part > 0; part /= 2) {
      int from = left.nextSetBit(0);
      while (from >= 0) {
        BitSet more = (BitSet) omittable.clone();
        int to = from;
        for (int i = 0; i < part && to >= 0; i++) {
          more.set(to);
          to = left.nextSetBit(to + 1);
        }
        if (holds.test(more)) {
          omittable = more;
          left.andNot(more);
        }
        from = to;
      }
    }
    return omittable;
  }
}
