package dev.quoin.kv.cli.backup;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.records.RecordKeys;
import java.io.PrintStream;
import java.util.function.Predicate;

/**
 * Accepts every key of a restore, and warns at the first one of a queue or a task, before that is
 * written. A restore replays past states, in which running workers would find finished jobs.
 * Looking for such keys in advance would read the whole backup twice. Not thread-safe.
 */
final class RestoredJobs implements Predicate<Bytes> {
  private final String keyspace;
  private final PrintStream err;
  private boolean hasWarned;

  RestoredJobs(String keyspace, PrintStream err) {
    this.keyspace = keyspace;
    this.err = err;
  }

  @Override
  public boolean test(Bytes key) {
    if (!hasWarned && RecordKeys.isOfJob(key)) {
      hasWarned = true;
      err.printf(
          "kv: warning: keyspace %s has queues or tasks; their workers must be stopped until the restore has finished, or they will repeat finished jobs%n",
          keyspace);
    }
    return true;
  }
}
