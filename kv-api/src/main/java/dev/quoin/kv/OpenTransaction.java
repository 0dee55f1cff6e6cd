package dev.quoin.kv;

import java.time.Duration;

/**
 * A transaction that its caller ends, for a framework that begins it in one call and commits it in
 * another. Otherwise prefer {@link Kv#transact(java.util.function.Function)}, which retries.
 *
 * <pre>{@code
 * try (OpenTransaction tx = kv.begin()) {
 *   tx.put("orders", id, order);
 *   tx.increment("sold", product, 1);
 *   tx.commit();
 * }
 * }</pre>
 *
 * <p>An open transaction holds no lock or other resource of the store, and has no time limit. Each
 * read has the store's default timeout. Any thread may use it. Once it has ended, every call but
 * {@link #rollback} and {@link #close} throws {@link IllegalStateException}.
 *
 * <p><b>Its reads do not come from a snapshot.</b> They may be inconsistent with each other, or not
 * yet durable, until {@link #commit} or {@link #close} has validated them.
 *
 * <p>Through a client, it costs two more requests than {@code transact} for each keyspace that it
 * reads with checks. They detect a keyspace that was dropped in the meantime.
 */
public interface OpenTransaction extends Transaction, AutoCloseable {
  /**
   * Returns reads that see this transaction's writes on top of the latest data, and that the commit
   * does not validate. They never cause a conflict, so a write must not depend on them unless a
   * lost update is acceptable.
   */
  Reads unchecked();

  /** Calls {@link #commit(Duration)} with the store's default timeout. */
  void commit();

  /**
   * Applies the writes atomically, if nothing that the transaction has read has changed. It never
   * retries, and ends the transaction even if it fails.
   *
   * @throws KvException with {@link ErrorCode#CONFLICT} if something has changed, or a keyspace
   *     that was read has been dropped; or for the same reasons as a {@link Keyspace} operation. As
   *     with any write, the outcome may be {@link Outcome#IN_DOUBT}.
   */
  void commit(Duration timeout);

  /**
   * Ends the transaction without writing or validating anything. Never blocks on the store or
   * throws.
   */
  void rollback();

  /**
   * Ends the transaction, unless it has ended. If it has writes, this discards them. If it has only
   * read, this validates the reads as {@link #commit} does, so that their results can be trusted.
   *
   * @throws KvException as {@link #commit} does, if the transaction has only read
   */
  @Override
  void close();
}
