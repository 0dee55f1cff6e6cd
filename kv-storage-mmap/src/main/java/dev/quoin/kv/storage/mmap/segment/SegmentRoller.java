package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.runtime.SpaceReserve;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Preallocates the next segment and seals full segments in the background, so that writers do not
 * wait for the syncs involved. A writer creates a segment itself only if none is ready.
 */
public final class SegmentRoller {
  /**
   * Number of full segments that may wait for sealing, until the log is synced or for up to {@code
   * SEAL_DELAY}. Sealing is deferred because its sync would slow down a burst of writes that did
   * not ask for durability.
   */
  private static final int MAX_UNSEALED = 16;

  /** At this backlog writers seal segments themselves, since only sealed ones can be compacted. */
  private static final int THROTTLE_BACKLOG = 2 * MAX_UNSEALED;

  private static final Duration SEAL_DELAY = Duration.ofSeconds(5);

  /** Measures the free disk space. */
  public interface Disk {
    /** Returns whether less is free than the engine keeps for compaction and deletes. */
    boolean isShort() throws IOException;
  }

  private final Platform platform;
  private final SegmentFiles files;
  private final SegmentSet segments;
  private final ManifestFile manifest;
  private final SpaceReserve reserve;
  private final Disk disk;
  private final int segmentBytes;
  private final StorageListener listener;

  private final ReentrantLock createLock = new ReentrantLock();
  private final ReentrantLock sealLock = new ReentrantLock();
  private final ConcurrentLinkedDeque<Segment> full = new ConcurrentLinkedDeque<>();
  private final BackgroundTask preparing;
  private final BackgroundTask sealing;
  private final BackgroundTask delayedSealing;
  private volatile @Nullable Segment prepared;
  private volatile boolean closed;
  private volatile boolean backlogged;
  private volatile long nextBirthSequence;

  private volatile Runnable onSealed = () -> {};

  public SegmentRoller(
      Platform platform,
      SegmentFiles files,
      SegmentSet segments,
      ManifestFile manifest,
      SpaceReserve reserve,
      Disk disk,
      int segmentBytes,
      StorageListener listener) {
    this.platform = platform;
    this.files = files;
    this.segments = segments;
    this.manifest = manifest;
    this.reserve = reserve;
    this.disk = disk;
    this.segmentBytes = segmentBytes;
    this.listener = listener;
    Scheduler scheduler = platform.scheduler();
    this.preparing =
        new BackgroundTask(scheduler, Duration.ZERO, this::work, listener::backgroundFailed);
    this.sealing =
        new BackgroundTask(
            scheduler, Duration.ZERO, () -> sealInBackground(0), listener::backgroundFailed);
    this.delayedSealing =
        new BackgroundTask(scheduler, SEAL_DELAY, sealing::request, listener::backgroundFailed);
  }

  public void onSealed(Runnable callback) {
    onSealed = callback;
  }

  /**
   * Returns the preallocated segment, after creating one of at least {@code capacity} bytes if
   * there is none. It stays the next segment until {@link #rolled}.
   */
  Segment next(int capacity, long lastSequence) throws IOException {
    createLock.lock();
    try {
      Segment ready = prepared;
      if (ready == null) {
        ready = createSegment(Math.max(segmentBytes, capacity), lastSequence);
        prepared = ready;
      }
      return ready;
    } finally {
      createLock.unlock();
    }
  }

  /** Records that the log has left a full segment for the {@link #next} one. */
  void rolled(Segment segment, long lastSequence) {
    nextBirthSequence = lastSequence;
    prepared = null;
    full(segment);
    wake();
  }

  /** Queues a full segment for sealing. */
  public void full(Segment segment) {
    full.add(segment);
    backlogged = full.size() >= THROTTLE_BACKLOG;
  }

  /** Seals segments in the calling writer's thread if background sealing is far behind. */
  public void throttle() {
    if (backlogged) {
      long began = platform.clock().nanos();
      backlogged = false; // after a failure, retry only when the next segment fills
      try {
        sealDownTo(THROTTLE_BACKLOG - 1);
      } catch (IOException e) {
        listener.backgroundFailed(e);
      }
      listener.stalled(platform.clock().nanos() - began);
    }
  }

