package dev.quoin.kv.core.operation;

/**
 * Which transaction over several groups something is part of.
 *
 * @param notAfter the hybrid time after which it is not decided any more: whoever has not heard of
 *     a decision by then may give it up
 * @param number drawn at random
 */
public record TransactionId(long notAfter, long number) implements Comparable<TransactionId> {
  @Override
  public int compareTo(TransactionId other) {
    int byTime = Long.compare(notAfter, other.notAfter);
    return byTime != 0 ? byTime : Long.compare(number, other.number);
  }
}
