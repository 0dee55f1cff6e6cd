package dev.quoin.kv.core.state;

import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Submission;
import java.util.List;

/**
 * One entry of a log of commands, as it is applied.
 *
 * @param index its position in the log, from 1
 * @param timestamp its hybrid time, which counts as the last one's if it is below that
 * @param submissions the commands, as the codec lets them in; none if it only moves the index on
 */
public record LogEntry(long index, long timestamp, List<Submission> submissions) {
  /** Keeps a copy of the commands. */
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
