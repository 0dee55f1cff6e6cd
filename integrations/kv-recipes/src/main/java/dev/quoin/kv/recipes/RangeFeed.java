package dev.quoin.kv.recipes;

import dev.quoin.kv.Change;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Watch;
import dev.quoin.kv.internal.store.Decoders;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.internal.store.WatchRequests;
import dev.quoin.kv.internal.watch.FetchingWatch;
import dev.quoin.kv.internal.watch.HeardShards;
import dev.quoin.kv.internal.watch.PollingWatch;
import dev.quoin.kv.internal.watch.WatchAnswer;
import dev.quoin.kv.internal.wire.ValueWithExpiry;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link Mirror} learns from its store for one listing: the pages, the changes, the store's
 * time, and when the store last responded. One thread reads the pages and changes, and any thread
 * may ask for the times.
 *
 * <p>A cluster of the previous release reports expiries only at its latest feature level, and an
 * application's own {@link Keyspace} never does. An expired entry then stays until the watch
 * removes it.
 */
final class RangeFeed implements AutoCloseable {
  /** The time between attempts to get expiries from a store that has refused them. */
  private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** More than the clocks of a cluster's nodes may differ. */
  private static final long MAX_STEP_BACK_MILLIS = 5_000;

  /** A feed that is further behind asks the store without waiting, to catch up at once. */
  private static final long MAX_BEHIND_MILLIS = 50;

  private final Keyspace keyspace;
  private final KeyRange range;
  private final Clock clock;
  private final Watch watch;
  private final boolean hasExpiries;
  private final @Nullable HeardShards shards;
  private volatile @Nullable WatchAnswer answer;

  /** An earlier result of {@link #storeMillis}. An expired entry must not return. */
  private volatile long minStoreMillis;

  /** How much of the store's time has passed in which it may have made undelivered changes. */
  private volatile long behindMillis;

  private volatile boolean isPaused;

  /** Stands in for {@link #answer} if the application has wrapped the watch. */
  private volatile long heardNanos;

  /** How old the last change was when the store sent it, or 0 if no change was left. */
  private volatile long backlogMillis;

  private long refusedNanos;

  /** Opens the watch. */
  RangeFeed(Keyspace keyspace, KeyRange range, Clock clock) {
    this.keyspace = keyspace;
    this.range = range;
    this.clock = clock;
    Watch withExpiries = watchWithExpiries(keyspace, range);
    this.watch = withExpiries == null ? keyspace.watch(range) : withExpiries;
    WatchAnswer first = lastAnswer(watch);
    this.answer = first;
    this.hasExpiries = hasTime(first);
    this.shards = watch instanceof FetchingWatch own ? own.followShards() : null;
    this.heardNanos = clock.nanos();
    this.refusedNanos = heardNanos;
  }

  private static @Nullable Watch watchWithExpiries(Keyspace keyspace, KeyRange range) {
    Store store = Store.of(keyspace);
    if (store == null) {
      return null;
    }
    try {
      WatchRequests polls = store.newWatch(Arguments.nanos(keyspace.timeout()));
      return PollingWatch.withExpiries(polls, store.platform(), keyspace.name(), range);
    } catch (KvException e) {
      if (e.code() == ErrorCode.UNSUPPORTED) {
        return null;
      }
      throw e;
    }
  }

  private static @Nullable WatchAnswer lastAnswer(@Nullable Watch watch) {
    return watch instanceof FetchingWatch own ? own.lastAnswer() : null;
  }

  private static boolean hasTime(@Nullable WatchAnswer answer) {
    return answer != null && answer.storeMillis() != 0;
  }

