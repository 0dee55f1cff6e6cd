package dev.quoin.kv.bench.torture;

import dev.quoin.kv.tck.history.Operation;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Records each injected fault and the slowest call that completed before the next fault. Calls wait
 * while a shard has no leader, so this latency shows the recovery time. Thread-safe.
 */
final class FaultLog {
  private static final long SLOW_MILLIS = 2_000;

  private static final class Fault {
    private final String what;
    private long slowestMillis;
    private String slowest = "";

    Fault(String what) {
      this.what = what;
    }
  }

  private final List<Fault> all = new ArrayList<>(List.of(new Fault("startup")));
  private final Map<String, Integer> kinds = new TreeMap<>();

  synchronized void add(String kind, String what) {
    kinds.merge(kind, 1, Integer::sum);
    all.add(new Fault(kind + ": " + what));
  }

  void recordCall(Operation operation) {
    recordCall(
        operation.call() instanceof Operation.Read read
            ? read.consistency() + " get"
            : operation.call().getClass().getSimpleName().toLowerCase(Locale.ROOT),
        operation.endedNanos() - operation.beganNanos());
  }

  /** Records the latency of a completed call. */
  synchronized void recordCall(String call, long nanos) {
    Fault last = all.getLast();
    long millis = nanos / 1_000_000;
    if (millis > last.slowestMillis) {
      last.slowestMillis = millis;
      last.slowest = call;
    }
  }

  synchronized long slowestMillis() {
    return all.stream().mapToLong(each -> each.slowestMillis).max().orElse(0);
  }

  /** Returns a summary of how many faults of each kind were injected. */
  synchronized String counts() {
    return kinds.entrySet().stream()
        .map(kind -> kind.getKey() + " " + kind.getValue())
        .collect(Collectors.joining(", "));
  }

  synchronized void report(PrintWriter out) {
    long slowCount = all.stream().filter(each -> each.slowestMillis > SLOW_MILLIS).count();
    out.printf(
        "slowest successful call: %s ms; a call took more than 2 s after %s of %s faults%n",
        slowestMillis(), slowCount, all.size() - 1);
    for (Fault each : all) {
      out.printf("  %5s ms after %s (%s)%n", each.slowestMillis, each.what, each.slowest);
    }
  }
}
