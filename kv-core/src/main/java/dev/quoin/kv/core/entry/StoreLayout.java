package dev.quoin.kv.core.entry;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import java.nio.ByteBuffer;

/**
 * The kind of store that an engine holds. It is recorded in the table {@code meta}, so that one
 * kind never writes into the data of another.
 */
public enum StoreLayout {
  /** An embedded store. */
  EMBEDDED(1),
  /** A replica of a Raft group. */
  REPLICA(2),
  /** A replica in an eventual pool, which merges writes in any order. */
  MERGED(3),
  /** An embedded store whose restore has not finished. */
  RESTORING(4);

  /** The name of the session table. Embedded stores and replicas use different formats in it. */
  public static final String SESSIONS = "session";

  /** The key of the record that holds the layout. */
  public static final Bytes KEY = Bytes.utf8("layout");

  private final int number;

  StoreLayout(int number) {
    this.number = number;
  }

  /** Returns the name of the table that holds a keyspace's entries. */
  public static String table(int keyspace) {
    return "d" + keyspace;
  }

  /** Returns the number of the keyspace in a table; the inverse of {@link #table}. */
  public static int keyspace(String table) {
    return Integer.parseInt(table.substring(1));
  }

  /** Returns whether a table holds a keyspace, whose values start with a {@link ValueHeader}. */
  public static boolean isKeyspace(String table) {
    // Matches d[0-9]+ without a Matcher, because lookups of absent keys call this.
    for (int i = 1; i < table.length(); i++) {
      if (table.charAt(i) < '0' || table.charAt(i) > '9') {
        return false;
      }
    }
    return table.length() > 1 && table.charAt(0) == 'd';
  }

  /** Returns the weakest durability of an engine, for writes that the node's log already holds. */
  public static Durability unlogged(StorageEngine engine) {
    return engine.capabilities().contains(Capability.EXTERNAL_LOG)
        ? Durability.NONE
        : Durability.BUFFERED;
  }

  /** Returns the strongest durability of an engine, with which a store writes its metadata. */
  public static Durability strongest(StorageEngine engine) {
    return engine.capabilities().contains(Capability.NO_SYNC)
        ? Durability.BUFFERED
        : Durability.SYNC;
  }

  /**
   * Durably marks an engine so that releases without expiry support reject it. They would return
   * expired entries.
   */
  public void requireExpirySupport(StorageEngine engine) {
    Table meta = engine.table(MetaRecord.TABLE);
    ByteBuffer fields = ByteBuffer.allocate(1).put((byte) number);
    engine.put(meta, KEY, MetaRecord.sealWithExpiry(KEY, fields), strongest(engine));
  }

  /**
   * Checks that an engine has the layout {@code wanted}, or durably records it if it has none.
   *
   * @param durability the durability with which to write the record, which is then synced. Only an
   *     embedded store does without if the engine cannot sync
   * @throws KvException WRONG_ENGINE if the engine has another layout; INVALID_ARGUMENT if it lacks
   *     its transform or secret; DAMAGED or FORMAT_TOO_NEW
   */
  public static void claim(
      StorageEngine engine, Table meta, StoreLayout wanted, Durability durability) {
    TransformCheck.run(engine);
    Bytes record = engine.get(meta, KEY);
    if (record != null) {
      wanted.check(record);
    } else if (!engine.isReadOnly()) {
      ByteBuffer fields = ByteBuffer.allocate(1).put((byte) wanted.number);
      engine.put(meta, KEY, MetaRecord.seal(KEY, fields), durability);
      if (durability != (wanted == EMBEDDED ? strongest(engine) : Durability.SYNC)) {
        engine.sync();
      }
    }
  }

  /** Checks that the record under {@link #KEY} names this layout. Throws like {@link #claim}. */
  public void check(Bytes record) {
    int found = MetaRecord.open(KEY, record).get();
    if (found == RESTORING.number) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "the salvage or restore of this store did not finish; remove its directory and start again");
    }
    if (found != number) {
      throw KvException.notApplied(
          ErrorCode.WRONG_ENGINE,
          "the engine holds another kind of store (layout %s, not %s, %s); embedded stores and replicas cannot share data, so choose another directory"
              .formatted(found, number, this));
    }
  }

  /** Durably sets the layout of an engine, replacing any other. */
  public void mark(StorageEngine engine) {
    ByteBuffer fields = ByteBuffer.allocate(1).put((byte) number);
    engine.put(engine.table(MetaRecord.TABLE), KEY, MetaRecord.seal(KEY, fields), Durability.SYNC);
  }
}
