package dev.quoin.kv.consensus.raft.cluster;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.consensus.raft.loop.Barrier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A log of several groups that knows which of its records would survive a loss of power. A record
 * is a change of a group's image.
 */
public final class MemoryLog implements Barrier {
  private record Change(long group, Consumer<GroupImage> what) {}

  private final List<Change> changes = new ArrayList<>();
  private int durable;
  private int syncs;
  private boolean broken;

  synchronized void append(long group, Consumer<GroupImage> what) {
    changes.add(new Change(group, what));
  }

  /** Returns the store of a group. */
  public MemoryStore store(long group) {
    return new MemoryStore(this, group);
  }

  @Override
  public synchronized long written() {
    return changes.size();
  }

  @Override
  public synchronized void sync() {
    if (broken) {
      throw new KvException(ErrorCode.IO_ERROR, Outcome.IN_DOUBT, "the disk is broken");
    }
    syncs++;
    durable = changes.size();
  }

  /** Makes every sync fail from now on. */
  public synchronized void failSyncs() {
    broken = true;
  }

  /** Returns how often it was synced. */
  public synchronized int syncs() {
    return syncs;
  }

  /** Loses power: what was not synced is gone. */
  public synchronized void losePower() {
    changes.subList(durable, changes.size()).clear();
  }

  /** Returns what each group has written. */
  public synchronized Map<Long, GroupImage> images() {
    Map<Long, GroupImage> images = new HashMap<>();
    for (Change change : changes) {
      change.what.accept(images.computeIfAbsent(change.group, group -> new GroupImage()));
    }
    return images;
  }
}
