package dev.quoin.kv.bench.cluster.transactions;

import static dev.quoin.kv.bench.cluster.transactions.BlockingClients.expect;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.bench.run.Result;
import java.io.IOException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/** Inserts and index lookups in a table that keeps growing. */
final class OrderLoads {
  private static final int CUSTOMERS = 50;

  private final GrowingOrders orders;
  private final Bytes body;
  private final AtomicLong keys = new AtomicLong();
  private final AtomicLong inserted = new AtomicLong();

  /** Inserts the rows that the first lookups need into an empty table. */
  OrderLoads(GrowingOrders orders, Bytes body) throws IOException {
    this.orders = orders;
    this.body = body;
    for (int i = 0; i < CUSTOMERS * GrowingOrders.ROWS_PER_LOOKUP; i++) {
      insert(0);
    }
  }

  Result inserts(BlockingClients clients, double seconds) throws IOException, InterruptedException {
    return clients.measure(
        seconds, this::insert, () -> expect("rows in the table", orders.size(), inserted.get()));
  }

  Result lookups(BlockingClients clients, double seconds) throws IOException, InterruptedException {
    return clients.measure(seconds, this::lookUp);
  }

  private void insert(int client) throws IOException {
    long key = keys.incrementAndGet();
    orders.insert(client, key, Order.of(key, key % CUSTOMERS, body));
    inserted.incrementAndGet();
  }

  private void lookUp(int client) throws IOException {
    long customer = ThreadLocalRandom.current().nextLong(CUSTOMERS);
    expect(
        "rows of a lookup", orders.latest(client, customer).size(), GrowingOrders.ROWS_PER_LOOKUP);
  }
}
