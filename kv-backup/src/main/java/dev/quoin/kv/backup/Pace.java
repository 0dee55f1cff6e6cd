package dev.quoin.kv.backup;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.export.Export;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Keeps the scan of a backup at its rate, and notices if the backup cannot keep up with the store's
 * writes. Not thread-safe.
 *
 * <p>The rate applies only to the entries that existed when the backup began. A live scan also
 * meets newer ones, and must read them faster than they are appended, or it would never pass the
 * writer. They add no more load than their writes did.
 *
 * <p>The backup is <em>catching up</em> while it reads a page that has only such entries, or a full
 * page of changes.
 */
final class Pace {
  /** Shorter delays are not worth a warning. */
  private static final long MIN_WARNING_NANOS = Duration.ofSeconds(2).toNanos();

  /** The backup rides out a burst of writes for at least this long. */
  private static final long MIN_GIVE_UP_NANOS = Duration.ofMinutes(10).toNanos();

  /**
   * Catching up takes the earlier time multiplied by u / (1 - u), if the writes use the part u of
   * the backup's throughput. This limit is reached at about nine tenths.
   */
  private static final int GIVE_UP_FACTOR = 10;

  /** A longer page has waited for an outage, which says nothing about the writes. */
  private static final long MAX_PAGE_NANOS = Duration.ofSeconds(1).toNanos();

  /** An entry that is dated further ahead was written under a wrong clock, and may be old. */
  private static final long MAX_SKEW_MILLIS = Duration.ofMinutes(1).toMillis();

  /** The store's writes outrun the scan, so the backup would never end. */
  static final class OutrunException extends KvException {
    private static final long serialVersionUID = 1;

    private OutrunException(long nanos) {
      super(
          ErrorCode.UNAVAILABLE,
          Outcome.NOT_APPLIED,
          "it has copied nothing but new writes for %s s"
              .formatted(TimeUnit.NANOSECONDS.toSeconds(nanos)));
    }
  }

  private final Repository repository;
  private final long rate;
  private final long fromMillis;
  private final long startNanos;
  private long nextPageNanos;
  private long lastStepNanos;

  /** When the scan last read an entry that is older than the backup. */
  private long progressNanos;

  private long catchingUpNanos;
  private long catchingUpSinceProgressNanos;
  private boolean isCatchingUp;
  private boolean hasWarned;

  /**
   * Creates the pace of a backup that has just begun, at {@code fromMillis} of the store's time.
   */
  Pace(Repository repository, long rate, long fromMillis) {
    this.repository = repository;
    this.rate = rate;
    this.fromMillis = fromMillis;
    this.startNanos = nanos();
    this.nextPageNanos = startNanos;
    this.lastStepNanos = startNanos;
    this.progressNanos = startNanos;
  }

  /** Reads the next page of the scan, as soon as the rate allows. */
  Export.Entries page(Supplier<Export.Entries> scan) {
    long early = nextPageNanos - nanos();
    if (early > 0) {
      repository.retries.pause(Duration.ofNanos(early));
    }
    long began = nanos();
    Export.Entries page = scan.get();
    long latestMillis =
        Math.max(fromMillis, repository.platform.clock().wallMillis()) + MAX_SKEW_MILLIS;
    long newBytes = 0;
    boolean isAllNew = !page.entries().isEmpty();
    for (Export.Scanned entry : page.entries()) {
      Bytes stored = entry.stored();
      long millis =
          stored == null ? 0 : HybridLogicalClock.millis(ValueHeader.trusted(stored).timestamp());
      if (stored != null && fromMillis < millis && millis <= latestMillis) {
        newBytes += entry.key().length() + stored.length();
      } else {
        isAllNew = false;
      }
    }
    nextPageNanos = began + TimeUnit.SECONDS.toNanos(page.bytes() - newBytes) / rate;
    step(isAllNew && page.next() != null);
    if (!isCatchingUp) {
      progressNanos = lastStepNanos;
      catchingUpSinceProgressNanos = 0;
    }
    return page;
  }

  /** Records that a page of changes was fetched. */
  void fetched(Export.Changes page) {
    step(page.more());
  }

  /**
   * Counts the time since the previous page, most of which went into writing that page.
   *
   * @throws OutrunException if the backup has fallen too far behind
   */
  private void step(boolean isCatchingUpNow) {
    long now = nanos();
    long spent = isCatchingUp ? Math.min(now - lastStepNanos, MAX_PAGE_NANOS) : 0;
    catchingUpNanos += spent;
    catchingUpSinceProgressNanos += spent;
    lastStepNanos = now;
    isCatchingUp = isCatchingUpNow;
    if (!hasWarned && catchingUpNanos > Math.max(MIN_WARNING_NANOS, (now - startNanos) / 2)) {
      hasWarned = true;
      repository.warnings.accept(
          "the backup to %s cannot keep up with the store's writes, and spends most of its time copying them; use a faster location or a quieter time"
              .formatted(repository.target));
    }
    if (isCatchingUp
        && catchingUpSinceProgressNanos
            > Math.max(MIN_GIVE_UP_NANOS, GIVE_UP_FACTOR * (progressNanos - startNanos))) {
      throw new OutrunException(catchingUpSinceProgressNanos);
    }
  }

  private long nanos() {
    return repository.platform.clock().nanos();
  }
}
