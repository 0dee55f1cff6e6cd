package dev.quoin.kv.cli.backup;

import dev.quoin.kv.Bytes;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Accepts every key of a restore, and warns at the first one of a queue or a task, before that is
 * written. A restore replays past states, in which running workers would find finished jobs.
 * Looking for such keys in advance would read the whole backup twice. Not thread-safe.
 */
final class RestoredJobs implements Predicate<Bytes> {
  /** Matches the start of a key, with one character per byte. */
  private static final Pattern JOB_KEY =
      Pattern.compile("\\{[^{}]+}\\x02[\\w.-]{1,64}#(task-)?(due|payload|state)\\x00");

  private final String keyspace;
  private final PrintStream err;
  private boolean hasWarned;

  RestoredJobs(String keyspace, PrintStream err) {
    this.keyspace = keyspace;
    this.err = err;
  }

  @Override
  public boolean test(Bytes key) {
    if (!hasWarned
        && !key.isEmpty()
        && key.byteAt(0) == '{'
        && JOB_KEY
            .matcher(new String(key.toByteArray(), StandardCharsets.ISO_8859_1))
            .lookingAt()) {
      hasWarned = true;
      err.printf(
          "kv: warning: keyspace %s has queues or tasks; their workers must be stopped until the restore has finished, or they will repeat finished jobs%n",
          keyspace);
    }
    return true;
  }
}
