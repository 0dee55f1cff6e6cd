package dev.quoin.kv.storage.mmap.index;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A {@link View} that readers have pinned. They ask for the view at every use and keep none of its
 * inner nodes, so that ending a version frees its memory at once. Thread-safe.
 */
public final class TreeVersion {
  private final TreeVersions owner;
  private final AtomicInteger pins = new AtomicInteger(1);

  /** Whether only the saving of the index reads this version. */
  final boolean isOptional;

  /**
   * The memory that this version shares with no newer one, as last measured. Guarded by the owner.
   */
  long bytes;

  private volatile @Nullable View view;
  private volatile long missingBytes;

  /** Creates a version with one pin. */
  TreeVersion(TreeVersions owner, View view, boolean isOptional) {
    this.owner = owner;
    this.view = view;
    this.isOptional = isOptional;
  }

  /** Adds a pin, unless the last one has been released. */
  boolean tryPin() {
    return pins.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
  }

  /** Releases one pin. */
  public void release() {
    if (pins.decrementAndGet() == 0) {
      owner.end(this, 0);
    }
  }

  /**
   * Returns the view. Throws {@code ifEnded} if it has given way, and CLOSED if it was released.
   */
  public View view(ErrorCode ifEnded) {
    View pinned = view;
    if (pinned != null) {
      return pinned;
    } else if (missingBytes == 0) {
      throw KvException.notApplied(ErrorCode.CLOSED, "the snapshot or cursor is closed");
    }
    throw KvException.notApplied(
        ifEnded,
        "the store has ended this read, because its open reads need at least %s MiB more heap for old versions of the index; retry with fewer snapshots, counts and backups at once, or raise the heap size"
            .formatted((missingBytes >> 20) + 1));
  }

  @Nullable View viewOrNull() {
    return view;
  }

  void end(long missing) {
    missingBytes = missing;
    view = null;
  }
}
