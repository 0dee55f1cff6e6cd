package dev.quoin.kv.backup.s3;

/** Supplies the credentials that sign a target's requests. Implementations are thread-safe. */
interface CredentialSource extends AutoCloseable {
  /** Returns the current credentials, and may block to renew them. Throws IO_ERROR on failure. */
  Credentials credentials();

  @Override
  default void close() {}
}
