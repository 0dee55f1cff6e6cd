package dev.quoin.kv.bench.cluster.transactions;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.bench.cluster.transactions.OrderLoads.Order;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.records.Index;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.Row;
import dev.quoin.kv.records.Table;
import dev.quoin.kv.records.WorkQueue;
import dev.quoin.kv.records.Workers;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** A table and a work queue in one record store, with default options. */
final class RecordLoads implements OrderLoads.Orders {
  /** How many jobs the clients may be ahead of the workers. */
  private static final int BACKLOG = 200;

  private static final int JOB_TIMEOUT_SECONDS = 60;

  private static final Codec<Order> ORDERS =
      Codec.of(
          order ->
              Codec.orderedInt64()
                  .encode(order.customer())
                  .concat(Codec.orderedInt64().encode(order.reference()))
                  .concat(order.body()),
          bytes ->
              new Order(
                  number(bytes, 0),
                  number(bytes, Long.BYTES),
                  bytes.slice(2 * Long.BYTES, bytes.length())));
  private static final Index<Order, Long> CUSTOMER =
      Index.of("customer", Long.class, Order::customer);
  private static final Index<Order, Long> REFERENCE =
      Index.unique("reference", Long.class, Order::reference);

  private final Table<Long, Order> orders;
  private final WorkQueue<Bytes> queue;
  private final Bytes body;
  private final int clients;
  private final double warmupSeconds;

  RecordLoads(Kv kv, Bytes body, int clients, double warmupSeconds) {
    RecordStore store = RecordStore.of(kv, "records");
    this.orders = store.table("orders", Long.class, ORDERS, CUSTOMER, REFERENCE);
    this.queue = store.queue("jobs", Codec.bytes());
    this.body = body;
    this.clients = clients;
    this.warmupSeconds = warmupSeconds;
  }

  private static long number(Bytes bytes, int offset) {
    return Codec.orderedInt64().decode(bytes.slice(offset, offset + Long.BYTES));
  }

  @Override
  public void insert(int client, long key, Order order) {
    orders.insert(key, order);
  }

  @Override
  public List<Order> latest(int client, long customer) {
    return orders
        .by(CUSTOMER)
        .equalTo(customer)
        .reversed()
        .first(OrderLoads.ROWS_PER_LOOKUP)
        .stream()
        .map(Row::value)
        .toList();
  }

  /**
   * Each client waits for room in the backlog, so the rate is that of adding, claiming and
   * completing.
   */
  @SuppressWarnings("try") // The workers only need closing.
  Result jobs(double seconds) throws IOException, InterruptedException {
    Semaphore room = new Semaphore(BACKLOG);
    try (Workers workers = queue.start(clients, job -> room.release())) {
      Result result =
          OrderLoads.measure(
              clients,
              warmupSeconds,
              seconds,
              client ->
                  slot -> {
                    acquire(room, 1);
                    queue.add(body);
                  });
      acquire(room, BACKLOG);
      return result;
    }
  }

  private static void acquire(Semaphore room, int jobs) throws IOException {
    try {
      if (!room.tryAcquire(jobs, JOB_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new IOException("a job did not run within " + JOB_TIMEOUT_SECONDS + " s");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while waiting for the workers", e);
    }
  }
}
