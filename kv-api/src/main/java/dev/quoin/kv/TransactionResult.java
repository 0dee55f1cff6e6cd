package dev.quoin.kv;

import java.util.List;
import java.util.Optional;

/**
 * The result of a {@link TransactionRequest}.
 *
 * @param succeeded true if all comparisons were true, or false if the alternative was executed
 * @param entries one element for each executed operation, in order: the entry that a get found, or
 *     empty for an absent key and for every write
 */
public record TransactionResult(boolean succeeded, List<Optional<Entry>> entries) {
  /** Creates a result with an unmodifiable copy of the entries. */
  public TransactionResult {
    entries = List.copyOf(entries);
  }
}
