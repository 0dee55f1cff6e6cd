package dev.quoin.kv.bench.cluster.transactions;

import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The connections to a running PostgreSQL. Each client is a thread with its own connection and
 * prepared statements. Methods without a client use those of client 0, so call them only between
 * loads.
 *
 * <p>The driver sends statements that are separated by semicolons in one round trip. Outside {@link
 * #inTransaction}, they form one implicit transaction.
 */
final class Postgres implements AutoCloseable {
  private static final String INTEGRITY_VIOLATIONS = "23";

  private static final String DESCRIBE =
      """
      select format(
        '%s, fsync %s, synchronous_commit %s, synchronous_standby_names %L, %s standby(s), shared_buffers %s',
        split_part(current_setting('server_version'), ' ', 1),
        current_setting('fsync'),
        current_setting('synchronous_commit'),
        current_setting('synchronous_standby_names'),
        (select count(*) from pg_stat_replication),
        current_setting('shared_buffers'))
      """;

  /** Converts the current row of a result. */
  interface RowReader<T> {
    T read(ResultSet row) throws SQLException;
  }

  /** The statements of a transaction. Returns whether it has committed. */
  interface Body {
    boolean run() throws IOException;
  }

  private record Client(Connection connection, Map<String, PreparedStatement> statements) {
    PreparedStatement bind(String sql, Object... values) throws SQLException {
      PreparedStatement statement = statements.get(sql);
      if (statement == null) {
        statement = connection.prepareStatement(sql);
        statements.put(sql, statement);
      }
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      return statement;
    }
  }

  private final List<Client> clients = new ArrayList<>();

  private Postgres() {}

  /** Connects, and replaces the schema {@code quoin_bench} with an empty one. */
  static Postgres open(String url, int clients) throws IOException {
    Postgres postgres = new Postgres();
    try {
      for (int i = 0; i < clients; i++) {
        postgres.clients.add(new Client(DriverManager.getConnection(url), new HashMap<>()));
      }
      postgres.send("drop schema if exists quoin_bench cascade; create schema quoin_bench");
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

  /** Describes the server for the report header. The URL is omitted, as it may have a password. */
  String describe() throws IOException {
    return query(0, DESCRIBE, row -> row.getString(1)).get(0);
  }

  /** Runs statements without preparing them. */
  void execute(String sql) throws IOException {
    try {
      send(sql);
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  private void send(String sql) throws SQLException {
    try (Statement statement = clients.get(0).connection().createStatement()) {
      statement.execute(sql);
    }
  }

  /** Returns false if the first statement changed no row, or any violated a constraint. */
  boolean write(int client, String sql, Object... values) throws IOException {
    try {
      return clients.get(client).bind(sql, values).executeUpdate() > 0;
    } catch (SQLException e) {
      if (String.valueOf(e.getSQLState()).startsWith(INTEGRITY_VIOLATIONS)) {
        return false;
      }
      throw failure(e);
    }
  }

  <T> List<T> query(int client, String sql, RowReader<T> reader, Object... values)
      throws IOException {
    try (ResultSet rows = clients.get(client).bind(sql, values).executeQuery()) {
      List<T> found = new ArrayList<>();
      while (rows.next()) {
        found.add(reader.read(rows));
      }
      return found;
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  /** Returns the first column of a query's first row. */
  long number(int client, String sql, Object... values) throws IOException {
    List<Long> found = query(client, sql, row -> row.getLong(1), values);
    if (found.isEmpty()) {
      throw new IOException("PostgreSQL has no row for: " + sql);
    }
    return found.get(0);
  }

  /**
   * Runs a transaction, and rolls it back unless the body commits. The body appends {@code commit}
   * to its last statement, so that neither the begin nor the commit takes a round trip of its own.
   */
  boolean inTransaction(int client, Body body) throws IOException {
    Connection connection = clients.get(client).connection();
    try {
      connection.setAutoCommit(false);
      try {
        return body.run();
      } finally {
        // After a commit, the driver sends nothing for either call.
        connection.rollback();
        connection.setAutoCommit(true);
      }
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  private static IOException failure(SQLException cause) {
    return new IOException("PostgreSQL failed: " + cause.getMessage(), cause);
  }

  private void disconnect() throws SQLException {
    for (Client client : clients) {
      client.connection().close();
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
