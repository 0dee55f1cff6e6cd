package dev.quoin.kv.records;

import static dev.quoin.kv.records.Order.CUSTOMER;
import static dev.quoin.kv.records.Order.REFERENCE;
import static dev.quoin.kv.records.Order.TAG;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.simulation.scenario.Testbed;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.internal.search.SeedSearch;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks lookups against a {@link RowHistory} during endless rolling deployments and rollbacks.
 * Each version of the application has its own versions of three indexes, and processes are replaced
 * by killing them. The seed chooses the {@link Trouble}. Without failovers no call may fail, except
 * the reads of a snapshot in a seed with routine events.
 *
 * <p>A build must end while writers go on. {@link Registrations} checks unique values and row
 * classes, {@link Tickets} rows that a version cannot decode, and {@link SharedConstraint} a
 * constraint that outlasts the versions of its index.
 */
@Tag("simulation")
class TableSearchTest {
  private static final int ROWS = 300;
  private static final int HOT_ROWS = 12;
  private static final int DEPLOYMENTS = 10;

  private static final class Run {
    private final Testbed cluster;
    private final Trouble trouble;
    private final SplittableRandom random;
    private final RowHistory history = new RowHistory();
    private final List<Application> applications = new ArrayList<>();
    private final Registrations registrations;
    private final SharedConstraint constraint;
    private final Tickets tickets;
    private long ascendingKey = 2 * ROWS;
    private long numbers;
    private int droppedVersion;

    Run(Testbed cluster, Trouble trouble) {
      this.cluster = cluster;
      this.trouble = trouble;
      this.random = cluster.newRandom();
      this.registrations = new Registrations(random, this::excuse);
      this.constraint = new SharedConstraint(random, this::excuse);
      this.tickets = new Tickets(random, this::excuse);
    }

    /**
     * Every version declares the first version of the unique index, so there are never duplicates.
     */
    private static Table<Long, Order> table(Application application, int version) {
      return application.store.table(
          "orders",
          Long.class,
          Order.CODEC,
          REFERENCE,
          CUSTOMER.version(version),
          TAG.version(version),
          REFERENCE.version(version + 1));
    }

    private String letter() {
      return Character.toString('a' + random.nextInt(4));
    }

    private Order order() {
      return new Order(
          letter(),
          random.nextBoolean() ? "" : letter() + random.nextInt(10),
          letter() + letter(),
          ++numbers);
    }

    private long key() {
      return random.nextInt(random.nextInt(4) == 0 ? 2 * ROWS : HOT_ROWS);
    }

    private Application start(int version) {
      // Routine events last much longer than faults, and each check reads the whole history.
      int slowdown = trouble == Trouble.ROUTINE_EVENTS ? 6 : 1;
      Application application = new Application(cluster);
      Table<Long, Order> orders = table(application, version);
      // An object that only inserts learns of a new index from nothing but its own failed request.
      Table<Long, Order> inserts = table(application, version);
      application.repeat(60 * slowdown, () -> true, () -> write(application.kv, orders));
      application.repeat(60 * slowdown, () -> true, () -> write(application.kv, orders));
      application.repeat(
          400 * slowdown,
          () -> true,
          () -> record(writes -> insert(inserts, ROWS + random.nextLong(ROWS), writes)));
      application.repeat(120 * slowdown, () -> true, () -> lookUp(application.kv, orders, version));
      registrations.start(application, version, 80 * slowdown);
      constraint.start(application, version, 150 * slowdown);
      tickets.start(application, version, 100 * slowdown);
      return application;
    }

    private void write(Kv kv, Table<Long, Order> orders) {
      record(writes -> {
        if (random.nextInt(4) > 0) {
          change(orders, key(), writes);
          return;
        }
        kv.transact(tx -> {
          writes.forEach(RowHistory.Write::withdraw);
          writes.clear();
          long key = key();
          change(orders.in(tx), key, writes);
          change(orders.in(tx), key ^ 1, writes);
          return true;
        });
      });
    }

    private void record(Consumer<List<RowHistory.Write>> call) {
      List<RowHistory.Write> writes = new ArrayList<>();
      try {
        call.accept(writes);
        writes.forEach(RowHistory.Write::acknowledge);
      } catch (KvException e) {
        if (e.outcome() == Outcome.NOT_APPLIED) {
          writes.forEach(RowHistory.Write::withdraw);
        }
        if (!(e instanceof DuplicateException)) {
          excuse(e);
        }
      }
    }

    private void excuse(KvException e) {
      if (trouble != Trouble.FAILOVERS
          || !(e.code().isRetryable() || e.code() == ErrorCode.HISTORY_GONE)) {
        throw e;
      }
    }

