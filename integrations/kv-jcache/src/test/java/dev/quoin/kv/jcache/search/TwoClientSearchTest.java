package dev.quoin.kv.jcache.search;

import dev.quoin.kv.jcache.search.TwoClientStack.Client;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.internal.search.SeedSearch;
import dev.quoin.kv.tck.search.ApiSearch;
import dev.quoin.kv.tck.search.Capability;
import dev.quoin.kv.tck.search.Inputs;
import dev.quoin.kv.tck.search.Programs;
import dev.quoin.kv.tck.search.Step;
import dev.quoin.kv.tck.search.StoreSteps;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the programs of the API search with two clients, and adds calls of near caches and JCache.
 * No read may be older than what its client has seen, and listeners must get each key's events in
 * order.
 */
@Tag("extended")
class TwoClientSearchTest {
  private static final Set<Capability> CAPABILITIES =
      EnumSet.complementOf(EnumSet.of(Capability.CONTROL, Capability.LONG_KEYS));

  private static final int FEW = 2;

  @TempDir Path directory;

  private static List<Step> program(long seed) {
    // The same seed gives the same keys as in the other steps.
    Inputs inputs = new Inputs(seed, CAPABILITIES);
    List<Step> program = new ArrayList<>();
    for (Step step : Programs.generate(seed, CAPABILITIES)) {
      program.addAll(
          switch (inputs.below(12)) {
            case 0, 1, 2, 3 -> NearSteps.next(inputs);
            case 4, 5, 6 -> JCacheSteps.next(inputs);
            case 7 -> List.of(StoreSteps.advance(inputs));
            default -> List.<Step>of();
          });
      program.add(NearSteps.by(inputs.pick(List.of(Client.values())), step));
    }
    program.add(JCacheSteps.VERIFY);
    return program;
  }

  private void search(long firstSeed, int programs) {
    new ApiSearch(TwoClientSearchTest::program, seed -> new TwoClientStack(seed, directory))
        .run(firstSeed, programs);
  }

  @Test
  void fewProgramsMatchTheModel() {
    search(Seeds.next("programs of two clients"), FEW);
  }

  @SeedSearch(seeds = 60)
  void manyProgramsMatchTheModel(long seed) {
    search(seed, 1);
  }
}
