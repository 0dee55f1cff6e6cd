package dev.quoin.kv.records;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.records.Order.CUSTOMER;
import static dev.quoin.kv.records.Order.REFERENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.simulation.scenario.Testbed;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.RouteRule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the requests, log entries and written keys of each call with {@code budgets.txt}. */
@Tag("extended")
class RecordCostTest {
  private final List<String> measured = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void callsMatchTheirBudgets(boolean hasTablePerCall) throws IOException {
    try (Testbed cluster = Application.startCluster(1, RouteRule.single());
        Application app = new Application(cluster)) {
      Table<Long, Order> kept = open(app);
      Supplier<Table<Long, Order>> orders = () -> hasTablePerCall ? open(app) : kept;
      WorkQueue<String> mails = app.store.queue("mails", Codec.utf8());
      orders.get().insert(0L, Order.of("ann", "a"));
      orders.get().insert(1L, Order.of("ann", "b"));

      measure(app, "insert", () -> orders.get().insert(2L, Order.of("ann", "c")));
      measure(app, "put", () -> orders.get().put(2L, Order.of("bob", "d")));
      measure(app, "update", () -> orders.get().update(2L, old -> Order.of("cy", "e")));
      measure(app, "update of other fields", () -> orders.get().update(2L, Order::next));
      measure(app, "delete", () -> orders.get().delete(2L));
      measure(app, "get", () -> orders.get().get(1L));
      measure(app, "page by key", () -> orders.get().byKey().all().page(1, null));
      measure(app, "page by index", () -> orders.get().by(CUSTOMER).page("ann", 1, null));
      List<Row<Long, Order>> rows =
          LongStream.range(100, 300)
              .mapToObj(key -> new Row<>(key, Order.of("dee", "r" + key)))
              .toList();
      measure(app, "insertAll of 200", () -> orders.get().insertAll(rows));
      measure(app, "putAll of the same 200", () -> orders.get().putAll(rows));
      measure(app, "count", () -> orders.get().count());
      measure(app, "count by index", () -> orders.get().by(CUSTOMER).equalTo("dee").count());
      measure(
          app, "deleteAll of 10 by key", () -> orders.get().byKey().range(100L, 110L).deleteAll());
      measure(app, "next of a sequence", () -> app.store.sequence("orders").next());
      measure(app, "add", () -> mails.add("x"));
      measure(app, "addIfAbsent", () -> mails.addIfAbsent("id", "x"));
      measure(app, "status", mails::status);
      measure(
          app,
          "insert and add in a transaction",
          () ->
              app.kv.transact(tx -> {
                orders.get().in(tx).insert(3L, Order.of("ann", "f"));
                return mails.in(tx).add("x");
              }));
    }
    assertThat(String.join("\n", measured))
        .isEqualTo(
            Files.readAllLines(Path.of("budgets.txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .collect(Collectors.joining("\n")));
  }

  private static Table<Long, Order> open(Application app) {
    return RecordStore.of(app.kv, Application.KEYSPACE)
        .withPlatform(app.process.platform())
        .table("orders", Long.class, Order.CODEC, CUSTOMER, REFERENCE);
  }

  private void measure(Application app, String name, Runnable call) {
    long firstIndex = logIndex(app);
    app.requests.clear();
    call.run();
    List<Request> sent = List.copyOf(app.requests);

    int keys =
        sent.stream()
            .mapToInt(
                request -> request instanceof Request.Transact write ? write.then().size() : 0)
            .sum();
    measured.add(
        "%-32s %8s %8s %8s".formatted(name, sent.size(), logIndex(app) - firstIndex - 1, keys));
  }

  private static long logIndex(Application app) {
    return app.kv.keyspace(Application.KEYSPACE).put(utf8("marker"), Bytes.EMPTY).index();
  }

  @Test
  void transactionThatReadsARowNeedsOneMoreRequestToWriteIt() {
    try (Testbed cluster = Application.startCluster(1, RouteRule.single());
        Application app = new Application(cluster)) {
      Table<Long, Order> orders = app.store.table("orders", Long.class, Order.CODEC, CUSTOMER);
      orders.insert(0L, Order.of("ann", "a"));
      Runnable get =
          () -> app.kv.inTransaction(tx -> assertThat(orders.in(tx).get(0L)).isPresent());
      Runnable getAndPut =
          () ->
              app.kv.inTransaction(
                  tx -> orders.in(tx).put(0L, orders.in(tx).get(0L).orElseThrow().next()));

      assertThat(requestsOf(app, get))
          .as("a reader does not fetch the list of indexes")
          .singleElement()
          .satisfies(read -> assertThat(read.keys()).hasSize(1));
      getAndPut.run();
      assertThat(requestsOf(app, getAndPut)).hasSize(2);
      assertThat(requestsOf(app, get)).hasSize(1);
      assertThat(requestsOf(app, get))
          .as("a write lets only one read fetch the list")
          .singleElement()
          .satisfies(read -> assertThat(read.keys()).hasSize(1));
    }
  }

  @Test
  void tableObjectThatIsCreatedInATransactionNeedsNoFurtherRequest() {
    try (Testbed cluster = Application.startCluster(1, RouteRule.single());
        Application app = new Application(cluster)) {
      Supplier<Table<Long, Order>> orders =
          () -> app.store.table("orders", Long.class, Order.CODEC, CUSTOMER);
      orders.get().insert(0L, Order.of("ann", "a"));
      Runnable getAndPut =
          () ->
              app.kv.inTransaction(tx -> {
                Order order = orders.get().in(tx).get(0L).orElseThrow();
                orders.get().in(tx).put(0L, order.next());
              });

      getAndPut.run();

      assertThat(requestsOf(app, getAndPut)).hasSize(2);
    }
  }

  private static List<Request> requestsOf(Application app, Runnable call) {
    app.requests.clear();
    call.run();
    return List.copyOf(app.requests);
  }
}
