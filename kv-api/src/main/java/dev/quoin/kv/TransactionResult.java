package dev.quoin.kv;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The result of a {@link TransactionRequest}.
 *
 * @param succeeded true if all comparisons were true, or false if the alternative was executed
 * @param entries one element for each executed operation, in order: the entry that a get found, or
 *     empty for an absent key and for every write
 * @param counters one element for each executed operation, in order: the new value of the counter
 *     for an increment, and otherwise empty
 */
public record TransactionResult(
    boolean succeeded, List<Optional<Entry>> entries, List<OptionalLong> counters) {
  /** Creates a result with unmodifiable copies of the lists. */
  public TransactionResult {
    entries = List.copyOf(entries);
    counters = List.copyOf(counters);
  }

  /** Creates the result of a transaction without increments. */
  public TransactionResult(boolean succeeded, List<Optional<Entry>> entries) {
    this(succeeded, entries, Collections.nCopies(entries.size(), OptionalLong.empty()));
  }
}
