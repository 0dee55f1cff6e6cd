package dev.quoin.kv.bench.cluster.transactions;

import dev.quoin.kv.Bytes;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The accounts of {@link Transfers} and the table of {@link OrderLoads} in a running PostgreSQL.
 * Each client has its own connection and prepared statements.
 */
final class Postgres implements Transfers.Accounts, OrderLoads.Orders, AutoCloseable {
  private static final String CREATE =
      """
      drop schema if exists quoin_bench cascade;
      create schema quoin_bench;
      create table quoin_bench.accounts (id int primary key, balance bigint not null);
      create table quoin_bench.orders (
        id bigint primary key, customer bigint not null, reference bigint unique, body bytea);
      create index on quoin_bench.orders (customer, id);
      insert into quoin_bench.accounts select id, %s from generate_series(0, %s) id
      """
          .formatted(Transfers.OPENING_BALANCE, Transfers.ACCOUNTS - 1);

  private static final String DESCRIBE =
      """
      select format('%s, fsync %s, synchronous_commit %s, %s synchronous standby(s), shared_buffers %s',
        split_part(current_setting('server_version'), ' ', 1),
        current_setting('fsync'),
        current_setting('synchronous_commit'),
        (select count(*) from pg_stat_replication where sync_state in ('sync', 'quorum')),
        current_setting('shared_buffers'))
      """;

  private record Client(
      Connection connection,
      PreparedStatement add,
      PreparedStatement insert,
      PreparedStatement lookup) {
    static Client of(Connection connection) throws SQLException {
      return new Client(
          connection,
          connection.prepareStatement(
              "update quoin_bench.accounts set balance = balance + ? where id = ? and balance >= ?"),
          connection.prepareStatement("insert into quoin_bench.orders values (?, ?, ?, ?)"),
          connection.prepareStatement(
              "select id, customer, reference, body from quoin_bench.orders where customer = ?"
                  + " order by id desc limit "
                  + OrderLoads.ROWS_PER_LOOKUP));
    }
  }

  private final List<Connection> connections = new ArrayList<>();
  private final List<Client> clients = new ArrayList<>();

  private Postgres() {}

  /** Connects, and replaces the schema. */
  static Postgres open(String url, int clients) throws IOException {
    Postgres postgres = new Postgres();
    try {
      for (int i = 0; i < clients; i++) {
        Connection connection = DriverManager.getConnection(url);
        postgres.connections.add(connection);
        postgres.clients.add(Client.of(connection));
      }
      postgres.execute(CREATE);
      return postgres;
    } catch (SQLException e) {
      IOException failure =
          new IOException(
              "cannot set up PostgreSQL with %s connections: %s; check --postgres"
                  .formatted(clients, e.getMessage()),
              e);
      try {
        postgres.disconnect();
      } catch (SQLException also) {
        failure.addSuppressed(also);
      }
      throw failure;
    }
  }

  private void execute(String sql) throws SQLException {
    try (Statement statement = connections.get(0).createStatement()) {
      statement.execute(sql);
    }
  }

  private String queryOne(String sql) throws IOException {
    try (Statement statement = connections.get(0).createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      if (!rows.next()) {
        throw new IOException("PostgreSQL has no row for: " + sql);
      }
      return rows.getString(1);
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  private static IOException failure(SQLException cause) {
    return new IOException("PostgreSQL failed: " + cause.getMessage(), cause);
  }

  /** Describes the server for the report header. The URL is omitted, as it may have a password. */
  String describe() throws IOException {
    return queryOne(DESCRIBE);
  }

  /** Sends both updates in one round trip, in the order of their keys so that none deadlocks. */
  @Override
  public boolean transfer(int client, int from, int to, long amount) throws IOException {
    Client own = clients.get(client);
    try {
      own.connection.setAutoCommit(false);
      for (int account : new int[] {Math.min(from, to), Math.max(from, to)}) {
        own.add.setLong(1, account == from ? -amount : amount);
        own.add.setInt(2, account);
        own.add.setLong(3, account == from ? amount : Long.MIN_VALUE);
        own.add.addBatch();
      }
      boolean isPaid = Arrays.stream(own.add.executeBatch()).allMatch(rows -> rows == 1);
      if (!isPaid) {
        own.connection.rollback();
      }
      // This commits, and the next change of the mode costs no round trip.
      own.connection.setAutoCommit(true);
      return isPaid;
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  @Override
  public long balance(int account) throws IOException {
    return Long.parseLong(
        queryOne("select balance from quoin_bench.accounts where id = " + account));
  }

  @Override
  public void insert(int client, long key, OrderLoads.Order order) throws IOException {
    PreparedStatement insert = clients.get(client).insert;
    try {
      insert.setLong(1, key);
      insert.setLong(2, order.customer());
      insert.setLong(3, order.reference());
      insert.setBytes(4, order.body().toByteArray());
      insert.executeUpdate();
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  @Override
  public List<OrderLoads.Order> latest(int client, long customer) throws IOException {
    PreparedStatement lookup = clients.get(client).lookup;
    List<OrderLoads.Order> found = new ArrayList<>();
    try {
      lookup.setLong(1, customer);
      try (ResultSet rows = lookup.executeQuery()) {
        while (rows.next()) {
          found.add(
              new OrderLoads.Order(
                  rows.getLong(2), rows.getLong(3), Bytes.copyOf(rows.getBytes(4))));
        }
      }
      return found;
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  /** Gives the planner the statistics that autovacuum collects only once a minute. */
  void analyze() throws IOException {
    try {
      execute("vacuum analyze quoin_bench.accounts, quoin_bench.orders");
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  private void disconnect() throws SQLException {
    for (Connection connection : connections) {
      connection.close();
    }
  }

  /** Disconnects. The schema stays, so that it can be inspected. */
  @Override
  public void close() throws IOException {
    try {
      disconnect();
    } catch (SQLException e) {
      throw failure(e);
    }
  }
}
