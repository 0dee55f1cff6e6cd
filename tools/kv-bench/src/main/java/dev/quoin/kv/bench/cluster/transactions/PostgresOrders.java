package dev.quoin.kv.bench.cluster.transactions;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** A table of orders in PostgreSQL. */
final class PostgresOrders implements Orders {
  private static final String CREATE =
      """
      create table %1$s (
        id bigint primary key,
        customer bigint not null,
        reference bigint unique,
        revision bigint not null,
        body bytea);
      create index on %1$s (customer, id)
      """;

  private final Postgres postgres;
  private final String table;
  private final String insert;

  private final String lookup;
  private final String lock;
  private final String updateAndCommit;
  private final String blindUpdate;
  private final String count;

  /** Creates the table. */
  PostgresOrders(Postgres postgres, String name) throws IOException {
    this.postgres = postgres;
    this.table = "quoin_bench." + name;
    String select = "select customer, reference, revision, body from " + table;
    this.insert = "insert into " + table + " values (?, ?, ?, ?, ?)";

    this.lookup = select + " where customer = ? order by id desc limit " + ROWS_PER_LOOKUP;
    this.lock = select + " where id = ? for update";
    this.updateAndCommit = "update " + table + " set revision = ? where id = ?; commit";
    this.blindUpdate = "update " + table + " set revision = revision + 1 where id = ?";
    this.count = "select count(*) from " + table + " where customer = ?";
    postgres.execute(CREATE.formatted(table));
  }

  @Override
  public void insert(int client, long key, Order order) throws IOException {
    postgres.write(
        client,
        insert,
        key,
        order.customer(),
        order.reference(),
        order.revision(),
        order.body().toByteArray());
  }

  @Override
  public void insertAll(Map<Long, Order> rows) throws IOException {
    postgres.inTransaction(
        0,
        () -> {
          for (Map.Entry<Long, Order> row : rows.entrySet()) {
            insert(0, row.getKey(), row.getValue());
          }
          postgres.execute("commit");
          return true;
        });
  }

  @Override
  public List<Order> latest(int client, long customer) throws IOException {
    return postgres.query(client, lookup, Order::read, customer);
  }

  @Override
  public void update(int client, long key) throws IOException {
    postgres.inTransaction(
        client,
        () -> {
          List<Order> found = postgres.query(client, lock, Order::read, key);
          return !found.isEmpty()
              && postgres.write(client, updateAndCommit, found.get(0).revised().revision(), key);
        });
  }

  /** Has the effect of {@link #update} in one statement, without fetching the row. */
  void updateBlindly(int client, long key) throws IOException {
    postgres.write(client, blindUpdate, key);
  }

  @Override
  public long count(int client, long customer) throws IOException {
    return postgres.number(client, count, customer);
  }

  @Override
  public long size() throws IOException {
    return postgres.number(0, "select count(*) from " + table);
  }

  @Override
  public long revisions() throws IOException {
    return postgres.number(0, "select sum(revision) from " + table);
  }

  void vacuum() throws IOException {
    postgres.execute("vacuum analyze " + table);
  }
}