    private void insert(TableWriter<Long, Order> orders, long key, List<RowHistory.Write> writes) {
      Order order = order();
      writes.add(history.begin(key, order));
      orders.insert(key, order);
    }

    private void change(TableWriter<Long, Order> orders, long key, List<RowHistory.Write> writes) {
      switch (random.nextInt(8)) {
        case 0 -> insert(orders, key, writes);
        case 5 -> orders.insertAll(pairOf(key, writes));
        case 6 -> orders.putAll(pairOf(key, writes));
        case 7 -> {
          writes.add(history.begin(key, null));
          orders.byKey().rangeClosed(key, key).deleteAll();
        }
        case 1 -> {
          writes.add(history.begin(key, null));
          orders.delete(key);
        }
        case 2 -> {
          Deque<RowHistory.Write> attempts = new ArrayDeque<>();
          Optional<Order> updated =
              orders.update(
                  key,
                  old -> {
                    attempts.add(history.begin(key, old.next()));
                    return old.next();
                  });
          updated.ifPresent(row -> writes.add(attempts.removeLast()));
          attempts.forEach(RowHistory.Write::withdraw);
        }
        default -> {
          Order order = order();
          writes.add(history.begin(key, order));
          orders.put(key, order);
        }
      }
    }

    private List<Row<Long, Order>> pairOf(long key, List<RowHistory.Write> writes) {
      List<Row<Long, Order>> rows = List.of(new Row<>(key, order()), new Row<>(key ^ 2, order()));
      rows.forEach(row -> writes.add(history.begin(row.key(), row.value())));
      return rows;
    }

    /** A count lies between the rows that matched throughout and those that may have matched. */
    private void checkCount(Table<Long, Order> orders, int version, String customer) {
      long began = history.tick();
      long count = orders.by(CUSTOMER.version(version)).equalTo(customer).count();
      Predicate<Order> matches = order -> order.customer().equals(customer);
      assertThat(count)
          .as("the count of %s", customer)
          .isBetween(
              (long) history.always(began, matches).size(), history.countEver(began, matches));
    }

    private void lookUp(Kv kv, Table<Long, Order> orders, int version) {
      int which = random.nextInt(3);
      var index =
          List.of(CUSTOMER.version(version), TAG.version(version), REFERENCE.version(version + 1))
              .get(which);
      var field =
          List.<Function<Order, String>>of(Order::customer, Order::tags, Order::reference)
              .get(which);
      String letter = letter();
      Function<TableReader<Long, Order>, List<Row<Long, Order>>> read =
          table -> {
            var selection = table.by(index).prefix(letter);
            return (random.nextBoolean() ? selection : selection.reversed()).stream().toList();
          };
      long began = history.tick();
      boolean inSnapshot = random.nextInt(5) == 0;
      try {
        List<Row<Long, Order>> found;
        if (inSnapshot) {
          found =
              kv.read(
                  Set.of(Application.KEYSPACE),
                  view -> {
                    var all =
                        orders.in(view).stream()
                            .filter(row -> field.apply(row.value()).contains(letter))
                            .toList();
                    assertThat(read.apply(orders.in(view)))
                        .as("a lookup in a snapshot")
                        .containsExactlyInAnyOrderElementsOf(all);
                    assertThat(orders.in(view).by(index).prefix(letter).count())
                        .as("a count in a snapshot")
                        .isEqualTo(all.size());
                    return all;
                  });
        } else {
          found = read.apply(orders);
        }
        history.check(began, found, field, value -> value.contains(letter));
        if (random.nextInt(3) == 0) {
          checkCount(orders, version, letter);
        }
      } catch (KvException e) {
        boolean isDropped = e.code() == ErrorCode.NOT_FOUND && version <= droppedVersion;
        boolean lostSnapshot =
            inSnapshot
                && trouble == Trouble.ROUTINE_EVENTS
                && (e.code() == ErrorCode.HISTORY_GONE || e.code() == ErrorCode.UNAVAILABLE);
        if (!isDropped && !lostSnapshot) {
          excuse(e);
        }
      }
    }

    private void drop(Table<Long, Order> orders, int version) {
      droppedVersion = version;
      orders.dropIndex("customer", version);
      orders.dropIndex("tag", version);
      orders.dropIndex("reference", version + 1);
    }

