package dev.quoin.kv.bench.workload;

import dev.quoin.kv.bench.contender.Contender;
import dev.quoin.kv.bench.run.ProcessUsage;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.spi.storage.Durability;
import java.util.function.LongUnaryOperator;

/**
 * A store in which every key was overwritten three times. Every contender gets the same writes, or
 * is skipped if they take too long, so that disk use, memory and recovery time are comparable. Each
 * method needs a new process.
 */
public final class AgedStore {
  private static final int VERSIONS = 4;

  /** Single keys in random order would take a B-tree most of the benchmark's time. */
  private static final int RUN_KEYS = 50;

  private AgedStore() {}

  /** Ages a store, reads it, reports its footprint, and leaves it open for the process to crash. */
  public static void age(Trial trial) throws Exception {
    trial.probe();
    trial.attempt(
        Row.AGED,
        () -> {
          ProcessUsage.Memory empty = ProcessUsage.memory();
          Contender store = trial.create(trial.plan.durability());
          trial.step("aging a store");
          for (int version = 1; version <= VERSIONS; version++) {
            trial.writeInBulk(store, shuffledRuns(trial, version), 0, version);
          }
          trial.verify(store, ordinal -> VERSIONS);
          trial.emit(Row.AGED, trial.sized(store, empty.addGrowthTo(Result.EMPTY)));
        });
  }

  /** Opens the store that {@link #age} left, and checks that no write was lost. */
  public static void recover(Trial trial) throws Exception {
    trial.probe();
    trial.attempt(
        Row.RECOVER,
        () -> {
          if (trial.plan.durability() == Durability.NONE) {
            throw new Trial.Skipped("writes with durability NONE need not survive a crash");
          }
          trial.step("recovering after a crash");
          trial.reopen(Row.RECOVER, ordinal -> VERSIONS);
        });
  }

  /** Returns an order of all ordinals in which runs of adjacent keys are shuffled. */
  private static LongUnaryOperator shuffledRuns(Trial trial, int version) {
    long runs = trial.data.entries() / RUN_KEYS;
    Permutation order = new Permutation(runs, Permutation.mix(trial.plan.seed() + version));
    return i -> i < runs * RUN_KEYS ? order.at(i / RUN_KEYS) * RUN_KEYS + i % RUN_KEYS : i;
  }
}
