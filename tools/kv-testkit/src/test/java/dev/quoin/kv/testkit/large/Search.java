package dev.quoin.kv.testkit.large;

import static dev.quoin.kv.testkit.large.World.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.testkit.large.Deployment.Heap;
import dev.quoin.kv.testkit.large.Recipe.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * Fills a store, and then runs {@link Bursts} and rounds of random calls, which must agree with a
 * model and leave the heap within its budget.
 *
 * <p>A <em>pass</em> has one round for each kind of call, and ends with a restart. Two passes make
 * every kind of call from both long-lived and short-lived clients. Rounds are short, so a leak
 * would not reach the budget in one. The search therefore repeats a round, with more calls each
 * time, for as long as it makes the live heap grow.
 *
 * <p>The seed determines the world and the recipe of each round. Repetitions depend on
 * measurements, so the calls of a replay can differ.
 */
final class Search {

  private static final int FILLING_THREADS = 3;

  private static final long GROWTH_BYTES = MIB;

  /** The longest pause after which the heap must be within the budget. */
  private static final Duration PAUSE = Duration.ofSeconds(15);

  private final World world;
  private final Plan plan;
  private final List<Table> tables;
  private final Deployment deployment;
  private final Journal journal;
  private final Map<Bytes, Long> counters = new ConcurrentHashMap<>();
  private List<Heap> heaps = List.of();
  private long peakBytes;
  private int rounds;
  private long calls;

  Search(World world, Plan plan, List<Table> tables, Deployment deployment, Journal journal) {
    this.world = world;
    this.plan = plan;
    this.tables = tables;
    this.deployment = deployment;
    this.journal = journal;
  }

  /** Runs the passes, or the rounds that start before the deadline, and returns a summary. */
  String run() {
    SplittableRandom random = new SplittableRandom(world.seed()).split();
    List<Kind> kinds = new ArrayList<>(List.of(Kind.values()));
    Collections.shuffle(kinds, new Random(random.nextLong()));
    fill(random.split());
    runBursts();
    for (int pass = 0; pass < plan.passes() && !isOver(); pass++) {

      for (int i = 0; i < kinds.size() && !isOver(); i++) {
        Recipe recipe = Recipe.of(kinds.get(i), (i + pass) % 2 == 0 && !world.isEmbedded(), random);
        SplittableRandom forRound = random.split();
        repeatWhileHeapGrows(recipe, forRound);
        if (i == kinds.size() - 1) {
          restart(recipe, forRound);
        }
        fill(forRound);
      }
    }
    journal.round("read everything");
    newCaller(Recipe.FILLING, random, 0, 1).checkEverything();
    measure();
    return "%s rounds, %s calls, at most %s MiB live, at the end %s"
        .formatted(rounds, calls, peakBytes / MIB, heaps);
  }

  private void runBursts() {
    Bursts bursts = new Bursts(world, deployment.kv(), journal);
    bursts.read(Collections.max(tables, Comparator.comparingLong(Table::valueBytes)));
    bursts.write();
    measure();
  }

  private boolean isOver() {
    return rounds > 0 && Instant.now().isAfter(plan.deadline());
  }

  /** Writes values until the data is several times the heap, or is so again. */
  private void fill(SplittableRandom random) {
    // The largest values come last, so that the measurement sees what they leave behind.
    List<Table> depleted =
        tables.stream()
            .filter(Table::isDepleted)
            .sorted(Comparator.comparingInt(table -> table.maxValueBytes))
            .toList();
    if (!depleted.isEmpty()) {
      journal.round("fill");
      inParallel(Recipe.FILLING, random, FILLING_THREADS, caller -> caller.fill(depleted));
      measure();
    }
    assertThat(tables.stream().mapToLong(Table::valueBytes).sum())
        .as("bytes of data")
        .isGreaterThan(2 * world.heapBytes());
  }

  private void repeatWhileHeapGrows(Recipe recipe, SplittableRandom random) {
    for (int i = 0; i <= plan.repetitions(); i++) {
      long before = totalLiveBytes();
      int factor = 1 << Math.min(i, 2);
      round(recipe, random, factor * plan.roundWork());
      measure();
      if (totalLiveBytes() - before < factor * GROWTH_BYTES * heaps.size()) {
        return;
      }
    }
  }

  private long totalLiveBytes() {
    return heaps.stream().mapToLong(Heap::liveBytes).sum();
  }

  private void restart(Recipe recipe, SplittableRandom random) {
    journal.round("restart");
    deployment.restart(random, () -> round(recipe, random, plan.roundWork()));
    measure();
  }

  private void round(Recipe recipe, SplittableRandom random, long work) {
    journal.round(recipe.toString());
    int threads = !recipe.isBurst() ? 1 : world.isEmbedded() ? 4 : 8;
    inParallel(recipe, random, threads, caller -> caller.run(work / threads));
    rounds++;
  }

  private void inParallel(
      Recipe recipe, SplittableRandom random, int threads, Function<Caller, Integer> task) {
    List<CompletableFuture<Integer>> results = new ArrayList<>();
    for (int thread = 0; thread < threads; thread++) {
      Caller caller = newCaller(recipe, random, thread, threads);
      results.add(CompletableFuture.supplyAsync(() -> task.apply(caller), Search::start));
    }
    results.forEach(result -> calls += result.join());
  }

  private Caller newCaller(Recipe recipe, SplittableRandom random, int thread, int threads) {
    Choices choices = new Choices(world, tables, recipe, random.split(), thread, threads);
    return new Caller(choices, counters, deployment, journal);
  }

  private void measure() {
    try {
      await(
          PAUSE,
          () -> {
            heaps = deployment.heaps();
            assertThat(heaps)
                .as("live heap after a pause")
                .isNotEmpty()
                .allMatch(Heap::isWithinBudget, "is within the budget");
          });
    } catch (AssertionError e) {
      deployment.printHistograms();
      throw e;
    }
    heaps.forEach(heap -> peakBytes = Math.max(peakBytes, heap.liveBytes()));
    journal.round("  live heap: " + heaps);
  }

  /** Runs a task on a new daemon thread. */
  static void start(Runnable task) {
    Thread thread = new Thread(task, "large-world");
    thread.setDaemon(true);
    thread.start();
  }

  /** Repeats an assertion until it holds, and throws its last failure after the timeout. */
  static void await(Duration timeout, Runnable assertion) {
    long began = System.nanoTime();
    while (true) {
      try {
        assertion.run();
        return;
      } catch (AssertionError e) {
        long waited = System.nanoTime() - began;
        if (waited > timeout.toNanos()) {
          throw e;
        }
        LockSupport.parkNanos(Duration.ofMillis(10).toNanos() + waited / 8);
      }
    }
  }
}