    /** Adds an index beside the running applications, and beside inserts with ascending keys. */
    private void checkProgress(int version) {
      Application inserter = new Application(cluster);
      Application builder = new Application(cluster);
      applications.addAll(List.of(inserter, builder));
      Table<Long, Order> old = table(inserter, version);
      AtomicBoolean isBuilding = new AtomicBoolean(true);
      long rows = old.stream().count();
      long keyBefore = ascendingKey;
      for (int i = 0; i < 3; i++) {
        inserter.repeat(2, isBuilding::get, () -> append(old));
      }
      // Concurrent appends leave gaps, in which even a build that follows them would end.
      AtomicLong steps = new AtomicLong();
      Kv overtaken =
          Intercepted.beforeEachCommit(
              builder.kv,
              request -> {
                if (isBuilding.get()) {
                  assertThat(steps.incrementAndGet())
                      .as("the steps of a build over %s rows", rows)
                      .isLessThan(20 + rows / 8);
                  append(old);
                }
              });
      Index<Order, Long> number = Index.of("number", Long.class, Order::number);
      var orders =
          RecordStore.of(overtaken, Application.KEYSPACE)
              .withPlatform(builder.process.platform())
              .table("orders", Long.class, Order.CODEC, number);
      cluster.runOnThread("build", () -> orders.awaitIndexes(Duration.ofMillis(1_000 + 10 * rows)));
      assertThat(orders.by(number).all().first(1)).isNotEmpty();
      assertThat(ascendingKey).as("the keys appended during the build").isGreaterThan(keyBefore);
      isBuilding.set(false);
      assertThat(orders.verify()).isEmpty();
      builder.close();
    }

    private void append(Table<Long, Order> orders) {
      long key = ascendingKey++;
      Order order = new Order(letter(), "", "", ++numbers);
      history.begin(key, null).acknowledge();
      record(writes -> {
        writes.add(history.begin(key, order));
        orders.insert(key, order);
      });
    }

    void search() {
      Application operator = new Application(cluster);
      applications.add(operator);
      Table<Long, Order> first = table(operator, 1);
      for (long key = 0; key < 2 * ROWS; key++) {
        Order order = key < ROWS ? new Order(letter(), "", letter(), 0) : null;
        history.begin(key, order).acknowledge();
        if (order != null) {
          first.insert(key, order);
        }
      }
      constraint.fill(operator);
      Stream.generate(() -> start(1)).limit(2).forEach(applications::add);
      Testbed.Faults faults = cluster.failovers();
      if (trouble == Trouble.FAILOVERS) {
        faults.begin();
      }
      int version = 1;
      for (int i = 0; i < DEPLOYMENTS; i++) {
        cluster.run(
            Duration.ofMillis(random.nextInt(1, List.of(30, 500, 3_000).get(random.nextInt(3)))));
        applications.set(1 + random.nextInt(2), start(version + random.nextInt(2))).close();
        if (trouble == Trouble.ROUTINE_EVENTS && i % 4 == 0) {
          cluster.meetRoutineEvent();
        }
        if (random.nextInt(4) == 0) {
          try {
            drop(first, version++);
          } catch (KvException e) {
            excuse(e);
          }
        }
      }
      if (trouble == Trouble.FAILOVERS) {
        faults.end();
        cluster.run(Duration.ofSeconds(10));
      }
      checkProgress(version);
      applications.subList(1, 3).forEach(Application::close);
      cluster.run(Duration.ofSeconds(10));
      for (int last : List.of(version, version + 1)) {
        Table<Long, Order> orders = table(operator, last);
        cluster.runOnThread("build", () -> orders.awaitIndexes(Duration.ofMinutes(1)));
        assertThat(orders.verify()).isEmpty();
        cluster.runOnThread("check", () -> constraint.check(operator, last));
        cluster.runOnThread("check", () -> tickets.check(operator, last));
        history.check(
            history.tick(),
            orders.by(CUSTOMER.version(last)).all().stream().toList(),
            Order::customer,
            any -> true);
      }
      assertThat(history.requiredRows()).isGreaterThan(ROWS);
      assertThat(registrations.checkedWrites()).isPositive();
    }
  }

  private static void run(long seed) {
    RouteRule rule = seed % 5 == 0 ? RouteRule.whole() : RouteRule.tag();
    try (Testbed cluster = Application.startCluster(seed, rule, Trouble.of(seed))) {
      Run run = new Run(cluster, Trouble.of(seed));
      try {
        run.search();
      } finally {
        run.applications.forEach(Application::close);
      }
    }
  }

  @Test
  void lookupsKeepTheirGuarantee() {
    run(1);
  }

  @SeedSearch(seeds = 10)
  void guaranteeHoldsInManySeeds(long seed) {
    run(seed);
  }
}
