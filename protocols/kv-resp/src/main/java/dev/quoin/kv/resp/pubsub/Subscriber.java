package dev.quoin.kv.resp.pubsub;

import dev.quoin.kv.KvException;
import dev.quoin.kv.resp.codec.RespVersion;

/** The state of a connection that its subscriptions need. */
public interface Subscriber extends RespVersion {
  /** Returns the selected keyspace. */
  String keyspace();

  /**
   * Returns the keyspace for a database name: the default keyspace for 0, {@code dbN} for another
   * number N, and otherwise the name itself.
   *
   * @throws KvException if the name is invalid; the message begins with Redis's error text
   */
  String keyspaceOf(String database);

  /** Returns the name of a keyspace within a channel name; the inverse of {@link #keyspaceOf}. */
  String databaseName(String keyspace);

  Subscriptions subscriptions();
}
