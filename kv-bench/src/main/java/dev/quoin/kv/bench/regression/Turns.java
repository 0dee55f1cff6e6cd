package dev.quoin.kv.bench.regression;

import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;

/**
 * How two builds take turns. Both run throughout a fork, and the one that goes first alternates, so
 * that a machine which speeds up or slows down favours neither.
 *
 * @param flags of every JVM
 * @param forks how often all processes are started anew
 * @param turns how often each build runs each load in a fork
 * @param seconds the length of a turn
 * @param warmup for how long each load runs before its turns, for each process that has to compile
 */
record Turns(List<String> flags, int forks, int turns, double seconds, double warmup) {
  /**
   * Measures all loads. Forks are the samples if there are several: each JVM compiles differently.
   */
  Map<Probe.Load, Rates> run(
      Build released, Deployment.Kind kind, Path directory, IntConsumer onFork) throws IOException {
    Map<Probe.Load, Rates> all = new EnumMap<>(Probe.Load.class);
    for (int fork = 1; fork <= forks; fork++) {
      onFork.accept(fork);
      try (Deployment old = new Deployment(released, flags, directory);
          Deployment current = new Deployment(Build.current(), flags, directory)) {
        old.start(kind);
        current.start(kind);
        for (Probe.Load load : Probe.Load.values()) {
          alternate(old, current, load, (1 + kind.nodes) * warmup / turns);
          Rates rates = alternate(old, current, load, seconds);
          if (forks == 1) {
            all.put(load, rates);
          } else {
            all.computeIfAbsent(load, unused -> new Rates()).add(rates.released(), rates.current());
          }
        }
      }
    }
    return all;
  }

  private Rates alternate(Deployment old, Deployment current, Probe.Load load, double length)
      throws IOException {
    Rates rates = new Rates();
    for (int turn = 0; turn < turns; turn++) {
      if (turn % 2 == 0) {
        rates.add(old.measure(load, length), current.measure(load, length));
      } else {
        double first = current.measure(load, length);
        rates.add(old.measure(load, length), first);
      }
    }
    return rates;
  }
}
