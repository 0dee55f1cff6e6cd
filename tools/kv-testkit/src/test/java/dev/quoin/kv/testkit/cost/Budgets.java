package dev.quoin.kv.testkit.cost;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.condition.OS;

/**
 * The checked-in cost of each operation, by its row: deployment, operation and value size.
 *
 * <p>A cost below its budget is a violation too, or a gain would leave room for a later loss.
 *
 * <p>Operations run on the mmap engine. A replicated count is the mean on three simulated nodes,
 * minus their timers and heartbeats, and includes the allocations of the simulated network. The row
 * "idle" counts one second without requests.
 */
record Budgets(Map<String, Cost> rows) {
  static final int LARGE_VALUE_BYTES = 16 << 10;

  private static final double ALLOCATION_MARGIN = 0.05;

  /** Only a row that counts many operations as one allocates more than this. */
  private static final int MANY_OPERATIONS_BYTES = 1 << 20;

  /** The budgets were measured on Linux. Other systems allocate a little more or less. */
  private static final boolean REFERENCE_PLATFORM = OS.LINUX.isCurrentOs();

  /** Less than one write, sync or message, but more than the share of a heartbeat. */
  private static final double COUNT_MARGIN = 0.5;

  static Budgets read() throws IOException {
    Map<String, Cost> rows = new HashMap<>();
    for (String line : Files.readAllLines(Path.of("budgets.txt"))) {
      if (line.isBlank() || line.startsWith("#")) {
        continue;
      }
      String[] words = line.strip().split("\\s+", -1);
      if (words.length != 8) {
        throw new IOException("budgets.txt: expected 8 columns in this line: " + line);
      }
      rows.put(
          String.join(" ", words[0], words[1], words[2]),
          new Cost(
              Double.parseDouble(words[3]),
              Double.parseDouble(words[4]),
              Double.parseDouble(words[5]),
              Double.parseDouble(words[6]),
              Double.parseDouble(words[7])));
    }
    return new Budgets(rows);
  }

  /** Fails with the budgeted and the measured line of each cost that does not match its budget. */
  void check(Map<String, Cost> measured) {
    List<String> violations = new ArrayList<>();
    measured.forEach((row, cost) -> {
      Cost budget = rows.get(row);
      if (budget == null || !matches(row, cost, budget)) {
        violations.add(
            "%n  budget: %s%nmeasured: %s"
                .formatted(budget == null ? "none" : line(row, budget), line(row, cost)));
      }
    });
    if (!violations.isEmpty()) {
      throw new AssertionError(
          "Costs differ from tools/kv-testkit/budgets.txt. If the change is intended, copy the measured"
              + " lines into that file."
              + String.join("", violations));
    }
  }

  /**
   * For a single operation, the margin stays below the size of a large value, so that one more copy
   * of it fails.
   */
  private static boolean matches(String row, Cost cost, Cost budget) {
    Cost excess = cost.minus(budget);
    double margin = LARGE_VALUE_BYTES / 2.0;
    if (budget.allocatedBytes() > MANY_OPERATIONS_BYTES || row.contains("hand-over")) {
      margin = budget.allocatedBytes() * ALLOCATION_MARGIN;
    } else if (REFERENCE_PLATFORM) {
      margin = Math.min(margin, budget.allocatedBytes() * ALLOCATION_MARGIN);
    }
    return Math.abs(excess.allocatedBytes()) <= margin
        && Math.abs(excess.engineWrites()) <= COUNT_MARGIN
        && Math.abs(excess.logWrites()) <= COUNT_MARGIN
        && Math.abs(excess.syncs()) <= COUNT_MARGIN
        && Math.abs(excess.peerMessages()) <= COUNT_MARGIN;
  }

  private static String line(String row, Cost cost) {
    return String.format(
        Locale.ROOT,
        "%-22s %10.0f %7.1f %7.1f %6.1f %9.1f",
        row,
        cost.allocatedBytes(),
        cost.engineWrites(),
        cost.logWrites(),
        cost.syncs(),
        cost.peerMessages());
  }
}
