package dev.quoin.kv.core.history;

import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import java.time.Duration;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;

/**
 * Limits the total memory of the change histories of a node, or of all embedded stores of the
 * process. The limit shrinks as indexes fill {@link ProcessMemory}. The largest history evicts its
 * oldest changes first, so groups that are rarely written keep theirs. Thread-safe.
 *
 * <p>A node that no watch or backup reads from keeps only what they need to fail over to it.
 */
public final class HistoryBudget {

  /** The limit while no history has been read for {@link #UNREAD_AFTER}. */
  private static final long MAX_UNREAD_BYTES = 48L << 20;

  private static final Duration UNREAD_AFTER = Duration.ofHours(1);

  /** An eviction frees 1/STEPS of the limit, since finding the largest history is costly. */
  private static final int STEPS = 256;

  /**
   * Histories keep 1/MAX_SHRINK of their limit, so that watches and locks work with full indexes.
   */
  private static final int MAX_SHRINK = 4;

  private static final HistoryBudget EMBEDDED = defaults(Platform.system().clock());

  private final long limitBytes;
  private final LongSupplier spareBytes;
  private final Clock clock;
  private final AtomicLong bytes = new AtomicLong();

  /** In the order of their creation, so that a simulation breaks ties in the same way each time. */
  private final Set<ChangeHistory> histories = new CopyOnWriteArraySet<>();

  private volatile long unreadFromNanos;
  private volatile long newKeyspacesUntilNanos;

  public HistoryBudget(long limitBytes, Clock clock) {
    this(limitBytes, ProcessMemory::spareBytes, clock);
  }

  private HistoryBudget(long limitBytes, LongSupplier spareBytes, Clock clock) {
    this.spareBytes = spareBytes;
    this.limitBytes = limitBytes;
    this.clock = clock;
    this.unreadFromNanos = clock.nanos();
    this.newKeyspacesUntilNanos = unreadFromNanos;
  }

  /** Returns a budget of the default size. */
  public static HistoryBudget defaults(Clock clock) {
    return new HistoryBudget(defaultLimitBytes(), clock);
  }

  /** Returns the budget of a node. {@code spareBytes} returns what its indexes leave, cheaply. */
  public static HistoryBudget of(HeapShare heap, LongSupplier spareBytes, Clock clock) {
    return new HistoryBudget(Share.HISTORY.of(heap.heapBytes()), spareBytes, clock);
  }

  static long defaultLimitBytes() {
    return Share.HISTORY.of(HeapShare.WHOLE.heapBytes());
  }

  /** Returns the budget that the embedded stores of this process share. */
  public static HistoryBudget embedded() {
    return EMBEDDED;
  }

  void register(ChangeHistory history) {
    histories.add(history);
  }

  void unregister(ChangeHistory history) {
    histories.remove(history);
  }

  /** Records that a watch or a backup has read a history. */
  void recordRead() {
    unreadFromNanos = clock.nanos() + UNREAD_AFTER.toNanos();
  }

  /** Records that a watch wants the previous values of a keyspace that does not exist yet. */
  void recordDemandForNewKeyspaces() {
    newKeyspacesUntilNanos = clock.nanos() + UNREAD_AFTER.toNanos();
  }

  /** Returns whether such a watch may be open. Its keyspace may appear in a group that is newer. */
  public boolean hasDemandForNewKeyspaces() {
    return clock.nanos() - newKeyspacesUntilNanos < 0;
  }

  /** Records that saved changes are being restored. So many were kept only if they were read. */
  void recordRestore(long more) {
    if (bytes.get() + more > MAX_UNREAD_BYTES) {
      recordRead();
    }
  }

  boolean hasRoom(long more) {
    return bytes.get() + more <= limit(isRead());
  }

  private boolean isRead() {
    return clock.nanos() - unreadFromNanos < 0;
  }

  /** Returns the part of the budget that indexes and near caches leave. */
  private long share() {
    long spare = spareBytes.getAsLong();
    return spare - ProcessMemory.Caches.shareOf(spare);
  }

  private long limit(boolean isRead) {
    long limit =
        Math.min(Share.HISTORY.lower(limitBytes), Math.max(limitBytes / MAX_SHRINK, share()));
    return isRead ? limit : Math.min(limit, MAX_UNREAD_BYTES);
  }

  void add(long more) {
    bytes.addAndGet(more);
  }

  /**
   * Evicts from the largest histories until within the limit. Never call with a history locked.
   *
   * @param latest the history that has just grown
   */
  void evictToLimit(ChangeHistory latest) {
    boolean isRead = isRead();
    long limit = limit(isRead);
    // Each history keeps its newest block for its watches, unless many such blocks are large.
    evictTo(limit, history -> isRead ? 1 : 0);
    long maxBytes = Math.min(2 * limit, Math.max(limit, share()));
    evictTo(maxBytes, history -> isRead && history.equals(latest) ? 1 : 0);
  }

  private void evictTo(long limit, ToIntFunction<ChangeHistory> keptBlocks) {
    boolean evicted = true;
    while (evicted && bytes.get() > limit) {
      evicted =
          histories.stream()
              .filter(history -> history.blocks() > keptBlocks.applyAsInt(history))
              .max(Comparator.comparingLong(ChangeHistory::bytes))
              .map(largest -> largest.evictOldest(limit / STEPS, keptBlocks.applyAsInt(largest)))
              .orElse(false);
    }
  }
}
