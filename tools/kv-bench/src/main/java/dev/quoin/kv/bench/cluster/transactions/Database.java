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
 * The JDBC connections to a database. Each client is a thread with its own connection and prepared
 * statements. Methods without a client use those of client 0, so call them only between loads.
 */
abstract class Database implements AutoCloseable {
  private static final String INTEGRITY_VIOLATIONS = "23";

  /** Converts the current row of a result. */
  interface RowReader<T> {
    T read(ResultSet row) throws SQLException;
  }

  /** The statements of a transaction. Returns whether it succeeds. */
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

  private final String name;

  Database(String name) {
    this.name = name;
  }

  /** Adds the connection of the next client. */
  void connect(String url) throws SQLException {
    clients.add(new Client(DriverManager.getConnection(url), new HashMap<>()));
  }

  /** Closes the connections of a database that could not be set up, and returns the failure. */
  IOException abandon(String message, SQLException cause) {
    IOException failure = new IOException(message, cause);
    try {
      disconnect();
    } catch (SQLException also) {
      failure.addSuppressed(also);
    }
    return failure;
  }

  /** Runs statements without preparing them. */
  void execute(String sql) throws IOException {
    try {
      send(sql);
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  void send(String sql) throws SQLException {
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
      throw new IOException(name + " has no row for: " + sql);
    }
    return found.get(0);
  }

  /**
   * Runs a transaction, and rolls it back unless the body commits. The body can append {@code
   * commit} to its last statement, so that neither the begin nor the commit takes a round trip of
   * its own.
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

  private IOException failure(SQLException cause) {
    return new IOException(name + " failed: " + cause.getMessage(), cause);
  }

  private void disconnect() throws SQLException {
    for (Client client : clients) {
      client.connection().close();
    }
  }

  /** Disconnects. */
  @Override
  public void close() throws IOException {
    try {
      disconnect();
    } catch (SQLException e) {
      throw failure(e);
    }
  }
}
