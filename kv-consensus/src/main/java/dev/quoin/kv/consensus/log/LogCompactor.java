package dev.quoin.kv.consensus.log;

import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.log.PhysicalLog;
import java.util.Collection;

/**
 * Keeps the physical log bounded. What is void at its beginning is dropped as it is. Where
 * something that is needed stands in the way, it is written again at the end, if that is worth it:
 * no more than half of what is then dropped. So the log is at most about the target, or three times
 * what is needed, whichever is more.
 */
final class LogCompactor {
  /** How much a step writes, so that whoever drives it has turns for other things. */
  private static final long STEP_BYTES = 1 << 20;

  private final PhysicalLog log;
  private final Appends appends;
  private final Extent extent;
  private final Collection<GroupLog> groups;
  private final long targetBytes;
  private final SharedLogListener listener;

  /** All that is needed and before this is being carried, or 0. */
  private long cut;

  private long carried;

  LogCompactor(
      PhysicalLog log,
      Appends appends,
      Extent extent,
      Collection<GroupLog> groups,
      long targetBytes,
      SharedLogListener listener) {
    this.log = log;
    this.appends = appends;
    this.extent = extent;
    this.groups = groups;
    this.targetBytes = targetBytes;
    this.listener = listener;
  }

  long bytes() {
    return extent.bytes();
  }

  /** Returns the position before which entries should go, a little ahead of the next cut; or 0. */
  long crowdedBefore() {
    return extent.leaving(targetBytes / 8 * 3);
  }

  synchronized boolean step() {
    appends.check(Outcome.NOT_APPLIED);
    try {
      if (cut == 0) {
        dropVoid();
        cut = worthwhileCut();
      }
      return cut != 0 && carryOn();
    } catch (RuntimeException | Error e) {
      throw appends.fail(e);
    }
  }

  synchronized void drop() {
    appends.check(Outcome.NOT_APPLIED);
    try {
      dropVoid();
    } catch (RuntimeException | Error e) {
      throw appends.fail(e);
    }
  }

  private boolean carryOn() {
    long quota = STEP_BYTES;
    for (GroupLog group : groups) {
      quota -= group.carry(cut, quota);
      if (quota <= 0) {
        carried += STEP_BYTES - quota;
        return true;
      }
    }
    carried += STEP_BYTES - quota;
    dropVoid();
    cut = 0;
    carried = 0;
    return worthwhileCut() != 0;
  }

  /** Drops what is before everything that is needed. */
  private void dropVoid() {
    // Asked for first: whatever is written from now on is at or after it.
    long lowest = log.endPosition();
    for (GroupLog group : groups) {
      lowest = group.lowestPosition(lowest);
    }
    long bytes = extent.bytesBefore(lowest);
    if (bytes > 0) {
      // What made the rest void, and what was carried, must not be lost after it is gone.
      appends.sync();
      log.dropBefore(lowest);
      extent.dropBefore(lowest);
      listener.dropped(carried, bytes);
    }
  }

  private long worthwhileCut() {
    if (extent.bytes() <= targetBytes) {
      return 0;
    }
    long candidate = extent.leaving(targetBytes / 2);
    long gained = extent.bytesBefore(candidate);
    long needed = groups.stream().mapToLong(group -> group.bytesBefore(candidate)).sum();
    return gained > 0 && needed * 2 <= gained ? candidate : 0;
  }
}
