package dev.quoin.kv.examples;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.ResultPage;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.json.JsonCodec;
import dev.quoin.kv.records.Index;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.Row;
import dev.quoin.kv.records.Table;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Keeps the orders of several shops, indexed by customer, and the stock. Runs on any store. */
public final class OrderService {
  /** The key of an order. A shop's orders are adjacent, and sorted by number. */
  public record OrderId(String shop, long number) {}

  /** An order. */
  public record Order(String customer, String item, long quantity) {}

  private static final Index<Order, String> BY_CUSTOMER =
      Index.of("customer", String.class, Order::customer);

  private final Kv kv;
  private final Table<OrderId, Order> orders;
  private final Table<String, Long> stock;

  /** Creates a service on a store, which the caller closes. */
  public OrderService(Kv kv) {
    RecordStore records = RecordStore.of(kv, "shop");
    this.kv = kv;
    this.orders = records.table("orders", OrderId.class, JsonCodec.of(Order.class), BY_CUSTOMER);
    this.stock = records.table("stock", String.class, Codec.int64());
    orders.awaitIndexes(Duration.ofMinutes(10));
  }

  /** Adds to the stock of an item. */
  public void restock(String item, long quantity) {
    kv.transact(tx -> addStock(tx, item, quantity));
  }

  /** Stores an order or replaces it. One transaction keeps the stock in step. */
  public void save(OrderId id, Order order) {
    kv.transact(tx -> {
      orders.in(tx).get(id).ifPresent(old -> addStock(tx, old.item(), old.quantity()));
      orders.in(tx).put(id, order);
      return addStock(tx, order.item(), -order.quantity());
    });
  }

  private long addStock(Transaction tx, String item, long quantity) {
    long units = stock.in(tx).get(item).orElse(0L) + quantity;
    stock.in(tx).put(item, units);
    return units;
  }

  /** Returns a page of a shop's orders, newest first. The token is null for the first page. */
  public ResultPage<Row<OrderId, Order>> ofShop(String shop, @Nullable String token) {
    return orders.byKey().prefix(shop).reversed().page(20, token);
  }

  /** Returns a customer's orders. */
  public List<Order> ofCustomer(String customer) {
    return orders.by(BY_CUSTOMER).equalTo(customer).stream().map(Row::value).toList();
  }

  /** Returns the units in stock plus those that are ordered, which no order changes. */
  public long units() {
    return kv.read(
        Set.of("shop"),
        view ->
            orders.in(view).stream().mapToLong(order -> order.value().quantity()).sum()
                + stock.in(view).stream().mapToLong(Row::value).sum());
  }
}
