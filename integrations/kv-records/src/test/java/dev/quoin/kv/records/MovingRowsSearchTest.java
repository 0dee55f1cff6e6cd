package dev.quoin.kv.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ResultPage;
import dev.quoin.kv.simulation.scenario.Testbed;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.internal.search.SeedSearch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares {@code first}, {@code page} and {@code deleteAll} with a model, while other processes
 * move rows in both directions of an index, and into and out of the selection. The model holds each
 * value that a row had, and the time in which a reader may have seen it.
 */
@Tag("simulation")
class MovingRowsSearchTest {
  private static final int WRITERS = 6;
  private static final int RANKS = 1_000;

  record Rank(String customer, long number) {}

  private static final Index<Order, Rank> SINGLE =
      Index.of("single", Rank.class, order -> new Rank(order.customer(), order.number()));

  /** Every row has a second entry, at the mirrored rank. */
  private static final Index<Order, Rank> DOUBLE =
      Index.multi(
          "double",
          Rank.class,
          order ->
              List.of(
                  new Rank(order.customer(), order.number()),
                  new Rank(order.customer(), RANKS - order.number())));

  /** A value, which a reader may see until the next write has returned. */
  private static final class State {
    final Row<Long, Order> row;
    long until = Long.MAX_VALUE;

    State(long key, Order value) {
      this.row = new Row<>(key, value);
    }
  }

  private static final class Run {
    private final Testbed cluster;
    private final SplittableRandom random;
    private final Table<Long, Order> table;
    private final Table<Long, Order> edited;
    private final Application editor;
    private final List<List<State>> states = new ArrayList<>();
    private long time;
    private boolean isEditing;
    private int editors;
    private int disturbedCalls;

    Run(Testbed cluster) {
      this.cluster = cluster;
      this.random = cluster.newRandom();
      this.editor = new Application(cluster);
      this.table = table(new Application(cluster));
      this.edited = table(editor);
    }

    private static Table<Long, Order> table(Application application) {
      return application.store.table("orders", Long.class, Order.CODEC, SINGLE, DOUBLE);
    }

    private Order order() {
      return new Order(random.nextInt(12) == 0 ? "bob" : "ann", "", "", random.nextInt(RANKS));
    }

    private static boolean matches(Row<Long, Order> row) {
      return row.value().customer().equals("ann");
    }

    /** Each row has one writer, so the order of its values is known. */
    private void edit(int writer) {
      while (isEditing) {
        int key = writer + WRITERS * random.nextInt(states.size() / WRITERS);
        List<State> own = states.get(key);
        State previous = own.getLast();
        State next = new State(key, order());
        own.add(next);
        if (edited.update((long) key, old -> next.row.value()).isPresent()) {
          previous.until = ++time;
        } else {
          own.remove(next);
        }
        cluster.run(Duration.ofMillis(random.nextInt(3)));
      }
      editors--;
    }

    void round(int rows, int lookups) {
      states.clear();
      LongStream.range(0, rows)
          .forEach(key -> states.add(new ArrayList<>(List.of(new State(key, order())))));
      table.putAll(states.stream().map(own -> own.get(0).row).toList());
      isEditing = true;
      for (editors = 0; editors < WRITERS; editors++) {
        int writer = editors;
        editor.process.executeBlocking(() -> edit(writer));
      }
      for (int i = 0; i < lookups; i++) {
        lookUp();
      }
      deleteAll();
    }

    private Selection<Long, Order> select(boolean isDouble, boolean isReverse) {
      Selection<Long, Order> selection = table.by(isDouble ? DOUBLE : SINGLE).prefix("ann");
      return isReverse ? selection.reversed() : selection;
    }

