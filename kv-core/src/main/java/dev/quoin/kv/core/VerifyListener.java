package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;

/** Receives the progress and findings of {@link EmbeddedKv#verify}, on the calling thread. */
public interface VerifyListener {
  /** A listener that does nothing. */
  VerifyListener NONE = new VerifyListener() {};

  /**
   * Reports progress. Called periodically, and at the end of each keyspace.
   *
   * @param keyspace the keyspace being read
   * @param entries the number of entries read so far, in all keyspaces
   * @param bytes the total size of their keys and values
   */
  default void progress(String keyspace, long entries, long bytes) {}

  /** Reports an entry that failed verification. */
  default void damaged(String keyspace, Bytes key, KvException cause) {}
}
