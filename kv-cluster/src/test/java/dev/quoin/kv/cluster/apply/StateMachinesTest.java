package dev.quoin.kv.cluster.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.catalog.CatalogCommand;
import dev.quoin.kv.cluster.catalog.CatalogResult;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.EntryCodec;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.internal.search.SeedSearch;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Applies random logs to replicas of each state machine, without Raft: entry by entry, in random
 * batches, and with restarts and snapshots. No replica may fail, or differ in a result or a row.
 *
 * <p>{@code -Dquoin.tck.scale} lengthens the search. A failure names the seed that repeats it
 * first.
 */
@Tag("extended")
class StateMachinesTest {
  private static final int MAX_EXTRA_SEEDS = 5_000;
  private static final int SMALL_LOGS_PER_SEED = 10;

  /** A log, and the result of each entry. */
  private record Run(List<Bytes> log, List<Object> results) {}

  /** The commands that were generated and not refused. */
  private final Set<Object> executed = new HashSet<>();

  @Test
  void raftShardsAgreeOnEveryCommand() {
    search(700, this::compareRaftShards);

    assertThat(executed)
        .as("add a new command to ShardCommands")
        .contains((Object[]) Operation.Type.values())
        .containsAll(commandsIn(Command.class));
  }

  @Test
  void eventualShardsAgree() {
    search(300, StateMachinesTest::compareEventualShards);
  }

  @Test
  void catalogsAgreeOnEveryCommand() {
    search(500, this::compareCatalogs);
    // The last steps of a split or move take effect in few seeds, so look further for those missed.
    for (int seed = 0;
        seed < MAX_EXTRA_SEEDS && !executed.containsAll(commandsIn(CatalogCommand.class));
        seed++) {
      compareCatalogs(new Choices(seed, false));
    }

    assertThat(executed)
        .as("add a new command to CatalogLog")
        .containsAll(commandsIn(CatalogCommand.class));
  }

  @SeedSearch(seeds = 40)
  void replicasAgreeInManySeeds(long seed) {
    // Most of the time goes into the largest entries, especially those of an eventual shard.
    for (int i = 0; i < SMALL_LOGS_PER_SEED; i++) {
      long own = seed * SMALL_LOGS_PER_SEED + i;
      compareRaftShards(new Choices(own, false));
      compareEventualShards(new Choices(own, false));
      compareCatalogs(new Choices(own, false));
    }
    compareRaftShards(new Choices(seed, true));
    if (seed % 10 == 0) {
      compareEventualShards(new Choices(seed, true));
    }
  }

  private static List<Class<?>> commandsIn(Class<?> type) {
    // A trace is not written to the log.
    return Stream.of(type.getDeclaredClasses())
        .filter(
            each -> each.isRecord() && type.isAssignableFrom(each) && each != Command.Traced.class)
        .toList();
  }

  private static void search(int seeds, Consumer<Choices> comparison) {
    long first = Seeds.next("state machines");
    for (int i = 0; i < Seeds.rounds(seeds); i++) {
      try {
        comparison.accept(new Choices(first + i, false));
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError(
            "round %s failed; repeat it with -Dquoin.tck.seed=%s".formatted(i, first + i), e);
      }
    }
  }

  private void compareRaftShards(Choices choices) {
    boolean isChild = !choices.isLarge && choices.oneIn(4);
    Run run =
        compare(
            choices,
            () -> new RaftShard(isChild, () -> false),
            shard -> new ShardLog(choices, shard),
            () -> new RaftShard(isChild, () -> choices.oneIn(3)));
    for (int i = 0; i < run.log().size(); i++) {
      Iterator<?> results = ((List<?>) run.results().get(i)).iterator();
      for (Submission each : EntryCodec.decode(i + 1, run.log().get(i)).submissions()) {
        if (!(results.next() instanceof Result.Refused)) {
          executed.add(
              each.command() instanceof Operation operation
                  ? operation.type()
                  : each.command().getClass());
        }
      }
    }
  }

  private static void compareEventualShards(Choices choices) {
    compare(
        choices,
        EventualShard::new,
        shard -> () -> EventualShard.randomEntry(choices),
        EventualShard::new);
  }

  private void compareCatalogs(Choices choices) {
    Run run =
        compare(
            choices,
            CatalogMachine::new,
            catalog -> new CatalogLog(choices, catalog),
            CatalogMachine::new);
    for (int i = 0; i < run.log().size(); i++) {
      if (run.results().get(i) instanceof CatalogResult.Accepted) {
        executed.add(CatalogCommand.decode(run.log().get(i)).getClass());
      }
    }
  }

  /**
   * Generates a log while a leader applies it entry by entry, and compares two followers with it.
   */
  private static <M extends Machine> Run compare(
      Choices choices,
      Supplier<M> leaders,
      Function<M, Supplier<Bytes>> generator,
      Supplier<M> followers) {
    Run run = new Run(new ArrayList<>(), new ArrayList<>());
    Map<?, ?> expected = lead(choices.isLarge ? 4 : 60, leaders.get(), generator, run);
    follow(choices, followers.get(), false, run, expected);
    follow(choices, followers.get(), true, run, expected);
    return run;
  }

  private static <M extends Machine> Map<?, ?> lead(
      int entries, M leader, Function<M, Supplier<Bytes>> generator, Run run) {
    try (leader) {
      Supplier<Bytes> log = generator.apply(leader);
      while (run.log().size() < entries) {
        Bytes entry = log.get();
        run.log().add(entry);
        run.results().addAll(leader.apply(List.of(entry)));
      }
      return leader.finish();
    }
  }

  private static void follow(
      Choices choices, Machine follower, boolean restarts, Run run, Map<?, ?> expected) {
    try (follower) {
      int maxBatch = choices.oneOf(2, 6, 30);
      int applied = 0;
      while (applied < run.log().size()) {
        int end = Math.min(run.log().size(), applied + 1 + choices.below(maxBatch));
        for (Object result : follower.apply(run.log().subList(applied, end))) {
          Object wanted = run.results().get(applied++);
          if (!result.equals(wanted)) {
            throw new AssertionError(
                "entry %s gave %s, but %s on the leader".formatted(applied, result, wanted));
          }
        }
        if (restarts && choices.oneIn(2)) {
          applied = follower.restart(!choices.isLarge && choices.oneIn(3));
        }
      }
      Map<?, ?> found = follower.finish();
      assertThat(
              Stream.concat(expected.keySet().stream(), found.keySet().stream())
                  .filter(key -> !Objects.equals(expected.get(key), found.get(key)))
                  .distinct()
                  .limit(10))
          .as("what differs from the leader")
          .isEmpty();
    }
  }
}
