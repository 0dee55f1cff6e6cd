package dev.quoin.kv.cluster.shard.snapshot;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.cluster.shard.snapshot.SnapshotManifest.SnapshotFile;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Serves a replica's snapshots to other replicas. Transfers of entries use {@link
 * DifferenceSource}. Transfers of files share one engine checkpoint, which is deleted after a
 * period without reads.
 *
 * <p>Thread-safe. Checkpoints are created and read on the platform's scheduler.
 */
public final class SnapshotSource implements SnapshotPeer, AutoCloseable {
  /** The replica state that snapshots are taken from. */
  public interface Origin {
    /** Returns the index of the last applied entry. */
    long applied();

    /** Writes a checkpoint to a directory that does not exist yet. */
    void checkpoint(Path target);

    /** Returns the active engine. */
    StorageEngine engine();

    /** Returns a state machine of the active engine. */
    KeyspaceStateMachine machine();

    /** Reports that some data of the active engine is unreadable. */
    void damaged(KvException cause);
  }

  private static final System.Logger LOG = System.getLogger(SnapshotSource.class.getName());

  private final ReplicaDirectory home;
  private final Origin origin;
  private final Platform platform;
  private final DifferenceSource differences;
  private final StructureCheck structure;

  @GuardedBy("this")
  private @Nullable CompletableFuture<SnapshotManifest> creating;

  @GuardedBy("this")
  private @Nullable Checkpoint current;

  @GuardedBy("this")
  private long usedAtNanos;

  @GuardedBy("this")
  private boolean closed;

  private record Checkpoint(SnapshotManifest manifest, Path directory, List<StorageFile> files) {}

  public SnapshotSource(ReplicaDirectory home, Origin origin, Platform platform) {
    this.home = home;
    this.origin = origin;
    this.platform = platform;
    this.differences = new DifferenceSource(origin, platform);
    this.structure = new StructureCheck(origin, platform);
  }

  @Override
  public synchronized CompletableFuture<SnapshotManifest> open(long index) {
    // Only reads keep a checkpoint, so that a peer that cannot store it gets a newer one in time.
    if (current != null && current.manifest().index() >= index) {
      return CompletableFuture.completedFuture(current.manifest());
    }
    if (creating != null) {
      return creating.copy();
    }
    CompletableFuture<SnapshotManifest> created = new CompletableFuture<>();
    creating = created;
    platform.scheduler().execute(() -> create(index, created));
    return created.copy();
  }

  private void create(long index, CompletableFuture<SnapshotManifest> created) {
    try {
      Checkpoint fresh = take(checkApplied(index));
      synchronized (this) {
        creating = null;
        releaseCheckpoint();
        current = fresh;
        usedAtNanos = platform.clock().nanos();
        if (closed) {
          releaseCheckpoint();
        }
      }
      created.complete(fresh.manifest());
    } catch (RuntimeException | IOException e) {
      synchronized (this) {
        creating = null;
      }
      created.completeExceptionally(known(e));
    }
  }

  /** Returns the applied index, or throws UNAVAILABLE if it is below {@code index}. */
  private long checkApplied(long index) {
    long applied = origin.applied();
    if (applied < index) {
      throw KvException.notApplied(
          ErrorCode.UNAVAILABLE,
          "this replica has only applied entries up to %s, but the snapshot must cover entry %s"
              .formatted(applied, index));
    }
    return applied;
  }

  private Checkpoint take(long applied) throws IOException {
    long id = platform.random().nextLong() >>> 1;
    Path directory = home.snapshot(id);
    List<StorageFile> opened = new ArrayList<>();
    boolean taken = false;
    try {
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
      Checkpoint fresh = new Checkpoint(new SnapshotManifest(id, applied, list), directory, opened);
      taken = true;
      return fresh;
    } finally {
      if (!taken) {
        remove(directory, opened);
      }
    }
  }

  @Override
  public CompletableFuture<SnapshotChunk> read(SnapshotChunk.Location location) {
    return async(() -> readNow(location));
  }

  @Override
  public CompletableFuture<Difference> compare(long index) {
    return async(() -> checkApplied(index))
        .thenCompose(applied -> structure.passed())
        .thenCompose(passed ->
            async(() -> {
              checkApplied(index);
              return differences.open();
            }));
  }

  @Override
  public CompletableFuture<DifferencePage> page(DifferencePage.Location location) {
    return async(() -> differences.page(location));
  }

  private interface Read<T> {
    T read() throws IOException;
  }

  private <T> CompletableFuture<T> async(Read<T> reading) {
    CompletableFuture<T> read = new CompletableFuture<>();
    platform
        .scheduler()
        .execute(() -> {
          try {
            read.complete(reading.read());
          } catch (RuntimeException | IOException e) {
            read.completeExceptionally(known(e));
          }
        });
    return read;
  }

  private synchronized SnapshotChunk readNow(SnapshotChunk.Location location) throws IOException {
    Checkpoint available = current;
    if (available == null || available.manifest().id() != location.id()) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND,
          "snapshot " + location.id() + " is no longer available; request a new one");
    }
    usedAtNanos = platform.clock().nanos();
    checkLocation(location, available.manifest().files());
    ByteBuffer content = ByteBuffer.allocate(location.length());
    available.files().get(location.file()).read(content, location.position());
    if (content.hasRemaining()) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED,
          "the snapshot file is shorter than its manifest says; cannot read chunk " + location);
    }
    return SnapshotChunk.of(location, UnsafeBytes.wrap(content.array()));
  }

  private static void checkLocation(SnapshotChunk.Location location, List<SnapshotFile> files) {
    boolean inside =
        location.file() >= 0
            && location.file() < files.size()
            && location.length() >= 0
            && location.length() <= SnapshotChunk.MAX_BYTES
            && location.position() >= 0
            && location.position() <= files.get(location.file()).length() - location.length();
    if (!inside) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "chunk " + location + " is outside the snapshot's files");
    }
  }

  /** Removes the snapshots that have not been read for {@code retention}. Call it regularly. */
  public synchronized void tick(Duration retention) {
    long nanos = retention.toNanos();
    differences.tick(nanos);
    if (current != null && platform.clock().nanos() - usedAtNanos >= nanos) {
      releaseCheckpoint();
    }
  }

  /** Returns whether a snapshot keeps the engine's obsolete files on disk. */
  public synchronized boolean isPinning() {
    return current != null || creating != null || differences.isOpen();
  }

  /** Returns whether a checkpoint is available on disk. */
  public synchronized boolean hasCheckpoint() {
    return current != null;
  }

  /** Deletes the checkpoint in the background. If that fails, the next startup deletes it. */
  @GuardedBy("this")
  private void releaseCheckpoint() {
    Checkpoint old = current;
    current = null;
    if (old != null) {
      platform.scheduler().execute(() -> remove(old.directory(), old.files()));
    }
  }

  private void remove(Path directory, List<StorageFile> opened) {
    try {
      for (StorageFile file : opened) {
        file.close();
      }
      home.remove(directory);
    } catch (IOException e) {
      LOG.log(
          Level.WARNING,
          "cannot delete the unused checkpoint " + directory + "; the next start removes it",
          e);
    }
  }

  private static KvException known(Exception e) {
    return e instanceof KvException known
        ? known
        : new KvException(
            ErrorCode.IO_ERROR, Outcome.NOT_APPLIED, "cannot read the snapshot: " + e, e);
  }

  /** Removes the snapshots, so that later reads fail with NOT_FOUND. Idempotent. */
  @Override
  public synchronized void close() {
    closed = true;
    releaseCheckpoint();
    differences.close();
  }
}
