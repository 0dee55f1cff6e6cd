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
import org.jspecify.annotations.Nullable;

/**
 * Decides when to compact, and drives rounds of it: in the background by steps with a pause between
 * them, so that readers keep the processor and the disk; without pauses for who calls {@link
 * #compact}. There is one round at a time, whoever drives it.
 *
 * <p>What is garbage now will be more garbage soon while keys are overwritten, and then frees more
 * space for less copying. So garbage may grow while writes keep coming, up to a higher part of the
 * disk space than is left when they pause. Beyond a third one writers do a step of the work
 * themselves before each write, which is what bounds the disk space.
 */
final class Compactor {
  private static final Duration PAUSE = Duration.ofNanos(500_000);

  /** For so many bytes a writer does one step, which frees several times as many on average. */
  private static final long HELP = 64 << 10;

  /** How many segments of garbage there may be before writers help, however little is live. */
  private static final long LAG = 2L * CompactionPlan.ROUND;

  private final Compaction context;
  private final Platform platform;
  private final StorageListener listener;
  private final Path directory;
  private final double garbageRatio;
  private final double busyGarbageRatio;
  private final IdleDetector lull;
  private final boolean inBackground;
  private final DisorderCounter disorder;

  private final ReentrantLock stepping = new ReentrantLock();
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final AtomicBoolean watching = new AtomicBoolean();
  private final Set<Segment> damaged = ConcurrentHashMap.newKeySet();
  private @Nullable CompactionRound round;
  private List<Segment> victims = List.of();
  private long began;

  /** Whether there is no room to copy anything, which is told once. */
  private boolean waits;

  private volatile boolean closed;

  /** Whether writes paused, so that what is garbage will not become more of it. */
  private volatile boolean settling;

  /** Whether there is so much garbage that writers help. */
  private volatile boolean behind;

  Compactor(MmapOptions options, Compaction context, DisorderCounter disorder) {
    this.context = context;
    this.platform = options.platform();
    this.listener = options.listener();
    this.directory = options.directory();
    this.garbageRatio = options.garbageRatio();
    this.busyGarbageRatio = options.busyGarbageRatio();
    this.lull = new IdleDetector(context.log()::appended, context.segmentBytes() / 16);
    this.inBackground = options.compactInBackground();
    this.disorder = disorder;
  }

  /** Chooses what to rewrite; empty for nothing. */
  private interface Choice {
    List<Segment> of(CompactionPlan plan);
  }

  /** Begins a round in the background if there is something to do. */
  void consider() {
    if (inBackground && !closed) {
      CompactionPlan plan = plan();
      behind = isBehind(plan);
      if (!chooseNow(plan).isEmpty()) {
        wake(Duration.ZERO);
      }
    }
  }

  private boolean isBehind(CompactionPlan plan) {
    return plan.hasGarbage((1 + busyGarbageRatio) / 2, LAG * context.segmentBytes());
  }

  /** Makes a writer of so many bytes help when garbage grows faster than it is removed. */
  void awaitRoom(long bytes) {
    if (behind) {
      long start = platform.clock().nanos();
      try {
        for (long done = 0; behind && done <= bytes; done += HELP) {
          behind = step(this::chooseNow) && behind;
        }
      } catch (IOException | RuntimeException e) {
        behind = false; // the write itself may well succeed
        listener.backgroundFailed(e);
      }
      listener.stalled(platform.clock().nanos() - start);
    }
  }

  /** Looks again in a while whether writes have paused, and removes garbage if they have. */
  void watch() {
    if (!closed && watching.compareAndSet(false, true)) {
      lull.lasts();
      platform.scheduler().schedule(this::look, IdleDetector.WATCH);
    }
  }

  private void look() {
    watching.set(false);
    settling = lull.lasts();
    try {
      emptySpares(settling ? 0 : SpareSegments.MAX, -1);
    } catch (IOException e) {
      listener.backgroundFailed(e);
    }
    context.forgotten().look();
    consider();
  }

  /** Gives the disk its room back from those files that nobody but this caller may be reading. */
  private void emptySpares(int most, int ticket) throws IOException {
    context.files().emptySpares(most, context.gate().emptyStripes(ticket));
    if (context.files().hasSpares()) {
      watch();
    }
  }

  private long least() {
    return context.segmentBytes() / 4;
  }

  private void wake(Duration pause) {
    if (!closed && scheduled.compareAndSet(false, true)) {
      if (pause.isZero()) {
        platform.scheduler().execute(this::work);
      } else {
        platform.scheduler().schedule(this::work, pause);
      }
    }
  }

  private void work() {
    scheduled.set(false);
    try {
      if (step(this::chooseNow)) {
        wake(PAUSE);
      }
    } catch (IOException | RuntimeException e) {
      listener.backgroundFailed(e);
    }
  }

  private List<Segment> chooseNow(CompactionPlan plan) {
    List<Segment> chosen = plan.byGarbage(settling ? garbageRatio : busyGarbageRatio, least());
    boolean disorderly = disorder.count() > Math.max(1000, Parts.entries(context.tables()) / 2);
    if (chosen.isEmpty() && disorderly) {
      chosen = plan.byDisorder();
      if (chosen.isEmpty()) {
        disorder.reset();
      }
    }
    if (chosen.isEmpty()) {
      settling = false;
      if (plan.hasGarbage(garbageRatio, least()) || context.files().hasSpares()) {
        watch();
      }
    }
    return chosen;
  }

