package dev.quoin.kv.bench.cluster.transactions;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.records.Counters;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.Table;
import dev.quoin.kv.records.WorkQueue;
import java.util.Map;

/** The shop of {@link Reservations} in one record store, written as the guides teach. */
final class QuoinShop implements Reservations.Shop {
  /** Discards the writes of a reservation. */
  private static final class NotEnoughException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private final Kv kv;
  private final Table<Long, Order> orders;
  private final Table<Long, Long> prices;
  private final Counters<Long> credit;
  private final Counters<Long> stock;
  private final WorkQueue<Long> timeouts;

  /** Creates the shop with its prices, credit and stock. */
  QuoinShop(Kv kv) {
    RecordStore store = RecordStore.of(kv, "shop");
    this.kv = kv;
    this.orders = QuoinOrders.open(store, "orders").table();
    this.prices = store.table("prices", Long.class, Codec.int64());
    this.credit = store.counters("credit", Long.class);
    this.stock = store.counters("stock", Long.class);
    this.timeouts = store.queue("timeouts", Codec.int64());
    kv.inTransaction(this::fill);
  }

  private void fill(Transaction tx) {
    for (long product = 0; product < Reservations.PRODUCTS; product++) {
      prices.in(tx).put(product, Reservations.PRICE);
      stock.in(tx).increment(product, Reservations.OPENING_AMOUNT);
    }
    for (long customer = 0; customer < Reservations.CUSTOMERS; customer++) {
      credit.in(tx).increment(customer, Reservations.OPENING_AMOUNT);
    }
  }

  @Override
  public boolean reserve(int client, long key, Order order, long product) {
    try {
      return kv.transact(tx -> reserveIn(tx, key, order, product));
    } catch (NotEnoughException e) {
      return false;
    }
  }

  private boolean reserveIn(Transaction tx, long key, Order order, long product) {
    if (orders.in(tx).get(key).isPresent()) {
      return false;
    }
    long price = prices.in(tx).get(product).orElseThrow();
    if (!credit.in(tx).tryDecrement(order.customer(), price)
        || !stock.in(tx).tryDecrement(product, 1)) {
      throw new NotEnoughException();
    }
    orders.in(tx).insert(key, order);
    timeouts.in(tx).addIfAbsent("order-" + key, key, Reservations.TIMEOUT);
    return true;
  }

  @Override
  public Reservations.Totals totals() {
    return new Reservations.Totals(
        orders.count(), timeouts.counts().waiting(), sum(credit), sum(stock));
  }

  private static long sum(Counters<Long> counters) {
    return counters.stream().mapToLong(Map.Entry::getValue).sum();
  }
}
