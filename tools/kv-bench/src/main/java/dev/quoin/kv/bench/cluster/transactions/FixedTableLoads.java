package dev.quoin.kv.bench.cluster.transactions;

import static dev.quoin.kv.bench.cluster.transactions.BlockingClients.expect;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.bench.run.Result;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Updates and counts in a table of a fixed size. In the table of {@link OrderLoads}, the store that
 * inserts faster would have more rows to count.
 */
final class FixedTableLoads {
  private static final long CUSTOMERS = 100;
  private static final long ROWS_PER_CUSTOMER = 100;
  private static final long ROWS = CUSTOMERS * ROWS_PER_CUSTOMER;

  /** A way to add one to the revision of a row. */
  interface Update {
    void run(int client, long key) throws IOException;
  }

  private final Orders orders;
  private final BlockingClients clients;
  private final AtomicLong updated = new AtomicLong();

  /** Fills an empty table. */
  FixedTableLoads(Orders orders, Bytes body, BlockingClients clients) throws IOException {
    this.orders = orders;
    this.clients = clients;
    Map<Long, Order> rows = new LinkedHashMap<>();
    for (long key = 0; key < ROWS; key++) {
      rows.put(key, Order.of(key, key % CUSTOMERS, body));
    }
    orders.insertAll(rows);
  }

  Result updates(double seconds) throws IOException, InterruptedException {
    return updates(seconds, orders::update);
  }

  /** Updates random rows, then verifies that no update was lost or applied twice. */
  Result updates(double seconds, Update update) throws IOException, InterruptedException {
    return clients.measure(
        seconds,
        client -> {
          update.run(client, ThreadLocalRandom.current().nextLong(ROWS));
          updated.incrementAndGet();
        },
        () -> expect("sum of the revisions", orders.revisions(), updated.get()));
  }

  Result counts(double seconds) throws IOException, InterruptedException {
    return clients.measure(seconds, this::count);
  }

  private void count(int client) throws IOException {
    long customer = ThreadLocalRandom.current().nextLong(CUSTOMERS);
    expect("rows of a customer", orders.count(client, customer), ROWS_PER_CUSTOMER);
  }
}
