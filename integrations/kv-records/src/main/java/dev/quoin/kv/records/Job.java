package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Transaction;

/**
 * One attempt to run a job, as a {@link JobHandler} receives it. Thread-safe.
 *
 * @param <T> the type of the payload
 */
public final class Job<T> {
  private final Claim claim;
  private final T payload;

  Job(Claim claim, T payload) {
    this.claim = claim;
    this.payload = payload;
  }

  /**
   * Returns the ID, which is the same in every attempt. A generated ID is unique, so it can serve
   * as an idempotency key. So can that of an occurrence, which consists of the task's name and the
   * scheduled time.
   */
  public String id() {
    return claim.visibleId();
  }

  /** Returns the payload. */
  public T payload() {
    return payload;
  }

  /** Returns the number of this attempt, starting at 1. */
  public int attempt() {
    return claim.attempt;
  }

  /**
   * Completes this job as part of a transaction, so that the transaction's writes take effect
   * exactly once however often the job runs. The transaction must end before the handler returns,
   * and the handler must let its failure propagate.
   *
   * @throws KvException with {@link ErrorCode#CONDITION_FAILED} if the claim was lost or the job is
   *     already complete. Do not catch it in the transaction function, which it must abort
   */
  public void complete(Transaction transaction) {
    claim.complete(requireNonNull(transaction, "transaction"));
  }

  @Override
  public String toString() {
    return claim.toString();
  }
}