  /**
   * Rewrites all that is worth it and was written before this call.
   *
   * @param ticket of the caller, who is within the engine's gate
   */
  void compact(int ticket) throws IOException {
    sealOpenSegment();
    long lastId = context.manifest().current().nextSegment() - 1;
    while (step(plan -> plan.byAnything(lastId))) {
      if (closed) {
        return;
      }
    }
    emptySpares(0, ticket);
  }

  /**
   * Only sealed segments are compacted, so on a full disk a dropped table may be stuck in the open
   * one.
   */
  void tableDropped() throws IOException {
    if (usableBytes() < 2L * context.segmentBytes()) {
      try {
        sealOpenSegment();
      } catch (KvException e) {
        listener.backgroundFailed(e);
      }
      settling = true;
    }
    consider();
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

  /** Does one step of the round under way, or of a new one; false if there is nothing to do. */
  private boolean step(Choice choice) throws IOException {
    stepping.lock();
    try {
      if (closed || (round == null && !begin(choice))) {
        return false;
      }
      CompactionRound current = round;
      if (current != null) {
        stepOf(current);
        if (round == null) {
          behind = inBackground && isBehind(plan());
          settling = settling && lull.lasts();
        }
      }
      return true;
    } finally {
      stepping.unlock();
    }
  }

  private boolean begin(Choice choice) throws IOException {
    List<Segment> chosen = choice.of(plan());
    if (chosen.isEmpty() || context.manifest().isUncertain()) {
      return false;
    }
    chosen = fitting(chosen);
    if (chosen.isEmpty()) {
      return false;
    }
    long live = CompactionPlan.kept(chosen);
    listener.compactionStarted(live);
    began = platform.clock().nanos();
    victims = chosen;
    round = new CompactionRound(context, chosen, lastSequence());
    return true;
  }

  /** Leaves out what there is no room to copy; tries again in a while if that is all. */
  private List<Segment> fitting(List<Segment> chosen) throws IOException {
    long kept = CompactionPlan.kept(chosen);
    if (kept == 0 || usableBytes() >= kept + context.segmentBytes()) {
      waits = false;
      return chosen;
    }
    emptySpares(0, -1);
    List<Segment> fitting =
        CompactionPlan.fitting(chosen, usableBytes() - context.segmentBytes() / 16);
    if (fitting.isEmpty()) {
      if (!waits) {
        listener.hint(
            "compaction waits for disk space: it needs %s bytes beside what is there"
                .formatted(kept));
      }
      waits = true;
      watch();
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

  private void stepOf(CompactionRound current) throws IOException {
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
        damaged.addAll(victims); // left as they are until the engine is opened again
      }
      throw e;
    } catch (InternalError e) {
      damaged.addAll(victims);
      throw MapFaults.unreadable("compaction of " + directory, Outcome.NOT_APPLIED, e);
    } finally {
      if (!done) {
        giveUp(current);
      }
    }
  }

  private void giveUp(CompactionRound current) throws IOException {
    round = null;
    if (current.isRevocable()) {
      current.revoke();
    }
  }

  private CompactionPlan plan() {
    Manifest manifest = context.manifest().current();
    Set<Long> sealedIds = new HashSet<>();
    for (Manifest.SegmentEntry entry : manifest.segments()) {
      if (entry.sealed()) {
        sealedIds.add(entry.id());
      }
    }
    List<Segment> sealed = new ArrayList<>();
    long otherBytes = 0;
    long otherBorn = Long.MAX_VALUE;
    for (Segment segment : context.segments().all()) {
      if (sealedIds.contains(segment.id) && !damaged.contains(segment)) {
        sealed.add(segment);
      } else {
        otherBytes += segment.limit() < segment.capacity() ? segment.limit() : 0;
        otherBorn = Math.min(otherBorn, segment.born());
      }
    }
    return new CompactionPlan(sealed, otherBytes, otherBorn);
  }

  /** Returns how many bytes compaction would free. */
  long pendingBytes() {
    stepping.lock();
    try {
      return plan().garbage();
    } finally {
      stepping.unlock();
    }
  }

  /** Something during which no file of a segment is removed. */
  interface Action {
    void run() throws IOException;
  }

  /** Does something while compaction stands still. */
  void whileStill(Action action) throws IOException {
    stepping.lock();
    try {
      action.run();
    } finally {
      stepping.unlock();
    }
  }

  /** Ends background work; a round under way is given up if it can be, else finished. */
  void close() throws IOException {
    stepping.lock();
    try {
      closed = true;
      CompactionRound current = round;
      round = null;
      if (current != null) {
        if (current.isRevocable()) {
          current.revoke();
        } else {
          while (current.step()) {
            // to the end: what is left is quick
          }
        }
      }
    } catch (KvException e) {
      listener.backgroundFailed(e);
    } finally {
      stepping.unlock();
    }
  }
}
