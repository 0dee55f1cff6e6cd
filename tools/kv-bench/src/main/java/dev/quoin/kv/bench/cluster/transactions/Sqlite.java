package dev.quoin.kv.bench.cluster.transactions;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A SQLite database that syncs its write-ahead log at each commit. Each client reads on its own
 * connection. All write on one more, in turns: SQLite allows one writer at a time anyway, and its
 * own wait for that sleeps for milliseconds.
 */
final class Sqlite extends Database {
  /** The cache and the mapping hold the whole database. */
  private static final String SETTINGS =
      "?journal_mode=WAL&synchronous=FULL&cache_size=-262144&mmap_size=4294967296&busy_timeout=10000";

  /** The client number for the statements of {@link #commit}. */
  final int writer;

  private final ReentrantLock writeLock = new ReentrantLock();

  private Sqlite(int clients) {
    super("SQLite");
    this.writer = clients;
  }

  static Sqlite open(Path file, int clients) throws IOException {
    Sqlite sqlite = new Sqlite(clients);
    try {
      for (int i = 0; i <= clients; i++) {
        sqlite.connect("jdbc:sqlite:" + file.toUri() + SETTINGS);
      }
      return sqlite;
    } catch (SQLException e) {
      throw sqlite.abandon("cannot open SQLite in " + file + ": " + e.getMessage(), e);
    }
  }

  /** Describes the version and the settings in effect, for the report header. */
  String describe() throws IOException {
    return "%s, journal_mode %s, synchronous %s"
        .formatted(
            text("select sqlite_version()"),
            text("pragma journal_mode"),
            number(writer, "pragma synchronous") == 2 ? "FULL" : "not FULL");
  }

  private String text(String sql) throws IOException {
    return query(writer, sql, row -> row.getString(1)).getFirst();
  }

  /** Runs a transaction of {@link #writer}, and commits it if the body returns true. */
  boolean commit(Body body) throws IOException {
    writeLock.lock();
    try {
      write(writer, "begin immediate");
      boolean commits = false;
      try {
        commits = body.run();
        return commits;
      } finally {
        write(writer, commits ? "commit" : "rollback");
      }
    } finally {
      writeLock.unlock();
    }
  }
}
