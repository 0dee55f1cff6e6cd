package dev.quoin.kv.bench.cluster.transactions;

import java.io.IOException;
import java.sql.SQLException;

/**
 * The connections to a running PostgreSQL. Its schema stays after a run, so that it can be
 * inspected.
 *
 * <p>The driver sends statements that are separated by semicolons in one round trip. Outside {@link
 * #inTransaction}, they form one implicit transaction.
 */
final class Postgres extends Database {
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

  private Postgres() {
    super("PostgreSQL");
  }

  /** Connects, and replaces the schema {@code quoin_bench} with an empty one. */
  static Postgres open(String url, int clients) throws IOException {
    Postgres postgres = new Postgres();
    try {
      for (int i = 0; i < clients; i++) {
        postgres.connect(url);
      }
      postgres.send("drop schema if exists quoin_bench cascade; create schema quoin_bench");
      return postgres;
    } catch (SQLException e) {
      throw postgres.abandon(
          "cannot set up PostgreSQL with %s connections: %s; check --postgres"
              .formatted(clients, e.getMessage()),
          e);
    }
  }

  /** Describes the server for the report header. The URL is omitted, as it may have a password. */
  String describe() throws IOException {
    return query(0, DESCRIBE, row -> row.getString(1)).get(0);
  }
}
