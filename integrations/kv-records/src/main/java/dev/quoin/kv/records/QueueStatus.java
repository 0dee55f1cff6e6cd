package dev.quoin.kv.records;

import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * The backlog and the dead letters of a queue, as {@link WorkQueue#status} reports them. A job is
 * due if a worker could claim it now. That excludes delayed and running jobs, and includes those of
 * a dead process once their claims have ended.
 *
 * @param dueAge how long the oldest due job has been due, or zero if there is none
 * @param due the number of due jobs, up to {@link #COUNT_LIMIT}
 * @param dead the number of dead letters, up to {@link #COUNT_LIMIT}
 */
public record QueueStatus(Duration dueAge, long due, long dead) {
  /** The count that stands for itself and all higher ones. */
  public static final int COUNT_LIMIT = 10_000;

  static QueueStatus of(QueueLayout layout) {
    RecordReads reads = layout.context.reads();
    long now = layout.context.wallMillis();
    List<Entry> due = firstKeys(reads, KeyRange.of(layout.dueList, layout.dueListAt(now + 1)));
    long oldestMillis =
        due.stream()
            .map(entry -> layout.slot(entry.key()))
            .filter(Objects::nonNull)
            .mapToLong(QueueLayout.Slot::dueMillis)
            .findFirst()
            .orElse(now);
    return new QueueStatus(
        Duration.ofMillis(now - oldestMillis),
        due.size(),
        firstKeys(reads, Keys.under(layout.dead)).size());
  }

  private static List<Entry> firstKeys(RecordReads reads, KeyRange range) {
    return reads.list(Scan.range(range).keysOnly().limit(COUNT_LIMIT));
  }
}
