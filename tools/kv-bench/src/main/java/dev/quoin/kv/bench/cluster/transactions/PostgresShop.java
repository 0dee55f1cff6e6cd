package dev.quoin.kv.bench.cluster.transactions;

import java.io.IOException;

/**
 * The shop of {@link Reservations} in PostgreSQL, where constraints refuse to take too much credit
 * or stock. A reservation has five statements, each in its own round trip.
 */
final class PostgresShop implements Reservations.Shop {
  private static final String CREATE =
      """
      create table quoin_bench.prices (id bigint primary key, price bigint not null);
      create table quoin_bench.stock (
        id bigint primary key, amount bigint not null check (amount >= 0));
      create table quoin_bench.credit (
        id bigint primary key, amount bigint not null check (amount >= 0));
      create table quoin_bench.timeouts (order_id bigint primary key, due timestamptz not null);
      create index on quoin_bench.timeouts (due);
      insert into quoin_bench.prices select id, %3$s from generate_series(0, %1$s) id;
      insert into quoin_bench.stock select id, %4$s from generate_series(0, %1$s) id;
      insert into quoin_bench.credit select id, %4$s from generate_series(0, %2$s) id
      """
          .formatted(
              Reservations.PRODUCTS - 1,
              Reservations.CUSTOMERS - 1,
              Reservations.PRICE,
              Reservations.OPENING_AMOUNT);

  private static final String READ_PRICE = "select price from quoin_bench.prices where id = ?";
  private static final String ADD_TIMEOUT =
      "insert into quoin_bench.timeouts values (?, now() + interval '%s seconds')"
          .formatted(Reservations.TIMEOUT.toSeconds());
  private static final String TAKE_CREDIT =
      "update quoin_bench.credit set amount = amount - ? where id = ?";
  private static final String TAKE_STOCK_AND_COMMIT =
      "update quoin_bench.stock set amount = amount - 1 where id = ?; commit";

  private final Postgres postgres;
  private final PostgresOrders orders;

  /** Creates the shop with its prices, credit and stock. */
  PostgresShop(Postgres postgres) throws IOException {
    this.postgres = postgres;
    this.orders = new PostgresOrders(postgres, "reserved_orders");
    postgres.execute(CREATE);
  }

  /** Takes the stock last, so that its busy row never stays locked during a round trip. */
  @Override
  public boolean reserve(int client, long key, Order order, long product) throws IOException {
    return postgres.inTransaction(
        client,
        () -> {
          if (!orders.insertIfAbsent(client, key, order)) {
            return false;
          }
          long price = postgres.number(client, READ_PRICE, product);
          return postgres.write(client, ADD_TIMEOUT, key)
              && postgres.write(client, TAKE_CREDIT, price, order.customer())
              && postgres.write(client, TAKE_STOCK_AND_COMMIT, product);
        });
  }

  @Override
  public Reservations.Totals totals() throws IOException {
    return new Reservations.Totals(
        orders.size(),
        postgres.number(0, "select count(*) from quoin_bench.timeouts"),
        postgres.number(0, "select sum(amount) from quoin_bench.credit"),
        postgres.number(0, "select sum(amount) from quoin_bench.stock"));
  }

  void vacuum() throws IOException {
    postgres.execute("vacuum analyze quoin_bench.prices, quoin_bench.stock, quoin_bench.credit");
  }
}
