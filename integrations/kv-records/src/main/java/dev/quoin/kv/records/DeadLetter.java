package dev.quoin.kv.records;

import java.time.Instant;
import java.util.Optional;

/**
 * A job that has used up its attempts, or failed permanently. It stays until it is retried or
 * deleted.
 *
 * @param id the ID of the job
 * @param payload the payload, or empty if the codec cannot decode it
 * @param attempts the number of attempts
 * @param time when the job became a dead letter
 * @param error the last error, shortened to 1,000 characters
 */
public record DeadLetter<T>(
    String id, Optional<T> payload, int attempts, Instant time, String error) {}
