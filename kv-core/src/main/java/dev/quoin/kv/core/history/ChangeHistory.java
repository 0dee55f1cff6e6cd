package dev.quoin.kv.core.history;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.spi.message.Response.Changed;
import dev.quoin.kv.spi.message.Response.Changes.Part;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The last changes of one group, or of a whole store that has none, in memory. Whoever watches
 * reads from where he was, and is told when there is more; nothing is kept for him.
 *
 * <p>{@link #add} and {@link #restart} are for one thread at a time; the rest for any.
 */
public final class ChangeHistory {
  /** For how long those who wait are left to wait for more than one change. */
  private static final Duration TOGETHER = Duration.ofMillis(10);

  /** How often is looked for those whose time is up. */
  private static final Duration LOOK = Duration.ofMillis(250);

  /** For how long previous values are kept after somebody has asked for them. */
  private static final Duration PREVIOUS = Duration.ofMinutes(1);

  /** What is looked at for one answer; whoever finds nothing in that asks on from there. */
  private static final int MAX_LOOKED_AT = 100_000;

  /** From how many bytes on recent writes are packed into one block. */
  private static final int BLOCK_BYTES = 32 << 10;

  /** More than this is not copied into a block: it is a few large values, or a huge batch. */
  private static final int MAX_PACKED_BYTES = 1 << 20;

  /** From how many waiting queries on it pays to sort the keys that have changed. */
  private static final int MANY_WAITING = 16;

  private static final int MAX_AWAITED_KEYS = 1_024;

  private static final int PAGE_BYTES = 256 << 10;

  private final HistoryBudget budget;
  private final Scheduler scheduler;
  private final Clock clock;
  private final AtomicBoolean isToTell = new AtomicBoolean();
  private final AtomicBoolean isToLook = new AtomicBoolean();

  // Guarded by this.
  private final TreeMap<Long, ChangeBlock> written = new TreeMap<>();
  private List<PendingChanges> waiting = new ArrayList<>();

  /** Keys that a query waits for alone, as for a lock. Their changes are reported without delay. */
  private final Set<Bytes> awaitedKeys = new HashSet<>();

  private long waitingFrom = Long.MAX_VALUE;
  private long bytes;
  private long begin;
  private long packed;
  private long recentBytes;
  private long restarts;
  private long end;
  private boolean closed;

  private volatile boolean somebodyWaits;
  private volatile long toldNanos;
  private volatile long previousUntilNanos;
  private volatile boolean keepsPrevious;

  /** Makes one that knows of no change up to a position. */
  public ChangeHistory(HistoryBudget budget, Platform platform, long position) {
    this.budget = budget;
    this.scheduler = platform.scheduler();
    this.clock = platform.clock();
    this.begin = position;
    this.end = position;
    budget.join(this);
  }

  /** Returns whether changes are to have the value there was before. */
  public boolean keepsPrevious() {
    if (keepsPrevious && clock.nanos() - previousUntilNanos > 0) {
      keepsPrevious = false;
    }
    return keepsPrevious;
  }

  /**
   * Takes changes that can be read from now on.
   *
   * @param position up to where there are no others, above all before
   */
  public void add(List<StoredChange> changes, long position) {
    boolean isAwaited = false;
    synchronized (this) {
      end = position;
      for (int i = 0; i < changes.size() && !awaitedKeys.isEmpty(); i++) {
        isAwaited |= awaitedKeys.remove(changes.get(i).changed().key());
      }
      if (!changes.isEmpty()) {
        // Watchers that are about to be told would each unpack the block.
        if (recentBytes >= (isToTell.get() ? MAX_PACKED_BYTES / 2 : BLOCK_BYTES)) {
          pack();
        }
        ChangeBlock block = ChangeBlock.Recent.of(changes);
        keep(position, block);
        recentBytes += block.bytes();
      }
    }
    budget.makeRoom();
    if (isAwaited) {
      scheduler.execute(this::tellAll);
    } else if (somebodyWaits && !changes.isEmpty()) {
      tellSoon();
    }
  }

  private void pack() {
    SortedMap<Long, ChangeBlock> recent = written.tailMap(packed, false);
    packed = written.lastKey();
    if (recentBytes <= MAX_PACKED_BYTES) {
      ChangeBlock block = ChangeBlock.Packed.of(recent.values());
      recent.values().forEach(this::forget);
      recent.clear();
      keep(packed, block);
    }
    recentBytes = 0;
  }

  private void keep(long position, ChangeBlock block) {
    written.put(position, block);
    bytes += block.bytes();
    budget.add(block.bytes());
  }

  /** Returns about what this takes in memory. */
  synchronized long bytes() {
    return bytes;
  }

  /**
   * Drops the oldest writes to free so many bytes, never the last; returns whether it dropped any.
   */
  synchronized boolean forgetOldest(long wanted) {
    long before = bytes;
    while (written.size() > 1 && before - bytes <= wanted) {
      begin = written.firstKey();
      forget(written.pollFirstEntry().getValue());
    }
    return bytes < before;
  }

  private void forget(ChangeBlock oldest) {
    bytes -= oldest.bytes();
    budget.add(-oldest.bytes());
  }

  /** Forgets everything, as what has happened up to a position is not known. */
  public void restart(long position) {
    synchronized (this) {
      written.values().forEach(this::forget);
      written.clear();
      restarts++;
      packed = 0;
      recentBytes = 0;
      begin = position;
      end = position;
    }
    if (somebodyWaits) {
      tellSoon();
    }
  }

  /** Returns how often {@link #restart} was called. */
  public synchronized long restarts() {
    return restarts;
  }

  /** Returns the position after which all changes are kept. */
  public synchronized long begin() {
    return begin;
  }

  /** Returns the position of the last change, or a later one. */
  public synchronized long end() {
    return end;
  }

  /**
   * Returns the last changes up to a position: about {@link #PAGE_BYTES} of them, or none if no
   * earlier ones are kept.
   *
   * @throws KvException UNAVAILABLE if this history has not reached the position
   */
  public HistoryPage before(long position) {
    Deque<ChangeBlock> blocks = new ArrayDeque<>();
    long from;
    synchronized (this) {
      if (closed || position > end) {
        throw over();
      }
      from = Math.min(begin, position);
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
    return new HistoryPage(
        from, position, ChangeBlock.Packed.of(List.of(ChangeBlock.Recent.of(changes))).encoded());
  }

  /** Adds the changes just before {@link #begin}; returns false if they do not join on or fit. */
  public synchronized boolean prepend(HistoryPage page) {
    if (closed
        || page.isEmpty()
        || page.until() != begin
        || !budget.hasRoom(page.changes().length())) {
      return false;
    }
    keep(begin, ChangeBlock.Packed.decode(page.changes()));
    packed = Math.max(packed, begin);
    begin = page.from();
    return true;
  }

  /** Ends the waiting, and forgets everything. */
  public void close() {
    List<PendingChanges> left;
    synchronized (this) {
      closed = true;
      left = waiting;
      waiting = new ArrayList<>();
      somebodyWaits = false;
    }
    restart(Long.MAX_VALUE);
    budget.leave(this);
    left.forEach(each -> each.completeExceptionally(over()));
  }

  private static KvException over() {
    return KvException.notApplied(
        ErrorCode.UNAVAILABLE, "the history of changes ends here; ask another replica");
  }

  /**
   * Answers a query as soon as there is something to tell, or once its time is up.
   *
   * @return what has changed; fails with HISTORY_GONE, UNAVAILABLE. Cancelling it ends the waiting
   */
  public CompletableFuture<Part> read(Query.ReadChanges query) {
    if (query.previous()) {
      previousUntilNanos = clock.nanos() + PREVIOUS.toNanos();
      keepsPrevious = true;
    }
    long until = clock.nanos() + Duration.ofMillis(query.waitMillis()).toNanos();
    PendingChanges answer = new PendingChanges(query, until);
    if (query.from() == Query.ReadChanges.NOW) {
      synchronized (this) {
        answer.complete(new Part(query.group(), end, List.of()));
      }
    } else if (!tell(answer)) {
      look();
    }
    return answer;
  }

  /** Returns the next changes of all keyspaces, as {@link Export#changes}. */
  public Export.Changes export(long group, long position) {
    long from = Math.max(position, StoredChange.endOf(0));
    List<StoredChange> found = new ArrayList<>();
    long reached;
    boolean more;
    synchronized (this) {
      if (closed) {
        throw over();
      } else if (from < begin) {
        throw gone(from, begin);
      }
      more = collect(from, found);
      reached = more ? found.get(found.size() - 1).changed().position() : Math.max(from, end);
    }
    return new Export.Changes(
        found.stream().map(change -> change.toRow(group)).toList(), reached, more);
  }

  /** Adds a page of the changes after a position; returns whether there are more. */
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

  /** Answers, or has it wait; returns whether it was answered. */
  private boolean tell(PendingChanges asked) {
    while (!asked.isDone()) {
      long from = asked.position;
      Collection<ChangeBlock> news;
      long last;
      synchronized (this) {
        if (closed || from > end) {
          // Somebody has seen more than is here yet.
          return closed ? asked.completeExceptionally(over()) : leave(asked);
        } else if (from < begin) {
          return asked.completeExceptionally(gone(from, begin));
        } else if (from == end) {
          return leave(asked);
        }
        last = end;
        news = List.copyOf(written.tailMap(from, false).values());
      }
      Part found = find(asked.query, from, last, news);
      if (!found.changes().isEmpty() || found.position() < last) {
        return asked.complete(found);
      }
      asked.position = last;
    }
    return true;
  }

  /** Has somebody wait; for who holds the lock. */
  private boolean leave(PendingChanges asked) {
    if (asked.untilNanos - clock.nanos() <= 0) {
      asked.stopWaiting();
      return true;
    }
    waiting.add(asked);
    KeyRange range = asked.query.range();
    if (range.from() != null && range.equals(KeyRange.single(range.from()))) {
      if (awaitedKeys.size() == MAX_AWAITED_KEYS) {
        awaitedKeys.clear();
      }
      awaitedKeys.add(range.from());
    }
    waitingFrom = Math.min(waitingFrom, asked.position);
    somebodyWaits = true;
    return false;
  }

  private static Part find(
      Query.ReadChanges query, long from, long last, Collection<ChangeBlock> news) {
    List<Changed> found = new ArrayList<>();
    long size = 0;
    int looked = 0;
    for (ChangeBlock each : news) {
      for (StoredChange change : each.changes()) {
        long position = change.changed().position();
        if (position <= from) {
          continue;
        }
        if (change.keyspace() == query.keyspace()
            && query.range().contains(change.changed().key())) {
          found.add(
              each.detach(
                  query.previous() ? change.changed() : change.changed().withoutPrevious()));
          size += change.bytes();
        }
        if (size >= query.bytes() || ++looked == MAX_LOOKED_AT) {
          return new Part(query.group(), position, found);
        }
      }
    }
    return new Part(query.group(), last, found);
  }

  private static KvException gone(long from, long begin) {
    return KvException.notApplied(
        ErrorCode.HISTORY_GONE,
        "changes after position %s are not kept any more (expected: a position from %s on); read the entries anew, and watch from then on"
            .formatted(from, begin));
  }

  private void tellSoon() {
    if (isToTell.compareAndSet(false, true)) {
      long left = toldNanos + TOGETHER.toNanos() - clock.nanos();
      scheduler.schedule(
          this::tellAll, Duration.ofNanos(Math.min(TOGETHER.toNanos(), Math.max(0, left))));
    }
  }

  private void tellAll() {
    toldNanos = clock.nanos();
    isToTell.set(false);
    List<PendingChanges> asked;
    long from;
    long last;
    List<ChangeBlock> news;
    synchronized (this) {
      asked = waiting;
      waiting = new ArrayList<>();
      somebodyWaits = false;
      from = Math.max(begin, waitingFrom);
      last = end;
      waitingFrom = Long.MAX_VALUE;
      news =
          asked.size() < MANY_WAITING
              ? List.of()
              : List.copyOf(written.tailMap(from, false).values());
    }
    ChangedKeys keys = news.isEmpty() ? null : new ChangedKeys(news);
    List<PendingChanges> unconcerned = new ArrayList<>(asked.size());
    for (PendingChanges each : asked) {
      if (each.isDone()) {
        continue;
      }
      if (keys != null
          && from <= each.position
          && each.position <= last
          && each.untilNanos - toldNanos > 0
          && !keys.anyIn(each.query.keyspace(), each.query.range())) {
        each.position = last;
        unconcerned.add(each);
      } else {
        tell(each);
      }
    }
    if (!unconcerned.isEmpty()) {
      keepWaiting(unconcerned, last);
    }
    if (somebodyWaits) {
      look();
    }
  }

  private void keepWaiting(List<PendingChanges> asked, long position) {
    boolean hasMoved;
    synchronized (this) {
      waiting.addAll(asked);
      waitingFrom = Math.min(waitingFrom, position);
      somebodyWaits = true;
      hasMoved = closed || end != position;
    }
    if (hasMoved) {
      tellSoon();
    }
  }

  private void look() {
    if (isToLook.compareAndSet(false, true)) {
      scheduler.schedule(
          () -> {
            isToLook.set(false);
            tellAll();
          },
          LOOK);
    }
  }
}
