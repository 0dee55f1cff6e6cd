package dev.quoin.kv.consensus.replica.snapshot;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.consensus.replica.snapshot.SnapshotManifest.SnapshotFile;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What hands a replica's state to others: one checkpoint of its engine at a time, shared by all who
 * ask, read in chunks as they are wanted, and removed when nobody has read it for a while; and what
 * is different, to those who have an older state.
 *
 * <p>Thread-safe. Checkpoints are made and chunks are read on the platform's scheduler.
 */
public final class SnapshotSource implements SnapshotPeer, AutoCloseable {
  /** The state that snapshots are taken of. */
  public interface Origin {
    /** Returns the last entry of the log that was applied. */
    long applied();

    /** Writes a checkpoint into a directory that does not exist. */
    void checkpoint(Path target);

    /** Returns the engine that counts. */
    StorageEngine engine();
  }

  private final ReplicaDirectory home;
  private final Origin origin;
  private final Platform platform;
  private final long keepNanos;
  private final SnapshotListener listener;
  private final DifferenceSource differences;
  private @Nullable CompletableFuture<SnapshotManifest> making;
  private @Nullable Held held;
  private long usedAtNanos;
  private boolean closed;

  private record Held(SnapshotManifest manifest, Path directory, List<StorageFile> files) {}

  /**
   * Makes a source that holds nothing yet.
   *
   * @param home where checkpoints are put
   * @param keep how long one is kept that nobody reads
   */
  public SnapshotSource(
      ReplicaDirectory home,
      Origin origin,
      Platform platform,
      Duration keep,
      SnapshotListener listener) {
    this.home = home;
    this.origin = origin;
    this.platform = platform;
    this.keepNanos = keep.toNanos();
    this.listener = listener;
    this.differences = new DifferenceSource(origin, platform);
  }

  @Override
  public synchronized CompletableFuture<SnapshotManifest> open(long index) {
    usedAtNanos = platform.clock().nanos();
    if (held != null && held.manifest().index() >= index) {
      return CompletableFuture.completedFuture(held.manifest());
    }
    if (making != null) {
      return making.copy();
    }
    CompletableFuture<SnapshotManifest> made = new CompletableFuture<>();
    making = made;
    platform.scheduler().execute(() -> make(index, made));
    return made.copy();
  }

  private void make(long index, CompletableFuture<SnapshotManifest> made) {
    try {
      Held fresh = take(checkApplied(index));
      synchronized (this) {
        making = null;
        letGo();
        held = fresh;
        usedAtNanos = platform.clock().nanos();
        if (closed) {
          letGo();
        }
      }
      made.complete(fresh.manifest());
    } catch (RuntimeException | IOException e) {
      synchronized (this) {
        making = null;
      }
      made.completeExceptionally(known(e));
    }
  }

  /** Returns the last entry that was applied, if {@code index} was. */
  private long checkApplied(long index) {
    long applied = origin.applied();
    if (applied < index) {
      throw KvException.notApplied(
          ErrorCode.UNAVAILABLE,
          "this replica has applied entry %s (expected: >= %s)".formatted(applied, index));
    }
    return applied;
  }

  private Held take(long applied) throws IOException {
    long id = platform.random().nextLong() >>> 1;
    Path directory = home.snapshot(id);
    List<StorageFile> opened = new ArrayList<>();
    boolean taken = false;
    try {
      long began = platform.clock().nanos();
      origin.checkpoint(directory);
      List<SnapshotFile> list = new ArrayList<>();
      for (Path path : home.files().list(directory)) {
        String name = path.getFileName().toString();
        if (!name.equals(EngineDirectory.LOCK)) {
          StorageFile file = home.files().open(path, OpenMode.READ);
          opened.add(file);
          list.add(new SnapshotFile(name, file.size()));
        }
      }
      Held fresh = new Held(new SnapshotManifest(id, applied, list), directory, opened);
      listener.taken(applied, fresh.manifest().bytes(), platform.clock().nanos() - began);
      taken = true;
      return fresh;
    } finally {
      if (!taken) {
        remove(directory, opened);
      }
    }
  }

  @Override
  public CompletableFuture<SnapshotChunk> read(SnapshotChunk.Place place) {
    return later(() -> readNow(place));
  }

  @Override
  public CompletableFuture<Difference> compare(long index) {
    return later(
        () -> {
          checkApplied(index);
          return differences.open();
        });
  }

  @Override
  public CompletableFuture<DifferencePage> page(DifferencePage.Place place) {
    return later(() -> differences.page(place));
  }

  private interface Reading<T> {
    T read() throws IOException;
  }

  private <T> CompletableFuture<T> later(Reading<T> reading) {
    CompletableFuture<T> read = new CompletableFuture<>();
    platform
        .scheduler()
        .execute(
            () -> {
              try {
                read.complete(reading.read());
              } catch (RuntimeException | IOException e) {
                read.completeExceptionally(known(e));
              }
            });
    return read;
  }

  private synchronized SnapshotChunk readNow(SnapshotChunk.Place place) throws IOException {
    Held here = held;
    if (here == null || here.manifest().id() != place.id()) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND, "snapshot " + place.id() + " is not kept any more: ask for another");
    }
    usedAtNanos = platform.clock().nanos();
    checkPlace(place, here.manifest().files());
    ByteBuffer content = ByteBuffer.allocate(place.length());
    here.files().get(place.file()).read(content, place.position());
    if (content.hasRemaining()) {
      throw KvException.notApplied(ErrorCode.DAMAGED, place + ": the file has become shorter");
    }
    Bytes bytes = UnsafeBytes.wrap(content.array());
    return SnapshotChunk.of(place, bytes);
  }

  private static void checkPlace(SnapshotChunk.Place place, List<SnapshotFile> files) {
    boolean inside =
        place.file() >= 0
            && place.file() < files.size()
            && place.length() >= 0
            && place.length() <= SnapshotChunk.MAX_BYTES
            && place.position() >= 0
            && place.position() <= files.get(place.file()).length() - place.length();
    if (!inside) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, place + " (expected: within the snapshot's files)");
    }
  }

  /** Removes what nobody has read for a while. To be called now and then. */
  public synchronized void tick() {
    differences.tick(keepNanos);
    if (held != null && platform.clock().nanos() - usedAtNanos >= keepNanos) {
      letGo();
    }
  }

  /** Returns whether there is a snapshot on disk. */
  public synchronized boolean holds() {
    return held != null;
  }

  /** What cannot be removed now is removed when the home is opened again. */
  private void letGo() {
    Held old = held;
    held = null;
    if (old == null) {
      return;
    }
    platform.scheduler().execute(() -> remove(old.directory(), old.files()));
  }

  private void remove(Path directory, List<StorageFile> opened) {
    try {
      for (StorageFile file : opened) {
        file.close();
      }
      home.remove(directory);
    } catch (IOException e) {
      listener.leftBehind(directory, ReplicaDirectory.failed(directory, e));
    }
  }

  private static KvException known(Exception e) {
    return e instanceof KvException known
        ? known
        : new KvException(
            ErrorCode.IO_ERROR, Outcome.NOT_APPLIED, "the snapshot cannot be read: " + e, e);
  }

  /** Removes the snapshot; whoever reads it is told NOT_FOUND. May be called twice. */
  @Override
  public synchronized void close() {
    closed = true;
    letGo();
    differences.close();
  }
}
