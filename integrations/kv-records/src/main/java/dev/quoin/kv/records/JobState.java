package dev.quoin.kv.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.TupleCodec;
import dev.quoin.kv.records.QueuedJob.Status;

/**
 * The state of a job, which is stored as a tuple.
 *
 * @param attempts the number of claims so far. Counting them when they begin makes a job that kills
 *     its process a dead letter too
 * @param millis when a waiting job is due, when a claim ends unless extended, or when the job died
 * @param token identifies this state; see {@link QueueLayout}
 */
record JobState(int format, Status status, int attempts, long millis, long token) {
  static final TupleCodec<JobState> CODEC = TupleCodec.of(JobState.class);

  private static final int FORMAT = 1;

  JobState {
    if (format != FORMAT) {
      throw new IllegalArgumentException("format: %s (expected: %s)".formatted(format, FORMAT));
    }
  }

  static Bytes encode(Status status, int attempts, long millis, long token) {
    return CODEC.encode(new JobState(FORMAT, status, attempts, millis, token));
  }
}
