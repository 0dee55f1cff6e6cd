package dev.quoin.kv.examples;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.json.JsonCodec;
import dev.quoin.kv.records.Counters;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.Table;
import dev.quoin.kv.records.WorkQueue;
import dev.quoin.kv.records.Workers;
import java.time.Duration;

/** The reservation with a timeout, from the manual's page "Queues". */
final class Checkout {
  enum State {
    RESERVED,
    PAID,
    EXPIRED
  }

  record Order(String customer, String item, State state, String timeoutId) {
    Order with(State next) {
      return new Order(customer, item, next, timeoutId);
    }
  }

  final Kv kv;
  final Counters<String> stock;
  final Counters<String> bought;
  final Table<String, Order> orders;
  final WorkQueue<String> timeouts;

  Checkout(Kv kv, RecordStore shop) {
    this.kv = kv;
    this.stock = shop.counters("stock", String.class);
    this.bought = shop.counters("bought", String.class);
    this.orders = shop.table("orders", String.class, JsonCodec.of(Order.class));
    this.timeouts = shop.queue("timeouts", Codec.utf8());
  }

  /** Returns whether the order exists now. A repetition with the same ID takes nothing more. */
  boolean reserve(String id, String customer, String item) {
    return kv.transact(tx -> {
      if (orders.in(tx).get(id).isPresent()) {
        return true;
      }
      if (bought.in(tx).get(customer) >= 2 || !stock.in(tx).tryDecrement(item, 1)) {
        return false;
      }
      bought.in(tx).increment(customer, 1);
      String timeoutId = timeouts.in(tx).add(id, Duration.ofMinutes(15));
      orders.in(tx).insert(id, new Order(customer, item, State.RESERVED, timeoutId));
      return true;
    });
  }

  /** Returns false if the order has expired. */
  boolean pay(String id) {
    return kv.transact(tx -> {
      Order order = orders.in(tx).get(id).orElseThrow();
      if (order.state() == State.RESERVED) {
        orders.in(tx).update(id, old -> old.with(State.PAID));
        timeouts.in(tx).delete(order.timeoutId());
      }
      return order.state() != State.EXPIRED;
    });
  }

  void expire(String id) {
    kv.inTransaction(tx -> {
      Order order = orders.in(tx).get(id).orElseThrow();
      if (order.state() == State.RESERVED) {
        orders.in(tx).update(id, old -> old.with(State.EXPIRED));
        stock.in(tx).increment(order.item(), 1);
        bought.in(tx).increment(order.customer(), -1);
      }
    });
  }

  Workers startWorkers() {
    return timeouts.start(8, job -> expire(job.payload()));
  }
}
