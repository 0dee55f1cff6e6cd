package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;

/** Checks keys and values against a keyspace's limits; throws INVALID_ARGUMENT or TOO_LARGE. */
public final class KeyspaceLimits {
  private KeyspaceLimits() {}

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
