package dev.quoin.kv.storage.mmap.index;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The latest {@link View} of an engine, and the older ones that readers still pin. Thread-safe.
 *
 * <p>An old version costs the nodes that merges have replaced since. {@link IndexBudget} keeps room
 * for one copy of the trees, so one version always fits. Further ones take what the budget of the
 * process leaves. Beyond that, a save of the index ends first, and then the oldest version.
 */
public final class TreeVersions {
  /** The versions are measured this often while merges replace every node once. */
  private static final int MEASUREMENTS_PER_COPY = 8;

  private static final int MIN_UNMEASURED_BYTES = 128 << 10;

  private volatile View latest;
  private volatile TreeVersion current;

  /** Oldest first. */
  @GuardedBy("this")
  private final List<TreeVersion> old = new ArrayList<>();

  @GuardedBy("this")
  private long oldBytes;

  /** Guarded by the merger's lock. */
  private long unmeasuredBytes;

  TreeVersions(View first) {
    this.latest = first;
    this.current = new TreeVersion(this, first, false);
  }

  View latest() {
    return latest;
  }

  /** Pins the latest version. The caller must release it. */
  TreeVersion pin() {
    TreeVersion version = current;
    while (!version.tryPin()) {
      version = current;
    }
    return version;
  }

  /** Like {@link #pin}, for work that gives way before any reader. */
  synchronized TreeVersion pinOptional() {
    TreeVersion version = new TreeVersion(this, latest, true);
    old.add(version);
    return version;
  }

  /** Replaces the latest view. A failure changes nothing. */
  synchronized void update(UnaryOperator<View> change) {
    View view = change.apply(latest);
    TreeVersion next = new TreeVersion(this, view, false);
    TreeVersion previous = current;
    old.add(previous);
    latest = view;
    current = next;
    previous.release();
  }

  /** Replaces the latest view and pins the result, unless {@code change} returns null. */
  synchronized @Nullable TreeVersion updateAndPin(Function<View, @Nullable View> change) {
    View view = change.apply(latest);
    if (view == null) {
      return null;
    } else if (view != latest) {
      update(previous -> view);
    }
    return pin();
  }

  /** Returns the memory that only old versions use, as last measured. */
  public synchronized long oldBytes() {
    return oldBytes;
  }

  /**
   * Notes that a merge has replaced nodes, and ends the old versions that no longer fit. Requires
   * the merger's lock.
   */
  void replaced(long bytes) {
    unmeasuredBytes += bytes;
    long treeBytes = latest.bytes();
    if (unmeasuredBytes < Math.max(MIN_UNMEASURED_BYTES, treeBytes / MEASUREMENTS_PER_COPY)) {
      return;
    }
    unmeasuredBytes = 0;
    for (List<TreeVersion> pinned = pinned(); !pinned.isEmpty(); pinned = pinned()) {
      measure(pinned);
      long missing = Math.min(oldBytes() - treeBytes, ProcessMemory.OldIndexes.excessBytes());
      if (missing <= 0) {
        return;
      }
      end(
          pinned.stream().filter(version -> version.isOptional).findFirst().orElse(pinned.get(0)),
          missing);
    }
  }

  private synchronized List<TreeVersion> pinned() {
    return List.copyOf(old);
  }

  /** A replaced node never returns, so each version need only be compared with the next. */
  private void measure(List<TreeVersion> pinned) {
    View newer = latest;
    for (int i = pinned.size() - 1; i >= 0; i--) {
      View view = pinned.get(i).viewOrNull();
      if (view != null) {
        charge(pinned.get(i), view.bytesNotIn(newer));
        newer = view;
      }
    }
  }

  private synchronized void charge(TreeVersion version, long bytes) {
    long more = bytes - version.bytes;
    if (more != 0 && version.viewOrNull() != null) {
      version.bytes = bytes;
      oldBytes += more;
      ProcessMemory.OldIndexes.add(more);
    }
  }

  /** Ends an old version, which was released if {@code missingBytes} is 0. */
  synchronized void end(TreeVersion version, long missingBytes) {
    if (old.remove(version)) {
      charge(version, 0);
      version.end(missingBytes);
    }
  }

  /** Ends all old versions, because the engine is closed. */
  public void close() {
    pinned().forEach(version -> end(version, 0));
  }
}
