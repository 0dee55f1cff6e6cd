package dev.quoin.kv.core.entry;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;

/**
 * Who an engine's tables belong to: an embedded store or a replica. Kept in the table {@code meta},
 * so that neither writes into the other's data.
 */
public enum StoreLayout {
  /** The tables of an embedded store. */
  EMBEDDED(1),
  /** The tables of a replica of a shard. */
  REPLICA(2),
  /** The tables of a replica whose writes are merged, in whatever order they come. */
  MERGED(3),
  /** The tables of an embedded store whose restore has not ended. */
  RESTORING(4);

  /** The name of the table in which either keeps the sessions of its clients, each in its way. */
  public static final String SESSIONS = "session";

  private static final Bytes KEY = Bytes.utf8("layout");
  private static final Pattern KEYSPACE = Pattern.compile("d[0-9]+");

  private final int number;

  StoreLayout(int number) {
    this.number = number;
  }

  /** Returns the name of the table in which a replica has the entries of a keyspace. */
  public static String table(int keyspace) {
    return "d" + keyspace;
  }

  /**
   * Returns whether a replica has the entries of a keyspace in a table of this name, so that a
   * {@link ValueHeader} stands in front of each value.
   */
  public static boolean isKeyspace(String table) {
    return KEYSPACE.matcher(table).matches();
  }

  /**
   * Returns the durability of a replica's writes: the node's log has them, so the engine needs
   * none.
   */
  public static Durability unlogged(StorageEngine engine) {
    return engine.capabilities().contains(Capability.EXTERNAL_LOG)
        ? Durability.NONE
        : Durability.BUFFERED;
  }

  /**
   * Has earlier builds refuse an engine of this layout from now on, durably: they would show
   * entries that have expired.
   */
  public void keepForExpiry(StorageEngine engine) {
    Table meta = engine.table(MetaRecord.TABLE);
    ByteBuffer fields = ByteBuffer.allocate(1).put((byte) number);
    engine.put(meta, KEY, MetaRecord.sealNewer(KEY, fields), Durability.SYNC);
  }

  /**
   * Makes an engine that holds nothing belong to {@code wanted}, durably.
   *
   * @param durability what the engine's writes take, by which the record is written before the sync
   * @throws KvException WRONG_ENGINE if it belongs to somebody else, DAMAGED, FORMAT_TOO_NEW
   */
  public static void claim(
      StorageEngine engine, Table meta, StoreLayout wanted, Durability durability) {
    Bytes record = engine.get(meta, KEY);
    if (record == null) {
      ByteBuffer fields = ByteBuffer.allocate(1).put((byte) wanted.number);
      engine.put(meta, KEY, MetaRecord.seal(KEY, fields), durability);
      if (durability != Durability.SYNC) {
        engine.sync();
      }
      return;
    }
    int found = MetaRecord.open(KEY, record).get();
    if (found == RESTORING.number) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "the restore of this store was cut off (expected: a finished one); remove its directory and restore again");
    }
    if (found != wanted.number) {
      throw KvException.notApplied(
          ErrorCode.WRONG_ENGINE,
          "the engine holds layout %s (expected: %s, %s): an embedded store and a replica cannot"
                  .formatted(found, wanted.number, wanted)
              + " share their data; choose another directory");
    }
  }

  /** Gives an engine this layout, durably, whatever it had. */
  public void mark(StorageEngine engine) {
    ByteBuffer fields = ByteBuffer.allocate(1).put((byte) number);
    engine.put(engine.table(MetaRecord.TABLE), KEY, MetaRecord.seal(KEY, fields), Durability.SYNC);
  }
}
