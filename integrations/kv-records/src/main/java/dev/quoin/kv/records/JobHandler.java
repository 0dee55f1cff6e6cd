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
   */
  void handle(Job<T> job) throws Exception;
}
