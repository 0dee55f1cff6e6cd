package dev.quoin.kv.spi.runtime;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A memory mapping that its owner releases, instead of leaving it to the garbage collector. Until
 * it is released, a deleted file keeps its disk space.
 */
public final class MappedRegion {
  private final ByteBuffer view;
  private final @Nullable WritableMap writable;
  private final Runnable unmap;
  private boolean released;

  MappedRegion(ByteBuffer view, @Nullable WritableMap writable, Runnable unmap) {
    this.view = view;
    this.writable = writable;
    this.unmap = unmap;
  }

  /** Returns the mapping for reads, like {@link StorageFile#map}. */
  public ByteBuffer view() {
    return view;
  }

  /** Returns the same mapping for writes, or null if they need {@link StorageFile#write}. */
  public @Nullable WritableMap writable() {
    return writable;
  }

  /** Returns a region of the same mapping that runs {@code action} after it has released it. */
  public MappedRegion whenReleased(Runnable action) {
    return new MappedRegion(
        view,
        writable,
        () -> {
          release();
          action.run();
        });
  }

  /**
   * Releases the mapping. The caller must ensure that no thread uses it now or later, because such
   * an access throws {@link IllegalStateException}. Idempotent.
   */
  public synchronized void release() {
    if (!released) {
      unmap.run();
      released = true;
    }
  }
}