  /** Passes on the entries of a page with their expiries. Returns the rest of the scan, if any. */
  @Nullable Scan readPage(Scan scan, ObjLongConsumer<Entry> entries) {
    if (!hasExpiries) {
      Page page = keyspace.scan(scan);
      page.entries().forEach(entry -> entries.accept(entry, 0));
      return page.next();
    }
    // A renewal does not change an entry, so the ends of leases would be out of date.
    Request request =
        new Request.Scan(
            keyspace.name(), scan, 1, /* withExpiries= */ true, /* omitsLeaseEnds= */ true);
    Page page =
        Objects.requireNonNull(Store.of(keyspace))
            .call(request, Arguments.nanos(keyspace.timeout()), Decoders.PAGE);
    for (Entry entry : page.entries()) {
      ValueWithExpiry both = ValueWithExpiry.decode(entry.value());
      entries.accept(new Entry(entry.key(), both.value(), entry.version()), both.expiresAtMillis());
    }
    return page.next();
  }

  /** Like {@link Watch#next}. Also fails with HISTORY_GONE if expired entries may have returned. */
  Optional<Change> next(Duration timeout) {
    Optional<Change> change;
    try {
      change = watch.next(behindMillis > MAX_BEHIND_MILLIS ? Duration.ZERO : timeout);
    } catch (KvException e) {
      // Entries must also expire during an outage.
      behindMillis = 0;
      throw e;
    }
    minStoreMillis = storeMillis();
    WatchAnswer before = answer;
    WatchAnswer latest = lastAnswer(watch);
    if (before == null || latest == null) {
      // A change may have been buffered for long, so it shows only that the store was there then.
      long age = change.map(it -> clock.wallMillis() - it.time().toEpochMilli()).orElse(0L);
      heardNanos = clock.nanos() - TimeUnit.MILLISECONDS.toNanos(Math.max(0, age));
    } else if (latest.storeMillis() < before.storeMillis() - MAX_STEP_BACK_MILLIS) {
      throw KvException.notApplied(ErrorCode.HISTORY_GONE, "the store's clock was set back");
    } else {
      long nowMillis = latest.storeMillisNow();
      behindMillis = change.map(it -> Math.max(0, nowMillis - it.time().toEpochMilli())).orElse(0L);
      answer = latest;
    }
    backlogMillis =
        change.isPresent() && latest != null
            ? Math.max(0, latest.storeMillis() - change.get().time().toEpochMilli())
            : 0;
    return change;
  }

  /** Returns whether {@link #next} returns a change without asking the store. */
  boolean hasBacklog() {
    return watch instanceof FetchingWatch own && own.hasBuffered();
  }

  /** Returns whether a new feed would have the expiries that this one lacks. May block. */
  boolean isSuperseded() {
    if (hasExpiries || clock.nanos() - refusedNanos < RETRY_NANOS) {
      return false;
    }
    refusedNanos = clock.nanos();
    try (Watch other = watchWithExpiries(keyspace, range)) {
      return hasTime(lastAnswer(other));
    }
  }

  /**
   * Returns the store's time up to which the changes have been delivered, or would have been if the
   * store were reachable. Valid only if entries have expiries.
   */
  long storeMillis() {
    WatchAnswer last = answer;
    return last == null || isPaused
        ? minStoreMillis
        : Math.max(minStoreMillis, last.storeMillisNow() - behindMillis);
  }

  /**
   * Stops {@link #storeMillis} while a task runs. No change is read meanwhile, so an entry that
   * reaches its expiry may have been renewed.
   */
  void pauseFor(Runnable task) {
    WatchAnswer last = answer;
    minStoreMillis = storeMillis();
    isPaused = true;
    try {
      task.run();
    } finally {
      behindMillis = last == null ? 0 : Math.max(0, last.storeMillisNow() - minStoreMillis);
      isPaused = false;
    }
  }

  /**
   * Returns the time since the store last responded, plus the age of the change that it sent. If a
   * shard has been silent for longer, returns that time.
   */
  long lagNanos() {
    WatchAnswer last = answer;
    return last == null || shards == null
        ? clock.nanos() - heardNanos
        : Math.max(
            last.ageNanos() + TimeUnit.MILLISECONDS.toNanos(backlogMillis), shards.doubtNanos());
  }

  @Override
  public void close() {
    watch.close();
  }
}
