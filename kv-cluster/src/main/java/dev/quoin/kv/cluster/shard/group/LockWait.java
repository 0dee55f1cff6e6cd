package dev.quoin.kv.cluster.shard.group;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import dev.quoin.kv.cluster.shard.state.Locks;
import dev.quoin.kv.core.operation.CompoundQuery;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The wait of one {@link LocalRead} for keys that transactions have locked. Its attempts never
 * overlap, so it needs no synchronization.
 *
 * <p>A transaction that was prepared before the read began may already be visible on another shard,
 * so the read waits for it. A later one was undecided when its prepare committed, so the read may
 * take effect at that instant, if it shows nothing newer. A single key has not changed since it was
 * locked. Several keys are known not to have changed only if the newest entry took the lock. Counts
 * and sequential reads need no such instant, and pass all later locks.
 *
 * <p>While transactions overlap, a wide read may never meet such a state: it is <em>overtaken</em>.
 * The leader then holds back new transactions on its keys until those in progress have ended. A
 * follower cannot, so it fails such a read with CONFLICT, and its caller asks the leader.
 */
final class LockWait {
  /**
   * How long a read waits for the next entry, so that its caller can check the leader. It also
   * waits this long before it holds back transactions, so that frequent reads rarely pause them.
   */
  private static final long PATIENCE_NANOS = Duration.ofMillis(300).toNanos();

  /** The whole wait of a {@link CompoundQuery}, whose caller can queue for the locks instead. */
  private static final long COMPOUND_TIMEOUT_NANOS = Duration.ofMillis(5).toNanos();

  /** What a read may do when it meets a lock that was taken after it began. */
  private enum Kind {
    /** A linearizable read of one key, or a count. It passes the lock, on any replica. */
    NARROW,
    /** A sequential read. It passes the lock, but only a leader waits for earlier ones. */
    SEQUENTIAL,
    /** Any other read. It passes only a lock of the newest entry, and only a leader waits. */
    WIDE;

    static Kind of(Query query, boolean isLinearizable) {
      if (!isLinearizable) {
        return SEQUENTIAL;
      }
      return query.extent() == Query.Extent.KEY || query instanceof Query.Count ? NARROW : WIDE;
    }
  }

  private final LocalRead read;
  private final Kind kind;
  private final long beganNanos;
  private final long endNanos;

  /** The read began before the entry after this one committed. */
  private final long beganIndex;

  /** The keys that matter. For a page, those that it last covered, or null until it was read. */
  private @Nullable Query keys;

  /** The entry that took the earliest lock on the {@link #keys}, as last seen. */
  private long lockedAt = Locks.NONE;

  /** Ends the holding back of transactions, or null. */
  private @Nullable Runnable release;

  LockWait(LocalRead read, long beganIndex, boolean isLinearizable) {
    this.read = read;
    this.beganIndex = beganIndex;
    this.kind = Kind.of(read.query(), isLinearizable);
    this.keys = read.query() instanceof Query.ReadPage ? null : read.query();
    this.beganNanos = read.clock().nanos();
    long half = (read.deadlineNanos() - beganNanos) / 2;
    this.endNanos = beganNanos + (isCompound() ? Math.min(COMPOUND_TIMEOUT_NANOS, half) : half);
  }

  private boolean isCompound() {
    return read.query() instanceof CompoundQuery;
  }

  /** Takes note of the locks before the query is executed. */
  void beginAttempt(Locks locks) {
    lockedAt = keys == null ? Locks.NONE : locks.firstIndex(keys);
  }

  /**
   * Narrows the wait to the keys that a response covers, given the locks from before it was read.
   * Transactions that were held back for other keys proceed.
   */
  void cover(Locks locks, Response response) {
    Query covered =
        read.query() instanceof Query.ReadPage query && response instanceof Response.Page page
            ? new Query.Count(query.keyspace(), rangeOf(page, query.scan()))
            : read.query();
    if (!covered.equals(keys)) {
      admitTransactions();
      keys = covered;
    }
    lockedAt = locks.firstIndex(covered);
  }

  /** Returns whether the last seen locks allow a read of the state at {@code index}. */
  boolean passes(long index) {
    return isOvertaken() && (lockedAt >= index || kind != Kind.WIDE);
  }

  private boolean isOvertaken() {
    return lockedAt > beganIndex;
  }

  /** Returns the part of a scan's range whose keys can change a page. */
  private static KeyRange rangeOf(Response.Page page, Scan scan) {
    List<Entry> entries = page.entries();
    if (entries.isEmpty() || !(page.more() || entries.size() >= scan.limit())) {
      return scan.range();
    }
    Bytes last = entries.getLast().key();
    return scan.isReverse()
        ? new KeyRange(last, scan.range().to())
        : new KeyRange(scan.range().from(), KeyRange.after(last));
  }

  /**
   * Returns when to read again after an attempt at {@code index} has met a lock, or null to give
   * up.
   */
  @Nullable CompletableFuture<Long> after(long index) {
    long now = read.clock().nanos();
    boolean leads = read.member().leads();
    boolean needsLeader = !isCompound() && kind != Kind.NARROW;
    if (now - endNanos >= 0 || (needsLeader && !leads)) {
      return null;
    }
    boolean isDue = now - beganNanos >= Math.min(PATIENCE_NANOS, (endNanos - beganNanos) / 2);
    if (isOvertaken() && isDue && !isCompound() && release == null && keys != null) {
      release = read.replica().holdBackTransactions(keys);
    }
    return read.replica().sequential(index + 1, now + Math.min(PATIENCE_NANOS, endNanos - now));
  }

  /** Lets the transactions proceed that this read has held back, if any. */
  void admitTransactions() {
    if (release != null) {
      release.run();
      release = null;
    }
  }
}
