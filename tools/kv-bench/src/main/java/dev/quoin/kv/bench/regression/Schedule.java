package dev.quoin.kv.bench.regression;

import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;

/**
 * The schedule on which two builds alternate. Both stay up throughout a fork, and they alternate in
 * going first, so that a drift in the machine's speed favors neither.
 *
 * @param flags the flags of every JVM
 * @param forks the number of times that all processes are started
 * @param runs the number of times that each build runs each load in a fork
 * @param seconds the duration of each such run
 * @param warmup the warm-up time per load in seconds, multiplied by the number of JVMs in the
 *     deployment
 */
record Schedule(List<String> flags, int forks, int runs, double seconds, double warmup) {
  /**
   * Measures all loads. With several forks each fork is one sample, because each JVM compiles the
   * code differently.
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
          alternate(old, current, load, (1 + kind.nodes) * warmup / runs);
          Rates rates = alternate(old, current, load, seconds);
          if (forks == 1) {
            all.put(load, rates);
          } else {
            all.computeIfAbsent(load, _ -> new Rates()).add(rates.released(), rates.current());
          }
        }
      }
    }
    return all;
  }

  private Rates alternate(Deployment old, Deployment current, Probe.Load load, double length)
      throws IOException {
    Rates rates = new Rates();
    for (int i = 0; i < runs; i++) {
      if (i % 2 == 0) {
        rates.add(old.measure(load, length), current.measure(load, length));
      } else {
        double first = current.measure(load, length);
        rates.add(old.measure(load, length), first);
      }
    }
    return rates;
  }
}
