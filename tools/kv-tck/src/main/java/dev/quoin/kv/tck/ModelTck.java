package dev.quoin.kv.tck;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares an engine with a model of sorted maps under random operations. */
abstract class ModelTck extends StorageSuite {
  private static final int ROUNDS = 3;
  private static final int STEPS = 2500;

  ModelTck(EngineUnderTest subject) {
    super(subject);
  }

  @Test
  void randomOperationsOnAnOpenEngineMatchASortedMapModel() {
    compare(STEPS / 2, false);
  }

  @Test
  @Tag(DURABILITY)
  void randomOperationsMatchASortedMapModel() {
    compare(STEPS, true);
  }

  private void compare(int steps, boolean usesFiles) {
    long seed = Seeds.next("model");
    int rounds = Seeds.rounds(ROUNDS);
    for (int round = 0; round < rounds; round++) {
      try (ModelRun run =
          new ModelRun(
              subject,
              events,
              scratch.resolve("model-" + round),
              new SplittableRandom(seed + round))) {
        run.steps(steps, usesFiles);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(
            "the engine differs from the model; repeat with -Dquoin.tck.seed="
                + (seed + round)
                + " -Dquoin.tck.rounds=1: "
                + e,
            e);
      }
    }
  }
}
