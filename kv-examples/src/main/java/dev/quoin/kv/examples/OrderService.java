package dev.quoin.kv.examples;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.ResultPage;
import dev.quoin.kv.Scan;
import dev.quoin.kv.TupleCodec;
import dev.quoin.kv.TypedEntry;
import dev.quoin.kv.TypedKeyspace;
import dev.quoin.kv.json.JsonCodec;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Keeps the orders of several shops, a lookup by customer, and the stock. Runs on any store. */
public final class OrderService {
  /** The key of an order. A shop's orders are adjacent, and sorted by number. */
  public record OrderId(String shop, long number) {}

  /** An order. */
  public record Order(String customer, String item, long quantity) {}

  private record ByCustomer(String customer, OrderId order) {}

  private static final TupleCodec<OrderId> IDS = TupleCodec.of(OrderId.class);
  private static final TupleCodec<ByCustomer> CUSTOMERS = TupleCodec.of(ByCustomer.class);

  private final Kv kv;
  private final TypedKeyspace<OrderId, Order> orders;
  private final TypedKeyspace<ByCustomer, Bytes> byCustomer;
  private final TypedKeyspace<String, Long> stock;

  /** Creates a service on a store, which the caller closes. */
  public OrderService(Kv kv) {
    this.kv = kv;
    this.orders = kv.keyspace("orders").typed(IDS, JsonCodec.of(Order.class));
    this.byCustomer = kv.keyspace("orders-by-customer").typed(CUSTOMERS, Codec.bytes());
    this.stock = kv.keyspace("stock").typed(Codec.utf8(), Codec.int64());
  }

  /** Adds to the stock of an item. */
  public void restock(String item, long quantity) {
    stock.increment(item, quantity);
  }

  /** Stores an order or replaces it. One transaction keeps the lookup and the stock in step. */
  public void save(OrderId id, Order order) {
    kv.transact(
        tx -> {
          Order old = orders.in(tx).get(id).map(TypedEntry::value).orElse(null);
          if (old != null) {
            byCustomer.in(tx).delete(new ByCustomer(old.customer(), id));
            stock.in(tx).increment(old.item(), old.quantity());
          }
          orders.in(tx).put(id, order);
          byCustomer.in(tx).put(new ByCustomer(order.customer(), id), Bytes.EMPTY);
          stock.in(tx).increment(order.item(), -order.quantity());
          return order;
        });
  }

  /** Returns a page of a shop's orders, newest first. The token is null for the first page. */
  public ResultPage<TypedEntry<OrderId, Order>> ofShop(String shop, @Nullable String token) {
    return orders.page(Scan.range(IDS.prefix(shop)).reversed(), 20, token);
  }

  /** Returns a customer's orders. The lookup and the orders come from one snapshot. */
  public List<Order> ofCustomer(String customer) {
    return kv.read(
        Set.of("orders", "orders-by-customer"),
        view -> {
          Scan scan = Scan.range(CUSTOMERS.prefix(customer));
          List<OrderId> ids = byCustomer.in(view).keys(scan).map(ByCustomer::order).toList();
          return orders.in(view).getAll(ids).values().stream().map(TypedEntry::value).toList();
        });
  }

  /** Returns the units in stock plus those that are ordered, which no order changes. */
  public long units() {
    return kv.read(
        Set.of("orders", "stock"),
        view ->
            orders.in(view).stream().mapToLong(order -> order.value().quantity()).sum()
                + stock.in(view).stream().mapToLong(TypedEntry::value).sum());
  }
}
