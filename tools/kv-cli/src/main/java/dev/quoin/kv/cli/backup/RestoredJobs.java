package dev.quoin.kv.cli.backup;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.backup.Restore;
import dev.quoin.kv.records.RecordKeys;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Looks for queues and tasks in a backup. A restore replays past states, in which running workers
 * would find finished jobs.
 */
final class RestoredJobs {
  private RestoredJobs() {}

  /**
   * Returns whether restoring the given keys would write a job. Reads the backup, and writes
   * nothing.
   */
  static boolean areIn(Restore restore, Keyspace target, Predicate<Bytes> keys) {
    AtomicBoolean found = new AtomicBoolean();
    // The restore itself reports damage.
    restore
        .skippingDamaged(problem -> {})
        .into(
            target,
            target.name(),
            key -> {
              if (!found.get() && RecordKeys.isOfJob(key) && keys.test(key)) {
                found.set(true);
              }
              return false;
            });
    return found.get();
  }
}
