package dev.quoin.kv.recipes;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.tck.internal.search.SeedSearch;
import dev.quoin.kv.tck.search.ApiSearch;
import dev.quoin.kv.tck.search.Capability;
import dev.quoin.kv.tck.search.Programs;
import dev.quoin.kv.tck.search.Run;
import dev.quoin.kv.tck.search.Step;
import dev.quoin.kv.tck.search.StoreSteps;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Mirrors follow the programs of the store's own search, through restarts, splits and lost history.
 */
@Tag("simulation")
class MirrorProgramsTest {
  /** A watch may report this expiry four seconds late. */
  private static final Duration LONG_LIFE = Duration.ofSeconds(140);

  private static final Step COMPARE = new Step("compare the mirrors", MirrorProgramsTest::compare);
  private static final Step LOSE_HISTORY =
      new Step("lose the mirrors' history", run -> stack(run).loseHistory());
  private static final Step RESTART =
      new Step("restart the mirrors", run -> stack(run).restartMirrors());

  @TempDir Path directory;

  @Test
  void mirrorsOfAnEmbeddedStoreEqualIt() {
    new ApiSearch(MirrorProgramsTest::program, _ -> new MirroredStore(directory)).run(1, 4);
  }

  @Test
  void mirrorsOfAClusterEqualIt() {
    new ApiSearch(MirrorProgramsTest::program, MirroredCluster::new).run(1, 2);
  }

  @SeedSearch(seeds = 20)
  void mirrorsEqualTheirStore(long seed) {
    new ApiSearch(MirrorProgramsTest::program, _ -> new MirroredStore(directory)).run(seed, 1);
    new ApiSearch(MirrorProgramsTest::program, MirroredCluster::new).run(seed, 1);
  }

  private static List<Step> program(long seed) {
    SplittableRandom random = new SplittableRandom(~seed);
    List<Step> program = new ArrayList<>();
    for (Step step :
        Programs.generate(seed, EnumSet.complementOf(EnumSet.of(Capability.LONG_KEYS)))) {
      // A restored store is another store, which a mirror meets as lost history.
      program.add(step.equals(StoreSteps.RESTORE) ? LOSE_HISTORY : step);
      if (random.nextBoolean()) {
        program.add(COMPARE);
      }
      switch (random.nextInt(60)) {
        case 0 -> program.add(LOSE_HISTORY);
        case 1 -> program.add(RESTART);
        default -> {}
      }
    }
    program.add(random.nextInt(program.size()), outliveTokens(random.nextBoolean()));
    program.add(COMPARE);
    return program;
  }

  private static MirroredStack stack(Run run) {
    return (MirroredStack) run.stack;
  }

  private static void compare(Run run) {
    MirroredStack stack = stack(run);
    run.await(
        () -> "the mirrors (" + stack.difference().orElse("") + ")",
        () -> stack.difference().isEmpty());
  }

  /** The programs' own entries expire so soon that the watch reports them on time. */
  private static Step outliveTokens(boolean areListed) {
    return new Step(
        "let long-lived entries expire, which the mirror has " + (areListed ? "listed" : "watched"),
        run -> {
          Keyspace tokens = run.kv().keyspace(MirroredStack.TOKENS);
          List<Bytes> keys = List.of(utf8("a"), utf8("b"), utf8("c"), utf8("d"));
          tokens.put(utf8("lasting"), utf8("0"));
          compare(run);
          for (int i = 0; i < keys.size(); i++) {
            tokens.put(keys.get(i), utf8("0"), Expiry.after(LONG_LIFE.plusSeconds(i)));
          }
          if (areListed) {
            stack(run).restartMirrors();
          }
          compare(run);
          for (Bytes key : keys) {
            long end = tokens.expiry(key).map(Instant::toEpochMilli).orElse(0L);
            // The nodes' clocks differ, and a response takes time.
            long margin = run.stack.clockToleranceMillis() / 2;
            run.stack.advance(Duration.ofMillis(Math.max(0, end + margin - run.stack.nowMillis())));
            if (margin == 0) {
              compare(run);
            }
            assertThat(stack(run).mirrors.get(MirroredStack.TOKENS).shows(key))
                .as("shows %s", key)
                .isFalse();
          }
        });
  }
}
