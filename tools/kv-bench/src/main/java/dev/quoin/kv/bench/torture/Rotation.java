package dev.quoin.kv.bench.torture;

import java.util.List;
import java.util.SplittableRandom;

/** Assigns each seed to one of the selected scenarios, so that all get equally many. */
final class Rotation {
  private final List<String> scenarios;
  private final boolean hasAll;

  Rotation(List<String> all, List<String> selected) {
    this.scenarios = all.stream().filter(selected::contains).toList();
    this.hasAll = scenarios.equals(all);
  }

  List<String> scenarios() {
    return scenarios;
  }

  String scenarioOf(long seed) {
    // Each turn starts at another scenario, because some scenarios choose by a seed's remainder.
    int count = scenarios.size();
    int start = new SplittableRandom(Math.floorDiv(seed, count)).nextInt(count);
    return scenarios.get((start + Math.floorMod(seed, count)) % count);
  }

  /** Returns the end of a file's name, since a seed gives another run with another selection. */
  String suffix() {
    return hasAll ? "" : "-" + String.join("+", scenarios);
  }
}
