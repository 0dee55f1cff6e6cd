package dev.quoin.kv.bench.cluster.transactions;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.bench.run.Phase;
import dev.quoin.kv.bench.run.Result;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;

/** Blocking clients of a table with a plain and a unique index. */
final class OrderLoads {
  static final int ROWS_PER_LOOKUP = 10;
  private static final int CUSTOMERS = 50;

  record Order(long customer, long reference, Bytes body) {}

  /** The table in one store. */
  interface Orders {
    void insert(int client, long key, Order order) throws IOException;

    /** Returns the {@link #ROWS_PER_LOOKUP} orders of a customer that have the highest keys. */
    List<Order> latest(int client, long customer) throws IOException;
  }

  private final Orders orders;
  private final Bytes body;
  private final int clients;
  private final double warmupSeconds;
  private final AtomicLong numbers = new AtomicLong();

  /** Inserts the rows that the first lookups need. */
  OrderLoads(Orders orders, Bytes body, int clients, double warmupSeconds) throws IOException {
    this.orders = orders;
    this.body = body;
    this.clients = clients;
    this.warmupSeconds = warmupSeconds;
    for (int i = 0; i < CUSTOMERS * ROWS_PER_LOOKUP; i++) {
      insert(0);
    }
  }

  private void insert(int client) throws IOException {
    long number = numbers.incrementAndGet();
    // Reversing the bits scatters the unique values, as random references would be.
    orders.insert(client, number, new Order(number % CUSTOMERS, Long.reverse(number), body));
  }

  private void lookUp(int client) throws IOException {
    int found = orders.latest(client, numbers.incrementAndGet() % CUSTOMERS).size();
    if (found != ROWS_PER_LOOKUP) {
      throw new IllegalStateException(
          "a lookup found %s of %s rows".formatted(found, ROWS_PER_LOOKUP));
    }
  }

  Result inserts(double seconds) throws IOException, InterruptedException {
    return measure(clients, warmupSeconds, seconds, client -> slot -> insert(client));
  }

  Result lookups(double seconds) throws IOException, InterruptedException {
    return measure(clients, warmupSeconds, seconds, client -> slot -> lookUp(client));
  }

  /** Measures the calls of blocking clients, after a warm-up. */
  static Result measure(
      int clients, double warmupSeconds, double seconds, IntFunction<Phase.Operations> calls)
      throws IOException, InterruptedException {
    try {
      new Phase(clients, 1, (long) (warmupSeconds * 1e9)).run(Phase.FOREVER, calls);
      Phase.Totals totals = new Phase(clients, 1, (long) (seconds * 1e9)).run(Phase.FOREVER, calls);
      return Result.of(totals.latencies(), totals.seconds(), 0, null);
    } catch (KvException e) {
      return Result.failed(e.toString());
    }
  }
}
