package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Table;
import org.lmdbjava.Dbi;

/**
 * A table, stored as one LMDB database. It is modified only with exclusive access to the
 * environment, so threads inside the gate can safely read its non-volatile fields.
 */
final class LmdbTable implements Table {
  private final Tables owner;
  private final String name;

  /** The ID of the transaction that created the table. Older snapshots see the table as empty. */
  private final long createdBy;

  private Dbi<NativeBytes> dbi;
  private volatile boolean dropped;
  private volatile boolean essential;

  LmdbTable(Tables owner, String name, Dbi<NativeBytes> dbi, long createdBy) {
    this.owner = owner;
    this.name = name;
    this.dbi = dbi;
    this.createdBy = createdBy;
  }

  @Override
  public String name() {
    return name;
  }

  /** Checks that the table belongs to {@code owner} and has not been dropped. */
  static LmdbTable of(Table table, Tables owner) {
    if (!(table instanceof LmdbTable known) || known.owner != owner) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "table " + table.name() + " belongs to a different engine");
    }
    known.checkNotDropped();
    return known;
  }

  void checkNotDropped() {
    if (dropped) {
      throw KvException.notApplied(ErrorCode.NOT_FOUND, "table " + name + " was dropped");
    }
  }

  Dbi<NativeBytes> dbi() {
    return dbi;
  }

  boolean isVisibleTo(long transaction) {
    return createdBy <= transaction;
  }

  void rebind(Dbi<NativeBytes> handle) {
    dbi = handle;
  }

  void markDropped() {
    dropped = true;
  }

  /** Allows writes to this table to use the headroom, as deletes do. */
  void markEssential() {
    essential = true;
  }

  boolean isEssential() {
    return essential;
  }
}
