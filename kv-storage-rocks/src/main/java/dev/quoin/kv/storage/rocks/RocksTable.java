package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.CloseGate;
import dev.quoin.kv.spi.storage.Table;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * A table, stored as a column family. Each table has its own {@link CloseGate}, so that a call
 * enters only one gate and the table can be dropped while the engine stays open. A thread inside
 * the gate may use {@link #handle} and the database; neither is freed until it leaves.
 */
final class RocksTable implements Table {
  /** Returned by {@link #tryEnter} instead of a ticket if the table was dropped. */
  static final int DROPPED = -1;

  final RocksEngine engine;
  final ColumnFamilyHandle handle;
  final UnflushedDeletes deletes;

  private final String name;
  private volatile boolean essential;
  private final CloseGate gate;

  /** The open cursors. The thread that removes a cursor from this set must free it. */
  private final Set<RocksCursor> cursors = ConcurrentHashMap.newKeySet();

  RocksTable(RocksEngine engine, RocksDB db, String name, ColumnFamilyHandle handle) {
    this.engine = engine;
    this.name = name;
    this.handle = handle;
    this.deletes = new UnflushedDeletes(db, handle);
    this.gate = new CloseGate("table " + name);
  }

  @Override
  public String name() {
    return name;
  }

  /**
   * Enters the table's gate and returns the ticket to pass to {@link #leave}.
   *
   * @throws KvException CLOSED if the engine is closed, NOT_FOUND if the table was dropped
   */
  int enter() {
    try {
      return gate.enter();
    } catch (KvException e) {
      throw unusable(e);
    }
  }

  /** Like {@link #enter}, but returns {@link #DROPPED} if the table was dropped. */
  int tryEnter() {
    try {
      return enter();
    } catch (KvException e) {
      if (e.code() == ErrorCode.NOT_FOUND) {
        return DROPPED;
      }
      throw e;
    }
  }

  void leave(int ticket) {
    gate.leave(ticket);
  }

  /** Returns the table's files. The caller must be inside the gate. */
  TableFiles files(RocksDB db) throws RocksDBException {
    return filesAmong(db.getLiveFilesMetaData());
  }

  /** Like {@link #files}, for a caller that has listed the files of all tables. */
  TableFiles filesAmong(List<LiveFileMetaData> files) throws RocksDBException {
    byte[] family = handle.getName();
    return new TableFiles(
        files.stream().filter(file -> Arrays.equals(file.columnFamilyName(), family)).toList());
  }

  /** Allows writes to this table to use the headroom, as deletes do. */
  void markEssential() {
    essential = true;
  }

  boolean isEssential() {
    return essential;
  }

  /** Throws CLOSED if the engine is closed, or NOT_FOUND if the table was dropped. */
  void checkUsable() {
    try {
      gate.checkOpen();
    } catch (KvException e) {
      throw unusable(e);
    }
  }

  /** Registers a cursor to be freed with the table. The caller must be inside the gate. */
  void register(RocksCursor cursor) {
    cursors.add(cursor);
  }

  /** Unregisters a cursor and returns whether the caller must free it. */
  boolean unregister(RocksCursor cursor) {
    return cursors.remove(cursor);
  }

  /** Closes the gate, waits for calls in progress, and frees the cursors that are still open. */
  void close() {
    gate.close();
    for (RocksCursor cursor : cursors) {
      if (unregister(cursor)) {
        cursor.free();
      }
    }
  }

  @Override
  public String toString() {
    return "table " + name + " of " + engine;
  }

  private KvException unusable(KvException closed) {
    engine.checkOpen();
    return KvException.notApplied(ErrorCode.NOT_FOUND, this + " was dropped", closed);
  }
}