  /** Returns the full segments that are not yet sealed, oldest first. */
  public List<Segment> unsealed() {
    return new ArrayList<>(full);
  }

  /** Starts the background work for a log that ends at this sequence number. */
  public void start(long lastSequence) {
    nextBirthSequence = lastSequence;
    wake();
  }

  private void wake() {
    preparing.request();
    if (!full.isEmpty()) {
      delayedSealing.request();
    }
  }

  /** Seals the full segments without further delay, which costs little once they are synced. */
  void synced() {
    if (!full.isEmpty()) {
      sealing.request();
    }
  }

  private void work() throws IOException {
    prepare();
    sealInBackground(MAX_UNSEALED);
  }

  private void prepare() throws IOException {
    createLock.lock();
    try {
      if (prepared == null && !closed && reserve.isWhole()) {
        prepared = createSegment(segmentBytes, nextBirthSequence);
      }
    } catch (DiskFullException e) {
      listener.backgroundFailed(e); // not retried: a writer creates the segment when it needs one
    } finally {
      createLock.unlock();
    }
  }

  /**
   * Creates a segment and adds it to the manifest. A preallocated segment gets a lower birth
   * sequence than necessary, because its predecessor is still being written; this is harmless.
   */
  public Segment createSegment(int capacity, long birthSequence) throws IOException {
    long id = nextId();
    // A reused file keeps all of its blocks. On a full disk, those are the space that compaction
    // has borrowed, and nothing could free them until the log has filled the segment.
    boolean mayReuse = files.hasSpares() && !disk.isShort();
    Segment segment = files.create(new SegmentHeader(id, false, birthSequence), capacity, mayReuse);
    boolean entered = false;
    try {
      segments.add(segment);
      manifest.update(now -> now.withSegment(new Manifest.SegmentEntry(id, false, 0, capacity)));
      entered = true;
    } finally {
      if (!entered && !manifest.isUncertain()) {
        segments.remove(List.of(segment));
        files.delete(segment);
      }
    }
    return segment;
  }

  /** Durably allocates a segment ID whose slot is free. */
  long nextId() throws IOException {
    long[] id = new long[1];
    manifest.update(now -> {
      long next = now.nextSegment();
      while (segments.at(Address.of((int) (next & (Address.SLOTS - 1)), 0)) != null) {
        next++;
      }
      id[0] = next;
      return now.withNextSegment(next + 1);
    });
    return id[0];
  }

  public void sealAll() throws IOException {
    sealDownTo(0);
  }

  /** Seals the oldest full segments until at most {@code left} remain. */
  private void sealDownTo(int left) throws IOException {
    while (sealOldest(left, false)) {
      // Release the lock after each segment, so that other threads can seal too.
    }
  }

  private void sealInBackground(int left) throws IOException {
    while (sealOldest(left, true)) {
      // Stops early if the roller is closed.
    }
  }

  private boolean sealOldest(int left, boolean unlessClosed) throws IOException {
    sealLock.lock();
    try {
      if (full.size() <= left || (unlessClosed && closed)) {
        return false;
      }
      seal(full.getFirst());
      full.removeFirst();
      onSealed.run();
      return true;
    } finally {
      sealLock.unlock();
    }
  }

  private void seal(Segment segment) throws IOException {
    segment.cut();
    int length = segment.limit();
    manifest.update(
        now -> now.withSegment(new Manifest.SegmentEntry(segment.id, true, length, length)));
    segment.closeFile();
  }

  /** Ends background work without waiting for it. */
  public void stop() {
    closed = true;
    preparing.close();
    sealing.close();
    delayedSealing.close();
  }

  /** Stops and awaits background work. Returns the unused preallocated segment, if any. */
  public @Nullable Segment close() {
    stop();
    createLock.lock();
    sealLock.lock();
    try {
      Segment unused = prepared;
      prepared = null;
      return unused;
    } finally {
      sealLock.unlock();
      createLock.unlock();
    }
  }

  Path directory() {
    return files.directory;
  }
}
