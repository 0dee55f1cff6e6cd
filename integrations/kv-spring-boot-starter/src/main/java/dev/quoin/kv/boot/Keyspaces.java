package dev.quoin.kv.boot;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.opener.Capacities;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Prepares the keyspaces of the caches, the sessions and ShedLock.
 *
 * @param isUsableAtStartup false if the application must start without its nodes
 */
record Keyspaces(Kv kv, boolean isUsableAtStartup) {
  /** A key that is never written, for checking the permissions at startup. */
  private static final Bytes PROBE = Bytes.utf8("probe");

  static Keyspaces of(Kv kv, Environment environment) {
    boolean connects =
        Binder.get(environment).bind("quoin.connect-at-startup", Boolean.class).orElse(true)
            && !MemberProperties.of(environment).isSet();
    return new Keyspaces(kv, connects || !(kv instanceof KvClient));
  }

  /**
   * Returns a keyspace. In a cluster, tries to create it with its keys spread over all shards,
   * either now or on its first use.
   */
  Keyspace spread(String property, String name) {
    Keyspace keyspace = named(property, name);
    if (kv instanceof KvClient client) {
      if (!isUsableAtStartup) {
        client.admin().spreadOnFirstUse(name);
        return keyspace;
      }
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

  /** Stops the application if a keyspace whose entries must not be evicted has a capacity. */
  void checkUnbounded(String property, String name) {
    if (isUsableAtStartup && Capacities.isBounded(kv, name)) {
      throw new StartupException(
          "The keyspace %s has a capacity, but the entries of %s must not be evicted."
              .formatted(name, property),
          "Run 'kv keyspace capacity %s --remove', or change %s.".formatted(name, property),
          null);
    }
  }

  Keyspace named(String property, String name) {
    try {
      return kv.keyspace(name);
    } catch (KvException e) {
      throw new StartupException(
          property + " is invalid: " + e.getMessage(), "Choose another name.", e);
    }
  }
}
