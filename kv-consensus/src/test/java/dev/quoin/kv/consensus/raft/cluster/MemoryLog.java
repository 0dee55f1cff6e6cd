package dev.quoin.kv.consensus.raft.cluster;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.consensus.log.SharedLog;
import dev.quoin.kv.consensus.log.StoredGroup;
import dev.quoin.kv.consensus.raft.loop.Barrier;
import dev.quoin.kv.consensus.raft.simulation.MemoryDisk;
import dev.quoin.kv.consensus.raft.store.GroupStore;
import dev.quoin.kv.consensus.raft.store.PayloadBudget;
import dev.quoin.kv.consensus.raft.store.RestoredGroup;
import io.microraft.persistence.RestoredRaftState;
import org.jspecify.annotations.Nullable;

/** A node's shared log on a {@link MemoryDisk}, which can fail and lose power. */
public final class MemoryLog implements Barrier {
  private final MemoryDisk disk = new MemoryDisk();
  private SharedLog shared = open();
  private int syncs;
  private boolean broken;

  private SharedLog open() {
    return SharedLog.open(disk, SharedLog.MIN_TARGET_BYTES);
  }

  /** Returns the store of a group. */
  public synchronized GroupStore store(long group) {
    return new GroupStore(
        new StoredGroup(shared.group(group)), new PayloadBudget(() -> Long.MAX_VALUE));
  }

  /** Reads a group's state from the disk. Returns null if the group never started. */
  public @Nullable RestoredRaftState restore(long group) {
    return RestoredGroup.of(group, new StoredGroup(open().group(group)));
  }

  @Override
  public long written() {
    return disk.size();
  }

  @Override
  public synchronized void sync() {
    if (broken) {
      throw new KvException(ErrorCode.IO_ERROR, Outcome.IN_DOUBT, "the disk is broken");
    }
    syncs++;
    disk.sync();
  }

  /** Makes every later sync fail. */
  public synchronized void failSyncs() {
    broken = true;
  }

  /** Returns the number of successful syncs. */
  public synchronized int syncs() {
    return syncs;
  }

  /** Loses all unsynced records. */
  public synchronized void losePower() {
    disk.loseUnsynced();
    shared = open();
  }
}
