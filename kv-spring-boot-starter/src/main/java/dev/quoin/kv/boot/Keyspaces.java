package dev.quoin.kv.boot;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.opener.Capacities;

/** Prepares the keyspaces of the caches, the sessions and ShedLock. */
final class Keyspaces {
  /** A key that is never written, for checking the permissions at startup. */
  private static final Bytes PROBE = Bytes.utf8("probe");

  private Keyspaces() {}

  /**
   * Returns a keyspace. In a cluster, first tries to create it with its keys spread over all
   * shards.
   */
  static Keyspace spread(Kv kv, QuoinProperties properties, String property, String name) {
    Keyspace keyspace = named(kv, property, name);
    if (kv instanceof KvClient client && properties.connectAtStartup()) {
      try {
        client.admin().trySpreadKeyspace(name);
        var unusedRead = keyspace.get(PROBE);
        var unusedWrite = keyspace.delete(PROBE);
      } catch (KvException e) {
        throw new StartupException(
            "Cannot use the keyspace %s: %s".formatted(name, e.getMessage()),
            e.code() == ErrorCode.FORBIDDEN
                ? "Grant the user read and write permission on it, or change " + property + "."
                : "Check the cluster with 'kv status', or set quoin.connect-at-startup=false.",
            e);
      }
    }
    return keyspace;
  }

  static boolean isUsableAtStartup(Kv kv, QuoinProperties properties) {
    return properties.connectAtStartup() || !(kv instanceof KvClient);
  }

  /** Stops the application if a keyspace whose entries must not be evicted has a capacity. */
  static void checkUnbounded(Kv kv, QuoinProperties properties, String property, String name) {
    if (isUsableAtStartup(kv, properties) && Capacities.isBounded(kv, name)) {
      throw new StartupException(
          "The keyspace %s has a capacity, but the entries of %s must not be evicted."
              .formatted(name, property),
          "Run 'kv keyspace capacity %s --remove', or change %s.".formatted(name, property),
          null);
    }
  }

  static Keyspace named(Kv kv, String property, String name) {
    try {
      return kv.keyspace(name);
    } catch (KvException e) {
      throw new StartupException(
          property + " is invalid: " + e.getMessage(), "Choose another name.", e);
    }
  }
}
