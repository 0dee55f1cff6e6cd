package dev.quoin.kv.testkit.large;

import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.internal.search.SeedSearch;
import dev.quoin.kv.testkit.large.World.Subject;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs the {@link Search} on an embedded store, a standalone node and a cluster of three. In a
 * campaign, each runs for {@code -Dquoin.search.seconds}.
 *
 * <p>Every store has a heap of 96 to 128 MiB, and about three times that much data. The seed
 * chooses the engine, the transport, 1 to 96 shards, and the sizes of entries and requests.
 *
 * <p>The test fails if a JVM runs out of memory, a result differs from the model, or a call fails
 * in an undocumented way. After each round, the live heap must return to the memory budget within
 * 15 seconds. A cluster node may keep 16 MiB more, for its own parts. A failure prints its seed,
 * the last calls, and the failed allocation or a class histogram.
 */
class LargeWorldTest {
  /** How long a world may run beyond its deadline before it counts as hung. */
  private static final Duration OVERTIME = Duration.ofMinutes(5);

  @TempDir Path directory;

  @Tag("integration")
  @ParameterizedTest
  @EnumSource
  void everyKindOfCallStaysWithinTheHeap(Subject subject) throws Exception {
    World world = World.of(subject, Seeds.next("the large world"));
    run(world, directory, Plan.brief());
  }

  @SeedSearch(seeds = 1)
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void campaignOnAnEmbeddedStore(long seed, Instant deadline) throws Exception {
    campaign(Subject.EMBEDDED, seed, deadline);
  }

  @SeedSearch(seeds = 1)
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void campaignOnAStandaloneNode(long seed, Instant deadline) throws Exception {
    campaign(Subject.STANDALONE, seed, deadline);
  }

  @SeedSearch(seeds = 1)
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void campaignOnACluster(long seed, Instant deadline) throws Exception {
    campaign(Subject.CLUSTER, seed, deadline);
  }

  private void campaign(Subject subject, long seed, Instant deadline) throws Exception {
    World world = World.of(subject, seed);
    run(world, directory, Plan.thorough(world, deadline));
  }

  static void run(World world, Path home, Plan plan) throws InterruptedException {
    CompletableFuture<String> result = new CompletableFuture<>();
    if (world.isEmbedded()) {
      try (Child child =
          new Child(
              world, home, "embedded", EmbeddedMain.class, world.seed(), home, plan.toArgument())) {
        Supplier<String> search =
            () -> {
              String summary = child.ask("search");
              child.checkLog();
              return summary;
            };
        await(world, home, plan, result.completeAsync(search, Search::start), () -> List.of(child));
      }
      return;
    }
    try (Journal journal = new Journal(home);
        Nodes nodes = new Nodes(world, home, result)) {
      Supplier<String> search =
          () -> {
            List<Table> tables = world.newTables();
            nodes.start(tables);
            return new Search(world, plan, tables, nodes, journal).run();
          };
      await(world, home, plan, result.completeAsync(search, Search::start), nodes::children);
    }
  }

  private static void await(
      World world,
      Path home,
      Plan plan,
      CompletableFuture<String> result,
      Supplier<List<Child>> children)
      throws InterruptedException {
    try {
      long seconds = Duration.between(Instant.now(), plan.deadline().plus(OVERTIME)).toSeconds();
      System.out.println(world + ": " + result.get(seconds, TimeUnit.SECONDS));
    } catch (ExecutionException | TimeoutException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      StringBuilder report = new StringBuilder();
      report.append(
          "%s%nRepeat with -Dquoin.tck.seed=%s%n%s%n".formatted(cause, world.seed(), world));
      report.append(Journal.report(home));
      children.get().forEach(child -> report.append(child.report()));
      throw new AssertionError(report.toString(), cause);
    }
  }
}
