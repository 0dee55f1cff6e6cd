package dev.quoin.kv.records;

/**
 * The application's code for a job. Workers call it concurrently for different jobs.
 *
 * @param <T> the type of payloads
 */
@FunctionalInterface
public interface JobHandler<T> {
  /**
   * Runs a job. Returning completes it. Throwing anything, or returning with the thread's interrupt
   * status set, fails this attempt. {@link PermanentFailureException} and {@link
   * RetryLaterException} change what follows.
   *
   * <p>The workers interrupt the thread if the claim is lost, the time limit is over, or closing
   * has timed out. Returning then no longer completes the job.
   *
   * <p>If it throws a {@code KvException} with {@code NO_SPACE}, or an exception caused by one, the
   * job waits until the store has room, and does not become a dead letter. Each process retries
   * only one such job at a time, after a pause that doubles up to the claim time. Each one that
   * succeeds lets four more start as soon as their backoff has passed.
   *
   * <p>Workers retry these jobs in random order. A job whose tenant has space again can therefore
   * wait for hours behind those of a tenant that is still full, until that tenant gets room too or
   * its jobs are deleted.
   */
  void handle(Job<T> job) throws Exception;
}
