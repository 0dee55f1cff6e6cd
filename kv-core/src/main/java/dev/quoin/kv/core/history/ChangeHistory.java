package dev.quoin.kv.core.history;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.spi.message.Response.Changed;
import dev.quoin.kv.spi.message.Response.Changes.Part;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The recent changes of one group or embedded store, in memory. A watch reads from its last
 * position and waits for further changes; the history retains nothing on its behalf.
 *
 * <p>Blocks hold every change after {@link #begin}. {@link KeyspaceTails} extend that backwards for
 * each keyspace, so that a busy one does not expire the tokens of the others.
 *
 * <p>Calls of {@link #add} and {@link #restart} must be serialized. Other methods are thread-safe.
 */
public final class ChangeHistory {
  /** The minimum interval between notifications, so that one response carries several changes. */
  private static final Duration NOTIFY_INTERVAL = Duration.ofMillis(10);

  /** The interval between checks for queries whose wait is over. */
  private static final Duration TIMEOUT_CHECK_INTERVAL = Duration.ofMillis(250);

  /** The maximum number of changes examined for one response. The next query continues. */
  private static final int MAX_EXAMINED = 100_000;

  /** The size at which recent writes are packed into one block. */
  private static final int BLOCK_BYTES = 32 << 10;

  /** The number of waiting queries at which it pays to index the changed keys. */
  private static final int MANY_WAITING = 16;

  private static final int MAX_AWAITED_KEYS = 1_024;

  private static final int PAGE_BYTES = 256 << 10;

  /** The tails may take this fraction of the memory that the blocks take. */
  private static final int TAILS_SHARE = 8;

  /** Bounds the tails, which are transferred as one page. */
  private static final int MAX_TAILS_BYTES = 2 << 20;

  private final SharedRuns runs = new SharedRuns();
  private final PreviousDemand demand;
  private final HistoryBudget budget;
  private final Scheduler scheduler;
  private final Clock clock;
  private final AtomicBoolean isNotifyScheduled = new AtomicBoolean();

  /** Runs while queries wait, so it also makes up for a notification that failed. */
  private final BackgroundTask timeoutCheck;

  @GuardedBy("this")
  private final TreeMap<Long, ChangeBlock> written = new TreeMap<>();

  @GuardedBy("this")
  private KeyspaceTails tails;

  @GuardedBy("this")
  private List<PendingChanges> waiting = new ArrayList<>();

  /** The keys of waiting single-key queries, such as for a lock. Their changes are not delayed. */
  @GuardedBy("this")
  private final Set<Bytes> awaitedKeys = new HashSet<>();

  @GuardedBy("this")
  private long waitingFrom = Long.MAX_VALUE;

  @GuardedBy("this")
  private long bytes;

  @GuardedBy("this")
  private long begin;

  @GuardedBy("this")
  private long packed;

  @GuardedBy("this")
  private long recentBytes;

  @GuardedBy("this")
  private long restarts;

  @GuardedBy("this")
  private long end;

  @GuardedBy("this")
  private boolean closed;

  /** The end of the changes that {@link #beginWrite} has last announced. */
  @GuardedBy("this")
  private long announced;

  /** The keyspaces for which those changes have previous values. */
  @GuardedBy("this")
  private IntPredicate announcedPrevious = _ -> true;

  private volatile boolean hasWaiters;
  private volatile long notifiedNanos;

  /** Creates an empty history that starts after {@code position}. */
  public ChangeHistory(HistoryBudget budget, Platform platform, long position) {
    this.budget = budget;
    this.scheduler = platform.scheduler();
    this.clock = platform.clock();
    this.demand = new PreviousDemand(clock);
    this.begin = position;
    this.end = position;
    this.tails = new KeyspaceTails(position);
    this.timeoutCheck =
        new BackgroundTask(
            scheduler, TIMEOUT_CHECK_INTERVAL, this::notifyWaiters, ChangeHistory::logFailure);
  }

  /** Returns whether the writers of a keyspace should record previous values. */
  public boolean keepsPrevious(int keyspace) {
    return demand.keyspaces().test(keyspace);
  }

  /**
   * Announces committed changes up to a position, and returns the keyspaces whose previous values
   * they should record.
   */
  public synchronized IntPredicate beginWrite(long position) {
    announced = position;
    announcedPrevious = demand.keyspaces();
    return announcedPrevious;
  }

  /** Has previous values recorded for as long as a watch can continue from the current end. */
  public synchronized void keepPrevious(int keyspace) {
    demand.add(keyspace, Math.max(end, announced));
  }

  /** Also records the previous values that an empty page of another history asks for. */
  public synchronized void keepPrevious(HistoryPage empty) {
    demand.addAll(empty.changes());
  }

  /** Sets whether all previous values are recorded, because it is unknown which are needed. */
  public synchronized void keepAllPrevious(boolean isNeeded) {
    demand.setUnknown(isNeeded);
  }

  /** Appends changes, advances the end to {@code position}, and notifies waiting queries. */
  public void add(List<StoredChange> changes, long position) {
    add(ChangeBlock.Recent.of(changes), position);
  }

  /** Like {@link #add(List, long)}, for changes that may be encoded already. */
  public void add(ChangeBlock block, long position) {
    boolean isEmpty = block.bytes() == 0;
    boolean isAwaited = false;
    synchronized (this) {
      if (closed) {
        return;
      }
      if (hasWaiters && !awaitedKeys.isEmpty()) {
        for (StoredChange change : block.changes()) {
          isAwaited |= awaitedKeys.remove(change.changed().key());
        }
      }
      if (!isEmpty) {
        append(block, position);
      }
      end = position;
    }
    try {
      budget.evictToLimit(this);
      if (isAwaited) {
        scheduler.execute(this::notifyWaiters);
      } else if (hasWaiters && !isEmpty) {
        scheduleNotify();
      }
    } catch (OutOfMemoryError | StackOverflowError e) {
      timeoutCheck.request();
      logFailure(e);
    }
  }

  @GuardedBy("this")
  private void append(ChangeBlock block, long position) {
    boolean isEncoded = block instanceof EncodedChanges;
    // Pack later if a notification is pending, because those watches would unpack the block.
    int packAt = isNotifyScheduled.get() ? ChangeBlock.MAX_PACKED_BYTES / 2 : BLOCK_BYTES;
    if (recentBytes >= (isEncoded ? 1 : packAt)) {
      pack();
    }
    retain(position, block);
    if (isEncoded) {
      packed = position;
    } else {
      recentBytes += block.bytes();
    }
  }

  @GuardedBy("this")
  private void pack() {
    SortedMap<Long, ChangeBlock> recent = written.tailMap(packed, false);
    packed = written.lastKey();
    if (recentBytes <= ChangeBlock.MAX_PACKED_BYTES) {
      List<StoredChange> changes = new ArrayList<>();
      recent.values().forEach(each -> changes.addAll(each.changes()));
      ChangeBlock block = new EncodedChanges(List.of(), changes);
      recent.values().forEach(this::release);
      recent.clear();
      retain(packed, block);
    }
    recentBytes = 0;
  }

  @GuardedBy("this")
  private void retain(long position, ChangeBlock block) {
    if (written.isEmpty() && !closed) {
      budget.register(this); // only now, so that a shared budget does not keep every store alive
    }
    written.put(position, block);
    bytes += block.bytes();
    budget.add(block.bytes());
  }

  synchronized int blocks() {
    return written.size();
  }

  synchronized long bytes() {
    return bytes + tails.bytes();
  }

  /**
   * Frees about {@code wanted} bytes, but not the {@code kept} newest blocks. Returns whether any
   * was freed.
   */
  synchronized boolean evictOldest(long wanted, int kept) {
    long before = bytes;
    KeyspaceTails known = tails;
    List<ChangeBlock> evicted = new ArrayList<>();
    // Tails that lack an evicted change would make watches skip it, so a failure leaves none.
    setTails(new KeyspaceTails(end));
    while (written.size() > kept && before - bytes <= wanted) {
      begin = written.firstKey();
      ChangeBlock oldest = written.pollFirstEntry().getValue();
      release(oldest);
      evicted.add(oldest);
    }
    if (written.isEmpty()) {
      recentBytes = 0;
    }
    try {
      known.add(evicted, Math.min(MAX_TAILS_BYTES, bytes / TAILS_SHARE));
      setTails(known);
    } catch (KvException e) {
      // This must not stop the writer that caused the eviction.
      System.getLogger(ChangeHistory.class.getName())
          .log(System.Logger.Level.WARNING, "discarded a malformed page of the change history", e);
    }
    demand.retain(this::beginOfDemand, end);
    return bytes < before;
  }

  @GuardedBy("this")
  private void setTails(KeyspaceTails next) {
    budget.add(next.bytes() - tails.bytes());
    tails = next;
  }

  /** Returns the position after which all changes of a keyspace are retained. */
  @GuardedBy("this")
  private long beginOf(int keyspace) {
    return Math.min(begin, tails.begin(keyspace));
  }

  /** A keyspace that never has changes would keep the demand for all keyspaces for ever. */
  private synchronized long beginOfDemand(int keyspace) {
    return keyspace == PreviousDemand.ALL ? begin : beginOf(keyspace);
  }

  @GuardedBy("this")
  private void release(ChangeBlock oldest) {
    bytes -= oldest.bytes();
    budget.add(-oldest.bytes());
  }

  /** Discards all changes and restarts after {@code position}, such as after a gap in the log. */
  public void restart(long position) {
    synchronized (this) {
      written.values().forEach(this::release);
      written.clear();
      setTails(new KeyspaceTails(position));
      runs.clear();
      restarts++;
      packed = 0;
      recentBytes = 0;
      begin = position;
      end = position;
    }
    if (hasWaiters) {
      scheduleNotify();
    }
  }

  /** Returns whether a query is waiting for changes. */
  public boolean hasWaiters() {
    return hasWaiters;
  }

  /** Returns the number of calls of {@link #restart}. */
  public synchronized long restarts() {
    return restarts;
  }

  /** Returns the position after which all changes are retained. */
  public synchronized long begin() {
    return begin;
  }

  /** Returns the position of the last change, or a later one. */
  public synchronized long end() {
    return end;
  }

  /**
   * Returns about {@link #PAGE_BYTES} of the changes that end at a position. The tails precede the
   * oldest block, and an empty page precedes the tails.
   *
   * @throws KvException UNAVAILABLE if this history has not reached the position
   */
  public HistoryPage before(long position) {
    Deque<ChangeBlock> blocks = new ArrayDeque<>();
    long from;
    synchronized (this) {
      if (closed || position > end) {
        throw unavailable();
      } else if (position <= begin && tails.floor() < position) {
        return new HistoryPage(0, position, tails.until(position).encode(), true);
      } else if (position <= begin) {
        return new HistoryPage(position, position, demand.encode());
      }
      from = begin;
      Long last = written.ceilingKey(position);
      long size = 0;
      for (var each :
          written.headMap(last == null ? position : last, true).descendingMap().entrySet()) {
        if (size > 0 && size + each.getValue().bytes() > PAGE_BYTES) {
          from = each.getKey();
          break;
        }
        blocks.addFirst(each.getValue());
        size += each.getValue().bytes();
      }
    }
    List<StoredChange> changes =
        blocks.stream()
            .flatMap(block -> block.changes().stream())
            .filter(change -> change.changed().position() <= position)
            .toList();
    return new HistoryPage(from, position, EncodedChanges.pack(changes));
  }

  /** Like {@link #prepend}, for a page that this node saved when it stopped. */
  public boolean restore(HistoryPage page) {
    budget.recordRestore(page.changes().length());
    return prepend(page);
  }

  /** Prepends a page. Returns false unless it ends at {@link #begin} and fits in the budget. */
  public synchronized boolean prepend(HistoryPage page) {
    if (closed
        || page.isEmpty()
        || page.until() != begin
        || !budget.hasRoom(page.changes().length())) {
      return false;
    } else if (page.isTails()) {
      return prependTails(KeyspaceTails.decode(page.changes()));
    }
    setTails(tails.until(page.from()));
    retain(begin, new EncodedChanges(page.changes()));
    packed = Math.max(packed, begin);
    begin = page.from();
    return true;
  }

  @GuardedBy("this")
  private boolean prependTails(KeyspaceTails other) {
    if (other.floor() >= Math.min(begin, tails.floor())) {
      return false;
    }
    // Only evicting a block frees tails, so those of a history without blocks must hold nothing.
    other.add(List.of(), bytes / TAILS_SHARE);
    setTails(other);
    return true;
  }

  /** Fails all waiting queries and discards all changes. */
  public void close() {
    List<PendingChanges> left;
    synchronized (this) {
      closed = true;
      left = waiting;
      waiting = new ArrayList<>();
      hasWaiters = false;
    }
    restart(Long.MAX_VALUE);
    budget.unregister(this);
    left.forEach(each -> each.completeExceptionally(unavailable()));
  }

  private static KvException unavailable() {
    return KvException.notApplied(
        ErrorCode.UNAVAILABLE,
        "this replica's change history is closed or behind; try another replica");
  }

  /**
   * Returns a future that completes when the query has a change to report or its wait is over. The
   * future can fail with HISTORY_GONE or UNAVAILABLE. Cancelling it ends the wait.
   */
  public CompletableFuture<Part> read(Query.ReadChanges query) {
    budget.recordRead();
    if (query.previous()) {
      keepPrevious(query.keyspace());
      if (query.keyspace() == Query.ReadChanges.NO_KEYSPACE) {
        budget.recordDemandForNewKeyspaces();
      }
    }
    long until = clock.nanos() + Duration.ofMillis(query.waitMillis()).toNanos();
    PendingChanges response = new PendingChanges(query, until);
    if (query.from() == Query.ReadChanges.NOW) {
      synchronized (this) {
        // A write that is being applied without previous values would end the new watch at once.
        boolean skips = query.previous() && !announcedPrevious.test(query.keyspace());
        response.complete(
            new Part(query.group(), skips ? Math.max(end, announced) : end, List.of()));
      }
    } else if (!completeOrEnqueue(response, false)) {
      timeoutCheck.request();
    }
    return response;
  }

  /** Returns the next changes of all keyspaces, for {@link Export#changes}. */
  public Export.Changes export(long group, long position) {
    budget.recordRead();
    long from = Math.max(position, StoredChange.endOf(0));
    List<StoredChange> found = new ArrayList<>();
    long reached;
    boolean more;
    synchronized (this) {
      if (closed) {
        throw unavailable();
      } else if (from < begin) {
        throw gone(from, begin);
      }
      more = collect(from, found);
      reached = more ? found.getLast().changed().position() : Math.max(from, end);
    }
    return new Export.Changes(
        found.stream().map(change -> change.toRow(group)).toList(), reached, more);
  }

  /** Adds a page of the changes after {@code from} to a list. Returns whether more remain. */
  @GuardedBy("this")
  private boolean collect(long from, List<StoredChange> found) {
    long size = 0;
    for (ChangeBlock each : written.tailMap(from, false).values()) {
      for (StoredChange change : each.changes()) {
        if (change.changed().position() > from) {
          size += change.bytes();
          if (size > Export.PAGE_BYTES && !found.isEmpty()) {
            return true;
          }
          found.add(change);
        }
      }
    }
    return false;
  }

  /** Completes a query and returns true, or adds it to the waiting list and returns false. */
  private boolean completeOrEnqueue(PendingChanges pending, boolean hasWaited) {
    while (!pending.isDone()) {
      long from = pending.position;
      long last;
      synchronized (this) {
        if (closed || from > end) {
          // If from > end, the client has seen a position that this replica has yet to reach.
          return closed ? pending.completeExceptionally(unavailable()) : enqueue(pending);
        } else if (from < beginOf(pending.query.keyspace())) {
          return pending.completeExceptionally(gone(from, beginOf(pending.query.keyspace())));
        } else if (from == end) {
          return enqueue(pending);
        }
        last = end;
      }
      Part found = find(pending.query, from, last);
      if (found == null && hasWaited) {
        // The next query fails at once, which is when a node turns to another replica.
        pending.stopWaiting();
        return true;
      } else if (found == null) {
        return pending.completeExceptionally(previousGone());
      } else if (!found.changes().isEmpty() || found.position() < last) {
        return pending.complete(found);
      }
      pending.position = found.position();
    }
    return true;
  }

  /** Enqueues a query, or completes it and returns true if its wait is over. */
  @GuardedBy("this")
  private boolean enqueue(PendingChanges pending) {
    if (pending.untilNanos - clock.nanos() <= 0) {
      pending.stopWaiting();
      return true;
    }
    waiting.add(pending);
    KeyRange range = pending.query.range();
    if (range.from() != null && range.equals(KeyRange.single(range.from()))) {
      if (awaitedKeys.size() == MAX_AWAITED_KEYS) {
        awaitedKeys.clear();
      }
      awaitedKeys.add(range.from());
    }
    waitingFrom = Math.min(waitingFrom, pending.position);
    hasWaiters = true;
    return false;
  }

  /**
   * Searches up to {@code last} or further, unless the response fills or the history is cut. Stops
   * before a change that lacks a requested previous value, and returns null if that is the first.
   */
  private @Nullable Part find(Query.ReadChanges query, long from, long last) {
    List<Changed> found = new ArrayList<>();
    long size = 0;
    long at = from;
    for (int examined = 0; at < last && examined < MAX_EXAMINED; ) {
      ChangeRun run = runAfter(query.keyspace(), at);
      if (run == null) {
        break;
      }
      for (StoredChange change : run.select(query.keyspace(), query.range(), at)) {
        if (query.previous() && !change.knowsPrevious()) {
          return found.isEmpty()
              ? null
              : new Part(query.group(), found.getLast().position(), found);
        }
        found.add(run.detach(change.reportedTo(query)));
        size += change.bytes();
        if (size >= query.bytes()) {
          return new Part(query.group(), change.changed().position(), found);
        }
      }
      examined += run.size();
      at = run.until;
    }
    return new Part(query.group(), at, found);
  }

  /** Returns a run with a keyspace's changes just after a position, or null if they are gone. */
  private @Nullable ChangeRun runAfter(int keyspace, long position) {
    ChangeRun shared = runs.after(position);
    if (shared != null) {
      return shared;
    }
    List<Map.Entry<Long, ChangeBlock>> blocks = new ArrayList<>();
    long reached;
    synchronized (this) {
      if (position < beginOf(keyspace) || position >= end) {
        return null;
      } else if (position < begin) {
        // Not shared, because it lacks the changes of other keyspaces.
        ChangeBlock tail = ChangeBlock.Recent.of(tails.changes(keyspace));
        return new ChangeRun(position, List.of(Map.entry(begin, tail)), begin, begin);
      }
      reached = end;
      for (Map.Entry<Long, ChangeBlock> block : written.tailMap(position, false).entrySet()) {
        blocks.add(Map.entry(block.getKey(), block.getValue()));
        if (blocks.size() == ChangeRun.SHARED_CHANGES) {
          reached = block.getKey();
          break;
        }
      }
    }
    long limit = runs.nextStart(position);
    ChangeRun run = new ChangeRun(position, blocks, reached, limit);
    if (run.size() >= ChangeRun.SHARED_CHANGES || run.until == limit) {
      runs.add(run);
    }
    return run;
  }

  /** Returns the keys that a query asks for, as of now. */
  public Query.ReadKeys.Keys keys(Query.ReadKeys query) {
    budget.recordRead();
    long last = end();
    Set<Bytes> keys = new LinkedHashSet<>();
    long size = 0;
    long at = query.from();
    for (int examined = 0; at != Query.ReadChanges.NOW && at < last; ) {
      ChangeRun run = runAfter(query.keyspace(), at);
      if (run == null || examined >= MAX_EXAMINED) {
        break;
      }
      for (StoredChange change : run.select(query.keyspace(), query.range(), at)) {
        Bytes key = change.changed().key();
        size += keys.add(Bytes.copyOf(key.asByteBuffer())) ? key.length() + 1 : 0;
      }
      examined += run.size();
      at = size > query.bytes() ? Query.ReadChanges.NOW : run.until;
    }
    if (last == Long.MAX_VALUE) {
      throw unavailable();
    }
    return at >= last && query.from() <= last
        ? new Query.ReadKeys.Keys(at, List.copyOf(keys))
        : new Query.ReadKeys.Keys(last, null);
  }

  private static KvException gone(long from, long begin) {
    return KvException.notApplied(
        ErrorCode.HISTORY_GONE,
        "the changes after position %s are no longer retained (the history starts after %s); start a new watch, then scan the range again"
            .formatted(from, begin));
  }

  private static KvException previousGone() {
    return KvException.notApplied(
        ErrorCode.HISTORY_GONE,
        "the previous value of the next change was not recorded, for example because no watch had asked for previous values yet; start a new watch, then scan the range again");
  }

  private void scheduleNotify() {
    if (isNotifyScheduled.compareAndSet(false, true)) {
      long left = notifiedNanos + NOTIFY_INTERVAL.toNanos() - clock.nanos();
      scheduler.schedule(
          this::notifyWaiters,
          Duration.ofNanos(Math.min(NOTIFY_INTERVAL.toNanos(), Math.max(0, left))));
    }
  }

  private void notifyWaiters() {
    notifiedNanos = clock.nanos();
    isNotifyScheduled.set(false);
    List<PendingChanges> pending;
    long from;
    long last;
    List<ChangeBlock> newBlocks;
    BackgroundTask endWaits;
    synchronized (this) {
      // Allocate first: once the queries are taken from the list, nothing else would answer them.
      pending = waiting;
      from = Math.max(begin, waitingFrom);
      last = end;
      newBlocks =
          pending.size() < MANY_WAITING
              ? List.of()
              : List.copyOf(written.tailMap(from, false).values());
      endWaits =
          new BackgroundTask(
              scheduler,
              Duration.ZERO,
              () -> pending.forEach(PendingChanges::stopWaiting),
              ChangeHistory::logFailure);
      waiting = new ArrayList<>();
      hasWaiters = false;
      waitingFrom = Long.MAX_VALUE;
    }
    try {
      answer(pending, from, last, newBlocks);
    } catch (OutOfMemoryError | StackOverflowError e) {
      endWaits.request();
      logFailure(e);
    }
  }

  private void answer(
      List<PendingChanges> pending, long from, long last, List<ChangeBlock> newBlocks) {
    ChangedKeys keys = newBlocks.isEmpty() ? null : new ChangedKeys(newBlocks);
    List<PendingChanges> unaffected = new ArrayList<>(pending.size());
    for (PendingChanges each : pending) {
      if (each.isDone()) {
        continue;
      }
      if (keys != null
          && from <= each.position
          && each.position <= last
          && each.untilNanos - notifiedNanos > 0
          && !keys.anyIn(each.query.keyspace(), each.query.range())) {
        each.position = last;
        unaffected.add(each);
      } else {
        completeOrEnqueue(each, true);
      }
    }
    if (!unaffected.isEmpty()) {
      keepWaiting(unaffected, last);
    }
    if (hasWaiters) {
      timeoutCheck.request();
    }
  }

  private void keepWaiting(List<PendingChanges> pending, long position) {
    boolean hasMoved;
    synchronized (this) {
      waiting.addAll(pending);
      waitingFrom = Math.min(waitingFrom, position);
      hasWaiters = true;
      hasMoved = closed || end != position;
    }
    if (hasMoved) {
      scheduleNotify();
    }
  }

  private static void logFailure(Throwable failure) {
    System.getLogger(ChangeHistory.class.getName())
        .log(System.Logger.Level.WARNING, "failed to notify watches; will retry", failure);
  }
}
