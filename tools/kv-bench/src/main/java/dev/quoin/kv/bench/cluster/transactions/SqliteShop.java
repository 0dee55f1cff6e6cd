package dev.quoin.kv.bench.cluster.transactions;

import java.io.IOException;

/** The shop of {@link Reservations} in SQLite. */
final class SqliteShop implements Reservations.Shop {
  private static final String PRICE = "select price from prices where id = ?";
  private static final String TAKE_CREDIT =
      "update credit set amount = amount - ?1 where id = ?2 and amount >= ?1";
  private static final String TAKE_STOCK =
      "update stock set amount = amount - 1 where id = ? and amount >= 1";
  private static final String ADD_TIMEOUT =
      "insert into timeouts values (?, unixepoch() + %s)"
          .formatted(Reservations.TIMEOUT.toSeconds());

  private final Sqlite sqlite;
  private final SqliteOrders orders;

  /** Creates the shop with its prices, credit and stock. */
  SqliteShop(Sqlite sqlite) throws IOException {
    this.sqlite = sqlite;
    this.orders = new SqliteOrders(sqlite, "reserved_orders");
    sqlite.execute("create table timeouts (order_id integer primary key, due integer not null)");
    sqlite.execute("create index timeouts_due on timeouts (due)");
    fill("prices", "price", Reservations.PRODUCTS, Reservations.PRICE);
    fill("stock", "amount", Reservations.PRODUCTS, Reservations.OPENING_AMOUNT);
    fill("credit", "amount", Reservations.CUSTOMERS, Reservations.OPENING_AMOUNT);
  }

  private void fill(String table, String column, int rows, long value) throws IOException {
    sqlite.execute(
        "create table %s (id integer primary key, %s integer not null)".formatted(table, column));
    sqlite.commit(() -> {
      for (int id = 0; id < rows; id++) {
        sqlite.write(sqlite.writer, "insert into " + table + " values (?, ?)", id, value);
      }
      return true;
    });
  }

  @Override
  public boolean reserve(int client, long key, Order order, long product) throws IOException {
    int writer = sqlite.writer;
    return sqlite.commit(() ->
        orders.add(key, order)
            && sqlite.write(
                writer, TAKE_CREDIT, sqlite.number(writer, PRICE, product), order.customer())
            && sqlite.write(writer, TAKE_STOCK, product)
            && sqlite.write(writer, ADD_TIMEOUT, key));
  }

  @Override
  public Reservations.Totals totals() throws IOException {
    return new Reservations.Totals(
        orders.size(),
        sqlite.number(0, "select count(*) from timeouts"),
        sqlite.number(0, "select sum(amount) from credit"),
        sqlite.number(0, "select sum(amount) from stock"));
  }
}
