package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.storage.EngineLimits;
import java.util.Collection;

/** Checks keys and values against a keyspace's limits, and those limits against an engine. */
public final class KeyspaceLimits {
  private KeyspaceLimits() {}

  /**
   * Returns whether only an engine that {@linkplain EngineLimits#holdsLongKeys holds long keys}
   * fits a limit.
   */
  public static boolean allowsLongKeys(int keyLimitBytes) {
    return keyLimitBytes > EngineLimits.GUARANTEED_KEY_BYTES;
  }

  /**
   * Throws UNSUPPORTED if an engine cannot hold the keys that a limit allows.
   *
   * @param what the setting or keyspace that has the limit, for the message
   */
  public static void checkEngine(
      String engine, boolean holdsLongKeys, String what, int keyLimitBytes) {
    if (allowsLongKeys(keyLimitBytes) && !holdsLongKeys) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "engine %s holds keys of at most %s bytes, but %s is %s bytes; use the engine mmap or rocks"
              .formatted(engine, EngineLimits.GUARANTEED_KEY_BYTES, what, keyLimitBytes));
    }
  }

  /** Throws UNSUPPORTED if an engine cannot hold the keys of one of the keyspaces. */
  public static void checkEngine(
      String engine, boolean holdsLongKeys, Collection<KeyspaceRoute> keyspaces) {
    for (KeyspaceRoute each : keyspaces) {
      checkEngine(
          engine, holdsLongKeys, "the key limit of keyspace " + each.name(), each.keyLimitBytes());
    }
  }

  /** Throws INVALID_ARGUMENT or TOO_LARGE. */
  public static void checkKey(KeyspaceRoute keyspace, Bytes key) {
    Arguments.checkKey(keyspace.name(), key, keyspace.keyLimitBytes());
  }

  public static void checkEntry(KeyspaceRoute keyspace, Bytes key, Bytes value) {
    checkKey(keyspace, key);
    checkValue(keyspace, key, value);
  }

  static void checkValue(KeyspaceRoute keyspace, Bytes key, Bytes value) {
    Arguments.checkValue(keyspace.name(), key, value, keyspace.valueLimitBytes());
  }
}
