package dev.quoin.kv.spi.transaction;

import dev.quoin.kv.Transaction;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionResult;
import dev.quoin.kv.spi.internal.transaction.TransactionMessages;
import dev.quoin.kv.spi.internal.transaction.TransactionRunner;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Implements the transactions of {@link dev.quoin.kv.Kv} for a {@link TransactionalStore}.
 * Thread-safe.
 */
public final class Transactions {
  private final TransactionRunner runner;

  /**
   * Creates a transaction runner for the given store.
   *
   * @param timeout the time limit for a transaction, including all its attempts
   */
  public Transactions(TransactionalStore store, Platform platform, Duration timeout) {
    this.runner = new TransactionRunner(store, platform, timeout);
  }

  /** Implements {@link dev.quoin.kv.Kv#transact(Function)}. */
  public <T extends @Nullable Object> T run(Function<Transaction, T> work) {
    return runner.run(work);
  }

  /** Like {@link #run(Function)}, for a transaction that has already spent part of its timeout. */
  public <T extends @Nullable Object> T run(Function<Transaction, T> work, Duration left) {
    return runner.run(work, left);
  }

  /** Implements {@link dev.quoin.kv.Kv#transact(TransactionRequest)}. */
  public TransactionResult run(TransactionRequest request) {
    return runner.run(request);
  }

  /** Converts a request, which must have a comparison or an operation, to its protocol message. */
  public static Request.Transact message(TransactionRequest request) {
    return TransactionMessages.message(request);
  }

  /** Converts a node's response to the result that the API returns. */
  public static TransactionResult result(Response.Transacted done) {
    return TransactionMessages.result(done);
  }
}
