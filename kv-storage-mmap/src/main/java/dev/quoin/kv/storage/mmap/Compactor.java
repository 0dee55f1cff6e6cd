package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.MapFaults;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.storage.mmap.index.IndexFile;
import dev.quoin.kv.storage.mmap.segment.CompactionPlan;
import dev.quoin.kv.storage.mmap.segment.Manifest;
import dev.quoin.kv.storage.mmap.segment.Segment;
import dev.quoin.kv.storage.mmap.segment.SpareSegments;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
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

  /** A damaged segment pins tombstones, and may be compactable once its bad entry is deleted. */
  private static final Duration DAMAGE_RETRY_DELAY = Duration.ofMinutes(1);

  /** A throttled writer runs one step per this many bytes; a step usually frees much more. */
  private static final long BYTES_PER_WRITER_STEP = 64 << 10;

  /** Garbage, in segments, below which writers are never throttled, however little data is live. */
  private static final long MAX_LAG_SEGMENTS = 2L * CompactionPlan.ROUND;

  private final CompactionContext context;
  private final Platform platform;
  private final StorageListener listener;
  private final MmapOptions options;
  private final IdleDetector idleDetector;
  private final DisorderCounter disorder;

  private final ReentrantLock stepLock = new ReentrantLock();
  private final CompactionQueue queue;
  private final RoundInput input = new RoundInput();

  /** Whether background work is queued or running. It takes one thread, however slow a step is. */
  private final AtomicBoolean scheduled = new AtomicBoolean();

  /** Whether a round was requested after the latest background step began. */
  private volatile boolean requested;

  /** Also resumes compaction after a failure. */
  private final BackgroundTask idleCheck;

  /** When the compaction of a segment last failed because of its content. */
  private final Map<Segment, Long> damaged = new ConcurrentHashMap<>();

  private volatile @Nullable CompactionRound round;
  private long began;

  /** Whether compaction is blocked by lack of disk space; used to report that only once. */
  private boolean waitingForSpace;

  private volatile boolean closed;
  private volatile LongConsumer onRoundEnded = copiedBytes -> {};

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
    this.idleDetector = new IdleDetector(context.log()::appended, context.segmentBytes() / 16);
    this.disorder = disorder;
    this.queue = queue;
    this.options = options;
    this.idleCheck =
        new BackgroundTask(
            platform.scheduler(),
            IdleDetector.CHECK_INTERVAL,
            this::onIdleCheck,
            listener::backgroundFailed);
  }

  private interface Selector {
    List<Segment> of(CompactionPlan plan);
  }

  /** Sets a callback that runs before the next round can begin, with the bytes that were copied. */
  void onRoundEnded(LongConsumer callback) {
    onRoundEnded = callback;
  }

  /** Starts a background round if any segment needs compaction. */
  void maybeCompact() {
    if (options.compactInBackground() && !closed) {
      CompactionPlan plan = plan();
      behind = isBehind(plan);
      if (!chooseNow(plan).isEmpty() || round != null) {
        wake();
      }
    }
  }

  private boolean isBehind(CompactionPlan plan) {
    return plan.hasGarbage(
        (1 + options.busyGarbageRatio()) / 2, MAX_LAG_SEGMENTS * context.segmentBytes());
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

  /**
   * Runs one round in the opening thread if garbage exceeds the limit for sustained writes, because
   * the process may end before background compaction gets that far. The round copies at most one
   * segment's worth of live data. Never throws.
   */
  void compactOnOpen() {
    if (!options.compactInBackground()) {
      return;
    }
    Selector selector =
        plan ->
            plan.fitting(
                plan.byGarbage(options.busyGarbageRatio(), minGarbageBytes()),
                context.segmentBytes());
    stepLock.lock();
    try {
      runRound(selector);
    } catch (IOException | RuntimeException | Error e) {
      listener.backgroundFailed(e);
    } finally {
      stepLock.unlock();
    }
  }

  /** Runs a round to its end. Returns false if there is nothing to do. Needs the step lock. */
  private boolean runRound(Selector selector) throws IOException {
    if (!step(selector)) {
      return false;
    }
    while (round != null && step(selector)) {
      // Finish the round.
    }
    return true;
  }

  /** Schedules a check that deletes spare files and compacts further if writes have paused. */
  void scheduleIdleCheck() {
    idleCheck.request();
  }

  private void onIdleCheck() throws IOException {
    idle = idleDetector.checkIdle();
    deleteSpares(idle ? 0 : SpareSegments.MAX);
    context.leakDetector().check();
    damaged.values().removeIf(at -> platform.clock().nanos() - at > DAMAGE_RETRY_DELAY.toNanos());
    maybeCompact();
  }

  private boolean deleteSpares(int max) throws IOException {
    boolean deleted = context.files().deleteSpares(max);
    if (context.files().hasSpares()) {
      scheduleIdleCheck();
    }
    return deleted;
  }

  private long minGarbageBytes() {
    return context.segmentBytes() / 4;
  }

  private void wake() {
    requested = true;
    if (!closed && scheduled.compareAndSet(false, true)) {
      try {
        queue.add(() -> work(null));
      } catch (Error e) {
        scheduled.set(false);
        throw e;
      }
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
    try {
      hasMore = (turn != null && turn != round) || step(this::chooseNow);
      CompactionRound current = round;
      if (current != null && !closed && (turn == null || turn == current)) {
        platform.scheduler().schedule(() -> work(current), PAUSE);
        continues = true;
      }
    } catch (IOException | RuntimeException | Error e) {
      scheduleIdleCheck();
      listener.backgroundFailed(e);
    } finally {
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
        plan.byGarbage(
            idle ? options.garbageRatio() : options.busyGarbageRatio(), minGarbageBytes());
    boolean disorderly = disorder.count() > Math.max(1000, context.tables().entries() / 2);
    if (chosen.isEmpty() && disorderly && !context.files().hasPinnedSpares()) {
      chosen = chooseForOrder(plan);
      if (chosen.isEmpty()) {
        disorder.reset();
      }
    }
    if (chosen.isEmpty()) {
      idle = false;
      if (plan.hasGarbage(options.garbageRatio(), minGarbageBytes())
          || context.files().hasSpares()) {
        scheduleIdleCheck();
      }
    }
    return chosen;
  }

  /**
   * Sorting speeds up scans but frees nothing, and an open snapshot, such as that of the backup
   * whose scan has asked for it, keeps the unsorted files beside their copies. So a round takes at
   * most a quarter of the space that writes may use, and the next waits until readers release its
   * files.
   */
  private List<Segment> chooseForOrder(CompactionPlan plan) {
    try {
      Headroom headroom = Headroom.measure(options, context.segments());
      return plan.fitting(plan.byDisorder(), headroom.surplusBytes() / 4);
    } catch (IOException e) {
      listener.backgroundFailed(e);
      return List.of();
    }
  }

  /**
   * Rewrites every segment written before this call that is unordered or has enough garbage.
   * Returns early if the engine closes.
   */
  void compact() throws IOException {
    runPaused(this::sealOpenSegment);
    long lastId = context.manifest().current().nextSegment() - 1;
    long lastSequence = context.log().lastSequence();
    Selector selector = plan -> plan.forFullCompaction(lastId, lastSequence);
    while (stepOrFail(selector)) {
      // Other threads can take the step lock in between.
    }
    deleteSpares(0);
  }

  /** Like {@link #step}, but throws NO_SPACE if no selected segment fits on the disk. */
  private boolean stepOrFail(Selector selector) throws IOException {
    stepLock.lock();
    try {
      boolean stepped = step(selector);
      if (!stepped && waitingForSpace && !closed) {
        throw KvException.notApplied(
            ErrorCode.NO_SPACE,
            "the disk has no room to compact "
                + options.directory()
                + "; free disk space, drop a keyspace, or close old cursors and snapshots");
      }
      return stepped;
    } finally {
      stepLock.unlock();
    }
  }

  /**
   * Frees disk space in the calling thread, with at most one round. Returns whether it made
   * progress.
   */
  boolean reclaim() {
    stepLock.lock();
    try {
      if (closed || !options.compactInBackground()) {
        return false;
      }
      if (deleteSpares(0)) {
        return true;
      }
      long start = platform.clock().nanos();
      context.roller().sealAll();
      Selector selector = plan -> plan.forFullDisk(Headroom.DELETE_RATIO * 3 / 4);
      if (!runRound(selector) && !(sealOpenSegmentIfWasteful() && runRound(selector))) {
        return false;
      }
      deleteSpares(0);
      listener.stalled(platform.clock().nanos() - start);
      return true;
    } catch (IOException | KvException e) {
      listener.backgroundFailed(e);
      return false;
    } finally {
      stepLock.unlock();
    }
  }

  private boolean sealOpenSegmentIfWasteful() throws IOException {
    Headroom headroom = Headroom.measure(options, context.segments());
    long live = context.log().active().live();
    boolean wasteful =
        context.log().end() - live > headroom.segmentBytes() / 4 && live <= headroom.usableBytes();
    if (wasteful) {
      sealOpenSegment();
    }
    return wasteful;
  }

  /**
   * Starts reclaiming the space of a dropped table. If the disk is nearly full, first seals the
   * active segment, because only sealed segments are compacted.
   */
  void tableDropped() throws IOException {
    if (platform.files().usableBytes(options.directory()) < 2L * context.segmentBytes()) {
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
      context.gate().checkOpen();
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
          behind = options.compactInBackground() && isBehind(plan());
          idle = idle && idleDetector.isIdle();
          deleteSpares(idle ? 0 : SpareSegments.MAX);
          onRoundEnded.accept(current.written());
        }
      }
      return true;
    } finally {
      stepLock.unlock();
    }
  }

  private boolean begin(Selector selector) throws IOException {
    CompactionPlan plan = plan();
    List<Segment> wanted = selector.of(plan);
    if (wanted.isEmpty()) {
      waitingForSpace = false;
      return false;
    }
    Headroom headroom = Headroom.measure(options, context.segments());
    if (headroom.surplusBytes() < 2 * plan.bytesToCopy(wanted)) {
      deleteSpares(0);
      IndexFile.delete(platform.files(), options.directory());
      headroom = Headroom.measure(options, context.segments());
    }
    List<Segment> chosen = fitting(plan, wanted, headroom);
    if (chosen.isEmpty()) {
      if (!waitingForSpace) {
        listener.hint(
            "Compaction is waiting for %s bytes of free disk space"
                .formatted(headroom.compactionBytes()));
      }
      waitingForSpace = true;
      scheduleIdleCheck();
      return false;
    }
    waitingForSpace = false;
    if (context.files().coldReads().seesMisses()) {
      chosen = input.limit(chosen);
    }
    if (headroom.usableBytes() - plan.bytesToCopy(chosen) > headroom.bytesToLeave(false)) {
      chosen = plan.withSmall(chosen, headroom.segmentBytes() / 8);
    }
    listener.compactionStarted(plan.bytesToCopy(chosen));
    began = platform.clock().nanos();
    round = new CompactionRound(context, chosen, headroom.segmentBytes());
    return true;
  }

  /**
   * A round leaves half of the free space to writers if it can. It must do so while readers keep
   * earlier victims on disk, because they may keep these too.
   */
  private List<Segment> fitting(CompactionPlan plan, List<Segment> wanted, Headroom headroom) {
    long half = headroom.usableBytes() / 2;
    long most =
        Math.min(headroom.compactionBytes(), headroom.usableBytes() - headroom.segmentBytes() / 16);
    return plan.fitting(wanted, context.files().hasSpares() ? half : Math.max(half, most));
  }

  private void runStep(CompactionRound current) throws IOException {
    try {
      if (!current.step()) {
        round = null;
        if (current.hasLostInput()) {
          input.wasEvicted();
        } else if (!current.isAborted()) {
          long read = current.victims().stream().mapToLong(Segment::limit).sum();
          listener.compactionEnded(platform.clock().nanos() - began, read, current.written());
        }
      }
    } catch (IOException | RuntimeException | Error e) {
      current.abort();
      scheduleIdleCheck();
      if (isPermanent(e)) {
        current.suspects().forEach(segment -> damaged.put(segment, platform.clock().nanos()));
      }
      if (current.isAborted() ? !current.step() : isPermanent(e)) {
        round = null;
      }
      if (e instanceof InternalError fault) {
        throw MapFaults.unreadable(
            "compaction of " + options.directory(), Outcome.NOT_APPLIED, fault);
      }
      throw e;
    }
  }

  private static boolean isPermanent(Throwable failure) {
    return failure instanceof KvException known
        ? known.code() == ErrorCode.DAMAGED
        : failure instanceof RuntimeException || failure instanceof InternalError;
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
      if (sealedIds.contains(segment.id) && !damaged.containsKey(segment)) {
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

  /** Runs a task while compaction is paused, unless a round is in progress or the engine closes. */
  void runIfBetweenRounds(Runnable task) {
    stepLock.lock();
    try {
      if (round == null && !closed) {
        task.run();
      }
    } finally {
      stepLock.unlock();
    }
  }

  /** Ends background work without waiting for it. */
  void stop() {
    closed = true;
    idleCheck.close();
  }

  /** Stops background work. Aborts the current round if possible, and otherwise finishes it. */
  void close() {
    stop();
    stepLock.lock();
    try {
      CompactionRound current = round;
      round = null;
      if (current != null) {
        current.abort();
        while (current.step()) {
          // The remaining phases are short.
        }
      }
    } catch (IOException | KvException | InternalError e) {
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
      boolean quiet = isIdle();
      lastAppended = appended.getAsLong();
      return quiet;
    }

    boolean isIdle() {
      return appended.getAsLong() - lastAppended <= idleBytes;
    }
  }
}
