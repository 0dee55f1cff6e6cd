package dev.quoin.kv.internal.call;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;

/** A keyspace that can tell whether another belongs to the same store. */
public interface StoreMember {

  /** Returns an object that the keyspaces of one client or embedded store share. */
  Object owner();

  /** May block to ask a node, and fails as any read does. */
  boolean sharesStoreWith(StoreMember other);

  /** Returns whether {@code given} is known to belong to another store than {@code own}. */
  static boolean isForeign(Keyspace given, Keyspace own) {
    try {
      return given instanceof StoreMember one
          && own instanceof StoreMember other
          && !one.sharesStoreWith(other);
    } catch (KvException e) {
      if (e.code() != ErrorCode.CLOSED) {
        throw e;
      }
      return false; // the application may have reopened the same store
    }
  }
}
