package dev.quoin.kv.consensus.raft.cluster;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.consensus.raft.loop.Barrier;
import dev.quoin.kv.consensus.raft.store.GroupStore;
import dev.quoin.kv.consensus.raft.store.PayloadBudget;
import dev.quoin.kv.consensus.raft.store.RestoredGroup;
import dev.quoin.kv.tck.internal.MemoryStorage;
import io.microraft.persistence.RestoredRaftState;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The storage of a node's groups in memory, which can fail and lose power. */
public final class MemoryLog implements Barrier {
  private final Map<Long, MemoryStorage> groups = new HashMap<>();
  private int syncs;
  private boolean broken;

  private MemoryStorage storage(long group) {
    return groups.computeIfAbsent(group, absent -> new MemoryStorage());
  }

  /** Returns the store of a group. */
  public synchronized GroupStore store(long group) {
    return new GroupStore(storage(group), new PayloadBudget(() -> Long.MAX_VALUE));
  }

  /** Reads a group's state from the disk. Returns null if the group never started. */
  public synchronized @Nullable RestoredRaftState restore(long group) {
    return RestoredGroup.of(group, storage(group));
  }

  @Override
  public synchronized long written() {
    return groups.values().stream().mapToLong(MemoryStorage::written).sum();
  }

  @Override
  public synchronized void sync() {
    if (broken) {
      throw new KvException(ErrorCode.IO_ERROR, Outcome.IN_DOUBT, "the disk is broken");
    }
    syncs++;
    groups.values().forEach(storage -> storage.syncUpTo(storage.written()));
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
    groups.replaceAll((group, storage) -> storage.afterPowerLoss());
  }

  /** Returns the term of a group that would survive a loss of power. */
  public synchronized int durableTerm(long group) {
    return storage(group).afterPowerLoss().term();
  }
}
