package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.internal.engine.PageCache;
import dev.quoin.kv.spi.runtime.MapFaults;
import dev.quoin.kv.storage.mmap.segment.IoErrors;
import dev.quoin.kv.storage.mmap.segment.Manifest;
import dev.quoin.kv.storage.mmap.segment.Segment;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Closes an engine: stops background work, syncs all data, and saves the indexes to speed up the
 * next open. If an earlier sync failed, it writes nothing and throws.
 */
final class EngineCloser {
  private final EngineParts parts;

  EngineCloser(EngineParts parts) {
    this.parts = parts;
  }

  void close() {
    boolean stopped = false;
    try {
      parts.compactor().close();
      parts.saver().close();
      Segment unused = parts.roller().close();
      parts.merger().close();
      stopMappedAppends();
      stopped = true;
      deleteSpares();
      KvException failed = parts.log().failure();
      if (failed != null) {
        throw KvException.inDoubt(
            failed.code(), "the most recent writes may be lost: " + failed.getMessage(), failed);
      }
      if (!parts.options().readOnly()) {
        persist(unused);
      }
    } catch (IOException e) {
      throw KvException.inDoubt(
          IoErrors.code(e), "cannot close the engine at " + parts.directory().path() + ": " + e, e);
    } catch (InternalError e) {
      throw MapFaults.unreadable(parts.directory().path().toString(), Outcome.IN_DOUBT, e);
    } finally {
      release(stopped);
    }
  }

  private void deleteSpares() {
    try {
      parts.files().deleteAllSpares();
    } catch (IOException e) {
      parts.options().listener().backgroundFailed(e); // the next open deletes them
    }
  }

  private void stopMappedAppends() {
    parts.writeLock().lock();
    try {
      parts.log().stopMappedAppends();
    } finally {
      parts.writeLock().unlock();
    }
  }

  /** A segment that cannot be truncated must not leave the later ones unsynced. */
  private void sealFullSegments() throws IOException {
    try {
      parts.roller().sealAll();
    } catch (IOException e) {
      try {
        for (Segment segment : parts.roller().unsealed()) {
          segment.force();
        }
        parts.log().active().force();
      } catch (IOException syncFailure) {
        e.addSuppressed(syncFailure);
      }
      throw e;
    }
  }

  private void persist(@Nullable Segment unused) throws IOException {
    sealFullSegments();
    Segment active = parts.log().active();
    int end = parts.log().end();
    int capacity = active.capacity();
    active.limitTo(end);
    active.cut();
    Manifest manifest =
        parts
            .manifest()
            .update(now -> {
              Manifest next =
                  now.withSegment(new Manifest.SegmentEntry(active.id, false, end, capacity));
              return unused == null
                  ? next
                  : next.withSegments(
                      next.segments().stream().filter(entry -> entry.id() != unused.id).toList());
            });
    if (unused != null) {
      parts.files().delete(unused);
    }

    // Only now that the data is durable, because a merge can run out of memory or find damage.
    parts.saver().saveOnClose(manifest);
  }

  /** Unmaps the segments only if all background work is known to have stopped. */
  private void release(boolean stopped) {
    PageCache.unregister(parts.segments());
    try {
      for (Segment segment : parts.segments().all()) {
        if (stopped) {
          segment.release();
        } else {
          segment.closeFile();
        }
      }
      parts.budget().close();
      if (stopped) {
        // The application may reopen the store while it still refers to this engine.
        parts.tables().all().forEach(table -> table.index.clear());
        parts.merger().clear();
      }
      parts.merger().versions().close();
    } catch (IOException e) {
      parts.options().listener().backgroundFailed(e);
    } finally {
      parts.directory().close();
    }
  }
}
