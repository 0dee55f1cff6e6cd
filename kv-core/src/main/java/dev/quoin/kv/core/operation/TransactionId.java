package dev.quoin.kv.core.operation;

/**
 * Identifies a transaction over several groups.
 *
 * @param notAfter the hybrid time after which it can no longer commit; a group that knows no
 *     decision by then may have it aborted
 * @param number a random number
 */
public record TransactionId(long notAfter, long number) implements Comparable<TransactionId> {
  @Override
  public int compareTo(TransactionId other) {
    int byTime = Long.compare(notAfter, other.notAfter);
    return byTime != 0 ? byTime : Long.compare(number, other.number);
  }
}
