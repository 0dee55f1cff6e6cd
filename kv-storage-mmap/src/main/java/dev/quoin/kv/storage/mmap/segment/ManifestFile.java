package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.SpaceReserve;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The manifest file. Updates are serialized, and may use the space reserve so that data can be
 * removed from a full disk. After a failed update, the file is read back. If it still holds the old
 * manifest, the update had no effect. Otherwise it is unknown which version would survive a power
 * loss, and all further updates are rejected.
 */
public final class ManifestFile {
  public static final String NAME = "MANIFEST";

  private final FileStore files;
  private final SpaceReserve reserve;
  private final Path path;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile Manifest current;
  private volatile boolean uncertain;
  private volatile Consumer<Throwable> onUncertain = ignored -> {};

  private ManifestFile(FileStore files, SpaceReserve reserve, Path path, Manifest current) {
    this.files = files;
    this.reserve = reserve;
    this.path = path;
    this.current = current;
  }

  public static void create(FileStore files, Path directory, Manifest first) throws IOException {
    files.replace(directory.resolve(NAME), first.encode());
  }

  public static ManifestFile open(
      FileStore files, SpaceReserve reserve, Path directory, DamageReports damages)
      throws IOException {
    Path path = directory.resolve(NAME);
    if (!files.exists(path)) {
      throw damages.at(path, 0, "the file is missing");
    }
    Manifest manifest = Manifest.decode(files.readAll(path));
    if (manifest == null) {
      throw damages.at(path, 0, "manifest checksum mismatch");
    }
    return new ManifestFile(files, reserve, path, manifest);
  }

  /** Returns an instance for a manifest that salvage has read or reconstructed. */
  public static ManifestFile of(
      FileStore files, SpaceReserve reserve, Path directory, Manifest manifest) {
    return new ManifestFile(files, reserve, directory.resolve(NAME), manifest);
  }

  /** Sets the callback to run when it becomes unknown which manifest version is durable. */
  public void onUncertain(Consumer<Throwable> callback) {
    onUncertain = callback;
  }

  public Manifest current() {
    return current;
  }

  /** Returns whether the durable version is unknown, in which case no file may be deleted. */
  public boolean isUncertain() {
    return uncertain;
  }

  /** Applies a change durably and increments the generation. */
  public Manifest update(UnaryOperator<Manifest> change) throws IOException {
    lock.lock();
    try {
      if (uncertain) {
        throw new IOException(
            "cannot update " + path + " because an earlier update failed; reopen the engine");
      }
      Manifest next = change.apply(current).withGeneration(current.generation() + 1);
      byte[] content = next.encode();
      try {
        reserve.run(() -> files.replace(path, content));
      } catch (IOException | RuntimeException | Error e) {
        uncertain = true;
        try {
          uncertain = !holdsCurrent();
        } finally {
          if (uncertain) {
            onUncertain.accept(e);
          }
        }
        throw e;
      }
      current = next;
      return next;
    } finally {
      lock.unlock();
    }
  }

  /** Throws DAMAGED if the file differs from the manifest in memory. */
  public void verify(DamageReports damages) throws IOException {
    lock.lock();
    try {
      if (!uncertain && !holdsCurrent()) {
        throw damages.at(path, 0, "the manifest on disk differs from the one last written");
      }
    } finally {
      lock.unlock();
    }
  }

  /** Like {@link #update}, but reports a failure as a {@link KvException}. */
  public Manifest updateUnchecked(UnaryOperator<Manifest> change) {
    try {
      return update(change);
    } catch (IOException e) {
      ErrorCode code = IoErrors.code(e);
      throw uncertain
          ? KvException.inDoubt(code, "cannot replace " + path + ": " + e, e)
          : KvException.notApplied(code, "cannot replace " + path + ": " + e, e);
    }
  }

  private boolean holdsCurrent() {
    try {
      return Arrays.equals(files.readAll(path), current.encode());
    } catch (IOException e) {
      return false;
    }
  }
}
