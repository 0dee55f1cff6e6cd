package dev.quoin.kv.cluster.apply;

import dev.quoin.kv.Bytes;
import java.util.List;
import java.util.Map;

/** One replica's state machine, as {@link StateMachinesTest} drives it. */
interface Machine extends AutoCloseable {
  /** Applies the next log entries together, and returns one result for each. */
  List<?> apply(List<Bytes> entries);

  /**
   * Loses everything that is only in memory, and returns how many log entries it still has.
   *
   * @param fromSnapshot whether it continues from a copy of its files
   */
  int restart(boolean fromSnapshot);

  /** Returns everything that replicas must agree on at the end of a log. */
  Map<?, ?> finish();

  @Override
  void close();
}
