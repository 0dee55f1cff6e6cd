package dev.quoin.kv.bench.cluster.transactions;

import java.io.IOException;

/**
 * The shop of {@link Reservations} in PostgreSQL, where constraints refuse to take too much credit
 * or stock. A reservation has four statements, which take one round trip.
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

  /** Takes the stock last, so that its busy row stays locked as briefly as possible. */
  private static final String RESERVE =
      """
      insert into quoin_bench.reserved_orders values (?, ?, ?, ?, ?);
      insert into quoin_bench.timeouts values (?, now() + interval '%s seconds');
      update quoin_bench.credit
        set amount = amount - (select price from quoin_bench.prices where id = ?) where id = ?;
      update quoin_bench.stock set amount = amount - 1 where id = ?
      """
          .formatted(Reservations.TIMEOUT.toSeconds());

  private final Postgres postgres;
  private final PostgresOrders orders;

  /** Creates the shop with its prices, credit and stock. */
  PostgresShop(Postgres postgres) throws IOException {
    this.postgres = postgres;
    this.orders = new PostgresOrders(postgres, "reserved_orders");
    postgres.execute(CREATE);
  }

  @Override
  public boolean reserve(int client, long key, Order order, long product) throws IOException {
    byte[] body = order.body().toByteArray();
    return postgres.write(
        client,
        RESERVE,
        key,
        order.customer(),
        order.reference(),
        order.revision(),
        body,
        key,
        product,
        order.customer(),
        product);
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
