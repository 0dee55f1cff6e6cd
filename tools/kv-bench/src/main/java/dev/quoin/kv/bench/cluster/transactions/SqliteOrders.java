package dev.quoin.kv.bench.cluster.transactions;

import java.io.IOException;
import java.util.List;

/** A table of orders in SQLite. */
final class SqliteOrders implements GrowingOrders {
  private final Sqlite sqlite;
  private final String table;
  private final String insert;
  private final String lookup;

  /**
   * Creates the table. The entries of an index end with the row's key, so it needs no second
   * column.
   */
  SqliteOrders(Sqlite sqlite, String table) throws IOException {
    this.sqlite = sqlite;
    this.table = table;
    this.insert = "insert or ignore into " + table + " values (?, ?, ?, ?, ?)";
    this.lookup =
        "select customer, reference, revision, body from %s where customer = ? order by id desc limit %s"
            .formatted(table, ROWS_PER_LOOKUP);
    sqlite.execute(
        "create table %s (id integer primary key, customer integer not null, reference integer unique, revision integer not null, body blob)"
            .formatted(table));
    sqlite.execute("create index %1$s_customer on %1$s (customer)".formatted(table));
  }

  @Override
  public void insert(int client, long key, Order order) throws IOException {
    sqlite.commit(() -> add(key, order));
  }

  /** Inserts an order within {@link Sqlite#commit}. Returns false if it exists. */
  boolean add(long key, Order order) throws IOException {
    byte[] body = order.body().toByteArray();
    return sqlite.write(
        sqlite.writer, insert, key, order.customer(), order.reference(), order.revision(), body);
  }

  @Override
  public List<Order> latest(int client, long customer) throws IOException {
    return sqlite.query(client, lookup, Order::read, customer);
  }

  @Override
  public long size() throws IOException {
    return sqlite.number(0, "select count(*) from " + table);
  }
}
