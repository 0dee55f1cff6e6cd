package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import java.util.List;

/**
 * A log entry to apply.
 *
 * @param index its position in the log, from 1
 * @param timestamp its hybrid time; the previous entry's time is used if that is greater
 * @param submissions the commands, as validated by the codec; empty if the entry only advances the
 *     index
 * @param payload the entry as encoded by {@link EntryCodec}, or empty if that is not available
 */
public record LogEntry(long index, long timestamp, List<Submission> submissions, Bytes payload) {
  public LogEntry {
    submissions = List.copyOf(submissions);
  }

  public LogEntry(long index, long timestamp, List<Submission> submissions) {
    this(index, timestamp, submissions, Bytes.EMPTY);
  }

  /** Returns the time that the group must have reached for its commands, or 0. */
  public long notBefore() {
    long latest = 0;
    for (Submission submission : submissions) {
      latest = Math.max(latest, submission.command().notBefore());
    }
    return latest;
  }

  public boolean extendsLeases() {
    return submissions.stream().anyMatch(each -> each.command() instanceof Command.Advance);
  }
}
