package dev.quoin.kv.bench.regression;

import dev.quoin.kv.bench.run.Rates;
import dev.quoin.kv.bench.run.Turns;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;

/**
 * The schedule on which two builds take {@link Turns}. Both stay up throughout a fork.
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
      Build released, Deployment.Kind kind, Path directory, IntConsumer onFork)
      throws IOException, InterruptedException {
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
            all.computeIfAbsent(load, _ -> new Rates()).add(rates.baseline(), rates.measured());
          }
        }
      }
    }
    return all;
  }

  private Rates alternate(Deployment old, Deployment current, Probe.Load load, double length)
      throws IOException, InterruptedException {
    List<Double> before = new ArrayList<>();
    List<Double> after = new ArrayList<>();
    Turns.take(
        List.<Turns.Taker>of(
            turn -> before.add(old.measure(load, turn)),
            turn -> after.add(current.measure(load, turn))),
        runs,
        length);
    Rates rates = new Rates();
    for (int i = 0; i < runs; i++) {
      rates.add(before.get(i), after.get(i));
    }
    return rates;
  }
}
