package dev.quoin.kv.tck.history;

import dev.quoin.kv.Bytes;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * A violated consistency rule, with a minimal set of calls that demonstrates the violation.
 *
 * @param key the affected key
 * @param rule describes the violation
 * @param evidence the calls, in order of start time
 */
public record Violation(Bytes key, String rule, List<Operation> evidence) {
  private static final double NANOS_PER_MILLI = 1e6;

  /** Copies and sorts the evidence. */
  public Violation {
    evidence = evidence.stream().sorted(Comparator.comparingLong(Operation::beganNanos)).toList();
  }

  /** Returns the rule and one line per call, with times relative to the start of the first. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("key ").append(key).append(": ").append(rule);
    long origin = evidence.isEmpty() ? 0 : evidence.get(0).beganNanos();
    for (Operation each : evidence) {
      text.append(
          "%n  %9s to %9s ms  %s: %s"
              .formatted(
                  millis(each.beganNanos() - origin),
                  each.endedNanos() == Operation.NEVER ? "?" : millis(each.endedNanos() - origin),
                  each.session(),
                  each.call()));
    }
    return text.toString();
  }

  private static String millis(long nanos) {
    return String.format(Locale.ROOT, "%.3f", nanos / NANOS_PER_MILLI);
  }
}
