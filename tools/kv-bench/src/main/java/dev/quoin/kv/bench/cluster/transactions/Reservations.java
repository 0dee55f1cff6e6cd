package dev.quoin.kv.bench.cluster.transactions;

import static dev.quoin.kv.bench.cluster.transactions.BlockingClients.expect;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.bench.run.Result;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/** A workload of transactions with several steps: many customers reserve a few products. */
final class Reservations {
  static final int CUSTOMERS = 500;
  static final int PRODUCTS = 3;
  static final long PRICE = 5;
  static final Duration TIMEOUT = Duration.ofHours(1);

  /** Each credit and each stock at first. No reservation is refused, so all do the same work. */
  static final long OPENING_AMOUNT = 1_000_000_000_000L;

  /** The prices, credit, stock, orders and timeouts in one store. */
  interface Shop {
    /**
     * In one transaction, checks that the order is new, reads the product's price, takes that from
     * the customer's credit and one item from the stock, and adds the order and a delayed job.
     *
     * @return false, without any change, if the order exists or the credit or stock is too low
     */
    boolean reserve(int client, long key, Order order, long product) throws IOException;

    Totals totals() throws IOException;
  }

  /** The contents of a shop, summed over all customers and products. */
  record Totals(long orders, long timeouts, long credit, long stock) {
    static Totals after(long reservations) {
      return new Totals(
          reservations,
          reservations,
          CUSTOMERS * OPENING_AMOUNT - reservations * PRICE,
          PRODUCTS * OPENING_AMOUNT - reservations);
    }
  }

  private final Shop shop;
  private final Bytes body;
  private final AtomicLong keys = new AtomicLong();
  private final AtomicLong reserved = new AtomicLong();

  Reservations(Shop shop, Bytes body) {
    this.shop = shop;
    this.body = body;
  }

  /** Runs the workload, then verifies that the totals reflect all reservations so far. */
  Result run(BlockingClients clients, double seconds) throws IOException, InterruptedException {
    return clients.measure(
        seconds,
        this::reserve,
        () -> expect("contents of the shop", shop.totals(), Totals.after(reserved.get())));
  }

  private void reserve(int client) throws IOException {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    long key = keys.incrementAndGet();
    Order order = Order.of(key, random.nextLong(CUSTOMERS), body);
    boolean isReserved = shop.reserve(client, key, order, random.nextLong(PRODUCTS));
    expect("result of a reservation", isReserved, true);
    reserved.incrementAndGet();
  }
}
