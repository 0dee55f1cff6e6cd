package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.storage.EngineLimits;
import dev.quoin.kv.spi.storage.Table;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.lmdbjava.Txn;

/**
 * The tables of an engine, one LMDB database each, all opened with the engine. Lookups are
 * thread-safe. Only the writer may create or drop a table, and it takes exclusive access to do so,
 * because LMDB does not protect its list of open databases from concurrent readers.
 */
final class Tables {
  static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");

  private final Environment environment;
  private final ReadAhead readAhead;
  private volatile int maxTables;
  private final int slots;
  private final Committer committer;
  private final ConcurrentMap<String, LmdbTable> byName = new ConcurrentHashMap<>();

  Tables(Environment environment, ReadAhead readAhead, int maxTables, Committer committer) {
    this.committer = committer;
    this.environment = environment;
    this.readAhead = readAhead;
    this.maxTables = maxTables;
    this.slots = slots(maxTables);
  }

  /** Returns the number of databases to open LMDB with, before it is known to hold a replica. */
  static int slots(int maxTables) {
    return Math.max(maxTables, EngineLimits.GUARANTEED_TABLES);
  }

  /** Lifts a low limit, which would keep a replica from applying committed entries. */
  void useAllSlots() {
    maxTables = slots;
  }

  /** Opens all existing tables. Must be called once, before other threads use the environment. */
  void openAll() {
    Env<NativeBytes> env = environment.env();
    try {
      for (byte[] name : env.dbiNames()) {
        String text = new String(name, StandardCharsets.US_ASCII);
        Dbi<NativeBytes> dbi = env.dbiBuilder().name(name).nativeComparator().open();
        byName.put(text, new LmdbTable(this, text, dbi, 0));
      }
    } catch (Dbi.DbFullException e) {
      throw tooManyTables();
    }
  }

  @Nullable LmdbTable find(String name) {
    return byName.get(checkName(name));
  }

  Set<String> names() {
    return new TreeSet<>(byName.keySet());
  }

  Collection<LmdbTable> all() {
    return byName.values();
  }

  LmdbTable of(Table table) {
    return LmdbTable.of(table, this);
  }

  /** Creates a table unless it exists. The caller must be the writer and outside the gate. */
  void create(String name) {
    if (byName.containsKey(name)) {
      return;
    }
    if (byName.size() >= maxTables) {
      throw tooManyTables();
    }
    environment.exclusively(() ->
        inTransaction(
            "create table " + name,
            open -> {
              Dbi<NativeBytes> dbi = openDbi(open, name);
              long id = open.id();
              committer.commitTransaction(open);
              byName.put(name, new LmdbTable(this, name, dbi, id));
            }));
  }

  /**
   * Drops a table. LMDB closes the database handle whether or not the drop succeeds, so each
   * attempt opens a new handle. The caller must be the writer and outside the gate.
   */
  void drop(LmdbTable table) {
    table.checkNotDropped();
    environment.exclusively(() -> {
      readAhead.turnOn();
      boolean dropped = false;
      try {
        inTransaction(
            "drop table " + table.name(),
            open -> {
              table.rebind(openDbi(open, table.name()));
              table.dbi().drop(open, true);
              committer.commitTransaction(open);
            });
        table.markDropped();
        byName.remove(table.name(), table);
        dropped = true;
      } finally {
        if (!dropped && !environment.isClosed()) {
          reopen(table);
        }
      }
    });
  }

  private interface Step {
    void in(Txn<NativeBytes> open);
  }

  /** Runs a step in a write transaction, growing the map and retrying whenever it is full. */
  private void inTransaction(String action, Step step) {
    while (true) {
      try (Txn<NativeBytes> open = environment.env().txnWrite()) {
        step.in(open);
        return;
      } catch (Env.MapFullException e) {
        environment.growNow();
      } catch (Dbi.DbFullException e) {
        throw tooManyTables();
      } catch (RuntimeException e) {
        throw LmdbErrors.of(action, Outcome.IN_DOUBT, e);
      }
    }
  }

  private void reopen(LmdbTable table) {
    try (Txn<NativeBytes> open = environment.env().txnWrite()) {
      table.rebind(openDbi(open, table.name()));
      open.commit();
    }
  }

  private Dbi<NativeBytes> openDbi(Txn<NativeBytes> open, String name) {
    return environment
        .env()
        .dbiBuilder()
        .name(name.getBytes(StandardCharsets.US_ASCII))
        .nativeComparator()
        .flags(DbiFlags.MDB_CREATE)
        .txn(open)
        .open();
  }

  private KvException tooManyTables() {
    return KvException.notApplied(
        ErrorCode.TOO_LARGE,
        "too many tables: " + byName.size() + " are open and maxTables is " + maxTables);
  }

  private static String checkName(String name) {
    if (!NAME.matcher(name).matches()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "table name: \"" + name + "\" (expected: 1 to 64 characters from A-Z a-z 0-9 . _ -)");
    }
    return name;
  }
}
