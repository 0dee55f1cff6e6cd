package dev.quoin.kv.records;

import java.time.Instant;
import java.util.Optional;

/**
 * A job as its {@link WorkQueue} stores it.
 *
 * @param id the ID of the job
 * @param payload the payload, or empty if the codec cannot decode it
 * @param status whether the job is waiting, running or a dead letter
 * @param attempts the number of attempts so far, including a running one
 * @param dueTime when a waiting job is due; empty for the others
 */
public record QueuedJob<T>(
    String id, Optional<T> payload, Status status, int attempts, Optional<Instant> dueTime) {
  /** The stages of a job. A complete job is deleted. */
  public enum Status {
    /** Due, delayed, or waiting for a retry. */
    WAITING,
    /** Claimed by a worker, whose process may have died since. */
    RUNNING,
    /** A {@link DeadLetter}. */
    DEAD
  }
}
