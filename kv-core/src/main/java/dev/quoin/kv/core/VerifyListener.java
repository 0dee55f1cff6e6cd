package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Damage;

/**
 * Receives the progress and findings of {@link EmbeddedKv#verify} or {@link Salvage}, on the
 * calling thread.
 */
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

  /**
   * Reports a finding of {@link Salvage}. By default, passes each lost entry whose key is known to
   * {@link #damaged}.
   */
  default void found(Finding finding) {
    String keyspace = finding.keyspace();
    Bytes key = finding.key();
    if (finding.effect() == Damage.Effect.LOST && keyspace != null && key != null) {
      damaged(keyspace, key, KvException.notApplied(ErrorCode.DAMAGED, finding.toString()));
    }
  }
}
