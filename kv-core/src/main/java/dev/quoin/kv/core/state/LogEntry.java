package dev.quoin.kv.core.state;

import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Submission;
import java.util.List;

/**
 * A log entry to apply.
 *
 * @param index its position in the log, from 1
 * @param timestamp its hybrid time; the previous entry's time is used if that is greater
 * @param submissions the commands, as validated by the codec; empty if the entry only advances the
 *     index
 */
public record LogEntry(long index, long timestamp, List<Submission> submissions) {
  public LogEntry {
    submissions = List.copyOf(submissions);
  }

  /** Returns the time that the group must have reached for its commands, or 0. */
  long notBefore() {
    long latest = 0;
    for (Submission submission : submissions) {
      latest = Math.max(latest, submission.command().notBefore());
    }
    return latest;
  }

  boolean extendsLeases() {
    return submissions.stream().anyMatch(each -> each.command() instanceof Command.Advance);
  }
}
