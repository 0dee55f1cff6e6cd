package dev.quoin.kv.bench.workload;

import dev.quoin.kv.bench.contender.Contender;
import dev.quoin.kv.bench.run.Phase;
import java.util.SplittableRandom;

/** What the threads of a {@link Mix} share: which keys a store has, and which are popular. */
final class MixedStore {
  final Mix mix;
  final Dataset data;
  final RacingLedger ledger;
  final Inserts inserts;
  final Zipfian zipfian;

  /** The ordinals from the most to the least popular. */
  final Permutation popularity;

  final Permutation loadOrder;
  private final Trial trial;

  MixedStore(Trial trial, Mix mix) {
    this.trial = trial;
    this.mix = mix;
    this.data = trial.data;
    this.ledger = new RacingLedger(data.entries());
    this.inserts = new Inserts(data, mix.threads());
    this.zipfian = new Zipfian(data.entries());
    this.popularity = trial.shuffled(2);
    this.loadOrder = trial.shuffled(1);
  }

  /** Returns the source of one thread's calls, which are the same for every contender. */
  SplittableRandom random(int thread) {
    return new SplittableRandom(Permutation.mix(trial.plan.seed()) + thread);
  }

  /** Reads every key back. This also fills the store's caches. */
  void verify(Contender store) throws Exception {
    new Phase(1, trial.chunk(), Phase.FOREVER)
        .run(
            data.entries(),
            _ -> new Calls.Gets(store, data, ledger::oldest, ledger::newest, ordinal -> ordinal));
    Inserts.Progress inserted = inserts.progress();
    for (long number = 0; number < inserted.end(); number++) {
      long n = number;
      if (inserted.has(n)
          && !store.get(
              store.key(inserts.key(n)),
              (array, offset, length) -> inserts.check(n, array, offset, length))) {
        inserts.check(n, new byte[0], 0, -1);
      }
    }
  }
}
