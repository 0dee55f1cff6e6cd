package dev.quoin.kv.bench.cluster.transactions;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.records.Index;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.Row;
import dev.quoin.kv.records.Table;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/** A table of orders in a record store, with default options. */
record QuoinOrders(Table<Long, Order> table) implements Orders {
  private static final int HEADER_BYTES = 3 * Long.BYTES;
  private static final Codec<Order> CODEC = Codec.of(QuoinOrders::encode, QuoinOrders::decode);
  private static final Index<Order, Long> CUSTOMER =
      Index.of("customer", Long.class, Order::customer);
  private static final Index<Order, Long> REFERENCE =
      Index.unique("reference", Long.class, Order::reference);

  static QuoinOrders open(RecordStore store, String name) {
    return new QuoinOrders(store.table(name, Long.class, CODEC, CUSTOMER, REFERENCE));
  }

  private static Bytes encode(Order order) {
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    header.putLong(order.customer()).putLong(order.reference()).putLong(order.revision());
    return Bytes.copyOf(header.array()).concat(order.body());
  }

  private static Order decode(Bytes bytes) {
    ByteBuffer header = ByteBuffer.wrap(bytes.slice(0, HEADER_BYTES).toByteArray());
    Bytes body = bytes.slice(HEADER_BYTES, bytes.length());
    return new Order(header.getLong(), header.getLong(), header.getLong(), body);
  }

  @Override
  public void insert(int client, long key, Order order) {
    table.insert(key, order);
  }

  @Override
  public void insertAll(Map<Long, Order> rows) {
    table.insertAll(rows);
  }

  @Override
  public List<Order> latest(int client, long customer) {
    return table.by(CUSTOMER).equalTo(customer).reversed().first(ROWS_PER_LOOKUP).stream()
        .map(Row::value)
        .toList();
  }

  @Override
  public void update(int client, long key) {
    table.update(key, Order::revised);
  }

  @Override
  public long count(int client, long customer) {
    return table.by(CUSTOMER).equalTo(customer).count();
  }

  @Override
  public long size() {
    return table.count();
  }

  @Override
  public long revisions() {
    return table.stream().mapToLong(row -> row.value().revision()).sum();
  }
}
