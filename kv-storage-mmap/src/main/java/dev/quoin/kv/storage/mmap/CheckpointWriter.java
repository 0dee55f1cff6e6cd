package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.storage.mmap.segment.Manifest;
import dev.quoin.kv.storage.mmap.segment.ManifestFile;
import dev.quoin.kv.storage.mmap.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes a checkpoint by sealing all written segments and hard-linking them into the target
 * directory. Sealed segments are immutable, so both directories can share them.
 *
 * <p>On Windows it copies the segments, because a mapping would also hold the file's other hard
 * links.
 */
final class CheckpointWriter {
  private static final int COPY_BUFFER_BYTES = 128 << 10;

  private final EngineParts parts;
  private final FileStore files;

  CheckpointWriter(EngineParts parts) {
    this.parts = parts;
    this.files = parts.store();
  }

  void write(Path target) throws IOException {
    if (files.exists(target)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "checkpoint target " + target + " already exists");
    }
    Path parent = target.toAbsolutePath().getParent();
    if (parent == null || !files.exists(parent)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "the parent directory " + parent + " of the checkpoint target does not exist");
    }
    parts.compactor().runPaused(() -> copy(target));
  }

  /**
   * Compaction must be paused before the roll, or it could drop a record that only a later write
   * replaces.
   */
  private void copy(Path target) throws IOException {
    parts.writeLock().lock();
    try {
      parts.log().checkWritable();
      parts.log().rollIfWritten();
    } finally {
      parts.writeLock().unlock();
    }

    parts.roller().sealAll();
    Manifest manifest = parts.manifest().current();
    files.createPrivateDirectory(target);
    List<Manifest.SegmentEntry> sealed = new ArrayList<>();
    for (Manifest.SegmentEntry entry : manifest.segments()) {
      if (entry.sealed()) {
        parts.segments().byId(entry.id()).markShared();
        linkOrCopy(parts.files().path(entry.id()), target.resolve(SegmentFiles.name(entry.id())));
        sealed.add(entry);
      }
    }
    ManifestFile.create(files, target, manifest.withSegments(sealed));
    files.syncDirectory(target);
    EngineDirectory.mark(files, target, MmapEngine.NAME, Manifest.FORMAT);
  }

  /** Hard-links a segment, or copies it if linking fails, for example across file systems. */
  private void linkOrCopy(Path segment, Path target) throws IOException {
    if (!files.canChangeMappedFiles()) {
      // Neither store could delete a shared file while the other has it mapped.
      copy(segment, target);
      return;
    }
    try {
      files.link(segment, target);
    } catch (DiskFullException e) {
      throw e;
    } catch (IOException e) {
      try {
        copy(segment, target);
      } catch (IOException failed) {
        failed.addSuppressed(e);
        throw failed;
      }
    }
  }

  private void copy(Path segment, Path target) throws IOException {
    try (StorageFile from = files.open(segment, OpenMode.READ);
        StorageFile to = files.open(target, OpenMode.CREATE)) {
      ByteBuffer part = ByteBuffer.allocate(COPY_BUFFER_BYTES);
      long position = 0;
      while (from.read(part, position) > 0) {
        part.flip();
        int length = part.remaining();
        to.write(part, position);
        position += length;
        part.clear();
      }
      to.sync();
    }
  }
}
