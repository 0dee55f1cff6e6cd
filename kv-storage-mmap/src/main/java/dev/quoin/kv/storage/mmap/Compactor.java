package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.MapFaults;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.storage.mmap.segment.CompactionPlan;
import dev.quoin.kv.storage.mmap.segment.Manifest;
import dev.quoin.kv.storage.mmap.segment.Segment;
import dev.quoin.kv.storage.mmap.segment.SpareSegments;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to compact and runs the compaction rounds, one at a time. Background compaction
 * pauses between steps to leave CPU and disk bandwidth to readers; {@link #compact} does not pause.
 *
 * <p>While keys are being overwritten, segments keep accumulating garbage, so compacting them later
 * frees more space for less copying. The compactor therefore tolerates a higher garbage ratio under
 * write load than when idle. Above a third, higher threshold, writers perform compaction steps
 * before each write, which bounds disk usage.
 */
final class Compactor {
  private static final Duration PAUSE = Duration.ofNanos(500_000);

  /** A throttled writer runs one step per this many bytes; a step usually frees much more. */
  private static final long BYTES_PER_WRITER_STEP = 64 << 10;

  /** Garbage, in segments, below which writers are never throttled, however little data is live. */
  private static final long MAX_LAG_SEGMENTS = 2L * CompactionPlan.ROUND;

  private final CompactionContext context;
  private final Platform platform;
  private final StorageListener listener;
  private final Path directory;
  private final double garbageRatio;
  private final double busyGarbageRatio;
  private final IdleDetector idleDetector;
  private final boolean inBackground;
  private final DisorderCounter disorder;

  private final ReentrantLock stepLock = new ReentrantLock();
  private final CompactionQueue queue;

  /** Whether background work is queued or running. It takes one thread, however slow a step is. */
  private final AtomicBoolean scheduled = new AtomicBoolean();

  /** Whether a round was requested after the latest background step began. */
  private volatile boolean requested;

  private final AtomicBoolean idleCheckScheduled = new AtomicBoolean();
  private final Set<Segment> damaged = ConcurrentHashMap.newKeySet();
  private @Nullable CompactionRound round;
  private List<Segment> victims = List.of();
  private long began;

  /** Whether compaction is blocked by lack of disk space; used to report that only once. */
  private boolean waitingForSpace;

  private volatile boolean closed;

  /** Whether writes have paused, in which case the lower garbage ratio applies. */
  private volatile boolean idle;

  /** Whether there is so much garbage that writers must help to compact. */
  private volatile boolean behind;

  Compactor(
      MmapOptions options,
      CompactionContext context,
      DisorderCounter disorder,
      CompactionQueue queue) {
    this.context = context;
    this.platform = options.platform();
    this.listener = options.listener();
    this.directory = options.directory();
    this.garbageRatio = options.garbageRatio();
    this.busyGarbageRatio = options.busyGarbageRatio();
    this.idleDetector = new IdleDetector(context.log()::appended, context.segmentBytes() / 16);
    this.inBackground = options.compactInBackground();
    this.disorder = disorder;
    this.queue = queue;
  }

  private interface Selector {
    List<Segment> of(CompactionPlan plan);
  }

  /** Starts a background round if any segment needs compaction. */
  void maybeCompact() {
    if (inBackground && !closed) {
      CompactionPlan plan = plan();
      behind = isBehind(plan);
      if (!chooseNow(plan).isEmpty()) {
        wake();
      }
    }
  }

  private boolean isBehind(CompactionPlan plan) {
    return plan.hasGarbage((1 + busyGarbageRatio) / 2, MAX_LAG_SEGMENTS * context.segmentBytes());
  }

  /** Runs compaction steps in a thread that is about to write, if compaction has fallen behind. */
  void throttle(long bytes) {
    if (behind) {
      long start = platform.clock().nanos();
      try {
        for (long done = 0; behind && done <= bytes; done += BYTES_PER_WRITER_STEP) {
          behind = step(this::chooseNow) && behind;
        }
      } catch (IOException | RuntimeException e) {
        behind = false; // do not fail the caller's write
        listener.backgroundFailed(e);
      }
      listener.stalled(platform.clock().nanos() - start);
    }
  }

  /** Schedules a check that truncates spare files and compacts further if writes have paused. */
  void scheduleIdleCheck() {
    if (!closed && idleCheckScheduled.compareAndSet(false, true)) {
      idleDetector.checkIdle();
      platform.scheduler().schedule(this::onIdleCheck, IdleDetector.CHECK_INTERVAL);
    }
  }

  private void onIdleCheck() {
    idleCheckScheduled.set(false);
    idle = idleDetector.checkIdle();
    try {
      truncateSpares(idle ? 0 : SpareSegments.MAX, -1);
    } catch (IOException e) {
      listener.backgroundFailed(e);
    }
    context.leakDetector().check();
    maybeCompact();
  }

  /** Truncates the spare files beyond {@code max} that no other thread can be reading. */
  private void truncateSpares(int max, int ticket) throws IOException {
    context.files().truncateSpares(max, context.gate().emptyStripes(ticket));
    if (context.files().hasSpares()) {
      scheduleIdleCheck();
    }
  }

  private long minGarbageBytes() {
    return context.segmentBytes() / 4;
  }

  private void wake() {
    requested = true;
    if (!closed && scheduled.compareAndSet(false, true)) {
      queue.add(() -> work(null));
    }
  }

  /**
   * Runs one background step. The engine's turn ends with its round, even if a writer has finished
   * that round and begun another.
   *
   * @param turn the round that this turn has worked on, or null in its first step
   */
  private void work(@Nullable CompactionRound turn) {
    requested = false;
    boolean hasMore = false;
    boolean continues = false;
    stepLock.lock();
    try {
      hasMore = (turn != null && turn != round) || step(this::chooseNow);
      CompactionRound current = round;
      if (current != null && (turn == null || turn == current)) {
        platform.scheduler().schedule(() -> work(current), PAUSE);
        continues = true;
      }
    } catch (IOException | RuntimeException e) {
      listener.backgroundFailed(e);
    } finally {
      stepLock.unlock();
      if (!continues) {
        scheduled.set(false);
        queue.ended();
        if (hasMore || requested) {
          wake();
        }
      }
    }
  }

  private List<Segment> chooseNow(CompactionPlan plan) {
    List<Segment> chosen =
        plan.byGarbage(idle ? garbageRatio : busyGarbageRatio, minGarbageBytes());
    boolean disorderly = disorder.count() > Math.max(1000, context.tables().entries() / 2);
    if (chosen.isEmpty() && disorderly) {
      chosen = plan.byDisorder();
      if (chosen.isEmpty()) {
        disorder.reset();
      }
    }
    if (chosen.isEmpty()) {
      idle = false;
      if (plan.hasGarbage(garbageRatio, minGarbageBytes()) || context.files().hasSpares()) {
        scheduleIdleCheck();
      }
    }
    return chosen;
  }

  /**
   * Rewrites every segment written before this call that is unordered or has enough garbage. The
   * caller passes its {@code CloseGate} ticket.
   */
  void compact(int ticket) throws IOException {
    sealOpenSegment();
    long lastId = context.manifest().current().nextSegment() - 1;
    while (step(plan -> plan.forFullCompaction(lastId))) {
      if (closed) {
        return;
      }
    }
    truncateSpares(0, ticket);
  }

  /**
   * Starts reclaiming the space of a dropped table. If the disk is nearly full, first seals the
   * active segment, because only sealed segments are compacted.
   */
  void tableDropped() throws IOException {
    if (usableBytes() < 2L * context.segmentBytes()) {
      try {
        sealOpenSegment();
      } catch (KvException e) {
        listener.backgroundFailed(e);
      }
      idle = true;
    }
    maybeCompact();
  }

  private void sealOpenSegment() throws IOException {
    context.writeLock().lock();
    try {
      context.log().checkWritable();
      context.log().rollIfWritten();
    } finally {
      context.writeLock().unlock();
    }
    context.roller().sealAll();
  }

  /** Runs one step, starting a new round if necessary. Returns false if there is nothing to do. */
  private boolean step(Selector selector) throws IOException {
    stepLock.lock();
    try {
      if (closed || (round == null && !begin(selector))) {
        return false;
      }
      CompactionRound current = round;
      if (current != null) {
        runStep(current);
        if (round == null) {
          behind = inBackground && isBehind(plan());
          idle = idle && idleDetector.checkIdle();
        }
      }
      return true;
    } finally {
      stepLock.unlock();
    }
  }

  private boolean begin(Selector selector) throws IOException {
    List<Segment> chosen = selector.of(plan());
    if (chosen.isEmpty() || context.manifest().isUncertain()) {
      return false;
    }
    chosen = fitting(chosen);
    if (chosen.isEmpty()) {
      return false;
    }
    long live = CompactionPlan.bytesToCopy(chosen);
    listener.compactionStarted(live);
    began = platform.clock().nanos();
    victims = chosen;
    round = new CompactionRound(context, chosen, lastSequence());
    return true;
  }

  /** Keeps the chosen segments whose copies fit on the disk; schedules a retry if none do. */
  private List<Segment> fitting(List<Segment> chosen) throws IOException {
    long bytesToCopy = CompactionPlan.bytesToCopy(chosen);
    if (bytesToCopy == 0 || usableBytes() >= bytesToCopy + context.segmentBytes()) {
      waitingForSpace = false;
      return chosen;
    }
    truncateSpares(0, -1);
    List<Segment> fitting =
        CompactionPlan.fitting(chosen, usableBytes() - context.segmentBytes() / 16);
    if (fitting.isEmpty()) {
      if (!waitingForSpace) {
        listener.hint(
            "Compaction is waiting for %s bytes of free disk space".formatted(bytesToCopy));
      }
      waitingForSpace = true;
      scheduleIdleCheck();
    }
    return fitting;
  }

  private long usableBytes() throws IOException {
    return platform.files().usableBytes(directory);
  }

  private long lastSequence() {
    context.writeLock().lock();
    try {
      return context.log().lastSequence();
    } finally {
      context.writeLock().unlock();
    }
  }

  private void runStep(CompactionRound current) throws IOException {
    boolean done = false;
    try {
      if (!current.step()) {
        long read = victims.stream().mapToLong(Segment::limit).sum();
        listener.compactionEnded(platform.clock().nanos() - began, read, current.written());
        round = null;
      }
      done = true;
    } catch (KvException e) {
      if (e.code() == ErrorCode.DAMAGED) {
        damaged.addAll(victims); // skip these segments until the engine is reopened
      }
      throw e;
    } catch (InternalError e) {
      damaged.addAll(victims);
      throw MapFaults.unreadable("compaction of " + directory, Outcome.NOT_APPLIED, e);
    } finally {
      if (!done) {
        abandon(current);
      }
    }
  }

  private void abandon(CompactionRound current) throws IOException {
    round = null;
    if (current.canAbort()) {
      current.abort();
    }
  }

  private CompactionPlan plan() {
    context.overwrites().trySettle();
    Manifest manifest = context.manifest().current();
    Set<Long> sealedIds = new HashSet<>();
    for (Manifest.SegmentEntry entry : manifest.segments()) {
      if (entry.sealed()) {
        sealedIds.add(entry.id());
      }
    }
    List<Segment> sealed = new ArrayList<>();
    long otherBytes = 0;
    long otherBirth = Long.MAX_VALUE;
    for (Segment segment : context.segments().all()) {
      if (sealedIds.contains(segment.id) && !damaged.contains(segment)) {
        sealed.add(segment);
      } else {
        otherBytes += segment.limit() < segment.capacity() ? segment.limit() : 0;
        otherBirth = Math.min(otherBirth, segment.birthSequence());
      }
    }
    return new CompactionPlan(sealed, otherBytes, otherBirth);
  }

  /** Returns the number of bytes that compaction could free. */
  long pendingBytes() {
    return plan().garbage();
  }

  /** A task during which no segment file may be deleted. */
  interface Action {
    void run() throws IOException;
  }

  void runPaused(Action action) throws IOException {
    stepLock.lock();
    try {
      action.run();
    } finally {
      stepLock.unlock();
    }
  }

  /** Stops background work. Aborts the current round if possible, and otherwise finishes it. */
  void close() throws IOException {
    stepLock.lock();
    try {
      closed = true;
      CompactionRound current = round;
      round = null;
      if (current != null) {
        if (current.canAbort()) {
          current.abort();
        } else {
          while (current.step()) {
            // The remaining phases are short.
          }
        }
      }
    } catch (KvException e) {
      listener.backgroundFailed(e);
    } finally {
      stepLock.unlock();
    }
  }

  /** Detects that writes have nearly stopped, by comparing the log's size between checks. */
  private static final class IdleDetector {
    static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final LongSupplier appended;
    private final long idleBytes;
    private volatile long lastAppended;

    /** The log is idle if {@code appended} grows by at most {@code idleBytes} between checks. */
    IdleDetector(LongSupplier appended, long idleBytes) {
      this.appended = appended;
      this.idleBytes = idleBytes;
      this.lastAppended = appended.getAsLong();
    }

    /** Returns whether the log has been idle since the previous call. */
    boolean checkIdle() {
      long now = appended.getAsLong();
      boolean quiet = now - lastAppended <= idleBytes;
      lastAppended = now;
      return quiet;
    }
  }
}