    private static Comparator<Row<Long, Order>> order(boolean isDouble, boolean isReverse) {
      Comparator<Row<Long, Order>> ascending =
          Comparator.<Row<Long, Order>>comparingLong(
                  row -> {
                    long rank = row.value().number();
                    long other = isDouble ? RANKS - rank : rank;
                    return isReverse ? Math.max(rank, other) : Math.min(rank, other);
                  })
              .thenComparing(Row::key);
      return isReverse ? ascending.reversed() : ascending;
    }

    private void lookUp() {
      boolean isDouble = random.nextInt(3) == 0;
      boolean isReverse = random.nextBoolean();
      Selection<Long, Order> selection = select(isDouble, isReverse);
      Comparator<Row<Long, Order>> order = order(isDouble, isReverse);
      int size = random.nextInt(1, states.size() + 5);
      long start = ++time;
      if (random.nextBoolean()) {
        List<Row<Long, Order>> rows = selection.first(size);
        check(start, rows, order, null, rows.size() < size);
        return;
      }
      Row<Long, Order> last = null;
      String token = null;
      do {
        ResultPage<Row<Long, Order>> page = selection.page(size, token);
        token = page.nextToken().orElse(null);
        check(start, page.entries(), order, last, token == null);
        last = token == null ? null : page.entries().get(size - 1);
        start = ++time;
      } while (token != null);
    }

    private List<Row<Long, Order>> valuesSince(long start, long key) {
      return states.get((int) key).stream()
          .filter(state -> state.until > start)
          .map(state -> state.row)
          .toList();
    }

    private void check(
        long start,
        List<Row<Long, Order>> rows,
        Comparator<Row<Long, Order>> order,
        @Nullable Row<Long, Order> previous,
        boolean isEnd) {
      Predicate<Row<Long, Order>> belongs =
          row ->
              matches(row)
                  && (previous == null || order.compare(row, previous) > 0)
                  && (isEnd || order.compare(row, rows.getLast()) <= 0);
      assertThat(rows).isSortedAccordingTo(order).allMatch(belongs);
      rows.forEach(row -> assertThat(valuesSince(start, row.key())).contains(row));
      assertThat(rows.stream().map(Row::key))
          .doesNotHaveDuplicates()
          .containsAll(keysThatAlways(start, belongs));
      if (rows.stream().anyMatch(row -> valuesSince(start, row.key()).size() > 1)) {
        disturbedCalls++;
      }
    }

    private List<Long> keysThatAlways(long start, Predicate<Row<Long, Order>> condition) {
      return LongStream.range(0, states.size())
          .filter(key -> valuesSince(start, key).stream().allMatch(condition))
          .boxed()
          .toList();
    }

    private void deleteAll() {
      long start = ++time;
      long deleted = select(random.nextInt(3) == 0, random.nextBoolean()).deleteAll();
      isEditing = false;
      while (editors > 0) {
        cluster.run(Duration.ofMillis(10));
      }

      List<Long> left = table.stream().map(Row::key).toList();
      assertThat(deleted).isPositive().isEqualTo(states.size() - left.size());
      assertThat(left).doesNotContainAnyElementsOf(keysThatAlways(start, Run::matches));
      for (long key = 0; key < states.size(); key++) {
        List<State> own = states.get((int) key);
        assertThat(left.contains(key) || matches(own.getLast().row))
            .as("row %s is left, or matched when it was deleted", key)
            .isTrue();
      }
    }
  }

  private static void run(long seed) {
    try (Testbed cluster = Application.startCluster(seed, RouteRule.single())) {
      Run run = new Run(cluster);
      run.round(2 * WRITERS, 60);
      run.round(7 * WRITERS, 60);
      for (int i = 0; i < 3; i++) {
        run.round(60 * WRITERS, 3);
      }
      assertThat(run.disturbedCalls).isGreaterThan(30);
      assertThat(run.table.verify()).isEmpty();
    }
  }

  @Test
  void lookupsAndDeletionsMissNoRowThatMoves() {
    run(1);
  }

  @SeedSearch(seeds = 10)
  void noRowIsMissedInManySeeds(long seed) {
    run(seed);
  }
}
