package dev.quoin.kv.tck.internal;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.consensus.GroupSnapshot;
import dev.quoin.kv.spi.consensus.GroupStorage;
import dev.quoin.kv.spi.consensus.LoggedEntry;
import dev.quoin.kv.spi.consensus.Membership;
import dev.quoin.kv.spi.consensus.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A group's storage in memory, whose unsynced writes a loss of power discards. Thread-safe. */
public final class MemoryStorage implements GroupStorage {
  /** All writes so far, from which the durable state is rebuilt. */
  private final List<Consumer<MemoryStorage>> journal = new ArrayList<>();

  private final NavigableMap<Long, LoggedEntry> entries = new TreeMap<>();
  private int synced;
  private @Nullable MemoryStorage durable;
  private @Nullable NodeId identity;
  private @Nullable Membership initialMembers;
  private int term;
  private @Nullable NodeId vote;
  private @Nullable GroupSnapshot snapshot;
  private long retained = Long.MAX_VALUE;

  public synchronized int written() {
    return journal.size();
  }

  /** Makes the first {@code writes} writes durable. */
  public synchronized void syncUpTo(int writes) {
    MemoryStorage copy = durable();
    for (; synced < writes; synced++) {
      copy.write(journal.get(synced));
    }
  }

  private MemoryStorage durable() {
    if (durable == null) {
      durable = new MemoryStorage();
    }
    return durable;
  }

  /** Returns a storage with only the durable writes. */
  public synchronized MemoryStorage afterPowerLoss() {
    MemoryStorage next = new MemoryStorage();
    journal.subList(0, synced).forEach(next::write);
    next.syncUpTo(synced);
    return next;
  }

  /** Returns whether a command, or a snapshot that covers it, would survive a loss of power. */
  public synchronized boolean isDurable(long index, Bytes command) {
    MemoryStorage copy = durable();
    LoggedEntry entry = copy.entries.get(index);
    return index <= copy.snapshotIndex() || (entry != null && entry.data().equals(command));
  }

  /**
   * Returns whether a vote, or a later term that has replaced it, would survive a loss of power.
   */
  public synchronized boolean hasVoted(int inTerm, NodeId leader) {
    MemoryStorage copy = durable();
    return copy.term > inTerm || (copy.term == inTerm && leader.equals(copy.vote));
  }

  private synchronized void write(Consumer<MemoryStorage> change) {
    change.accept(this);
    journal.add(change);
  }

  private static void check(boolean holds, String rule) {
    if (!holds) {
      throw KvException.notApplied(ErrorCode.INTERNAL, "a write breaks the rule that " + rule);
    }
  }

  private long snapshotIndex() {
    return snapshot == null ? 0 : snapshot.index();
  }

  @Override
  public synchronized @Nullable NodeId identity() {
    return identity;
  }

  @Override
  public void saveIdentity(NodeId self, boolean isVoter) {
    write(it -> it.identity = self);
  }

  @Override
  public synchronized @Nullable Membership initialMembers() {
    return initialMembers;
  }

  @Override
  public void saveInitialMembers(Membership members) {
    write(it -> it.initialMembers = members);
  }

  @Override
  public synchronized int term() {
    return term;
  }

  @Override
  public synchronized @Nullable NodeId vote() {
    return vote;
  }

  @Override
  public synchronized void saveTerm(int newTerm, @Nullable NodeId newVote) {
    check(identity != null, "the identity is saved first");
    check(
        newTerm > term || (newTerm == term && (vote == null || vote.equals(newVote))),
        "a term does not decrease, and its vote does not change");
    write(it -> {
      it.term = newTerm;
      it.vote = newVote;
    });
  }

  @Override
  public synchronized long firstIndex() {
    Long first = entries.ceilingKey(Math.min(snapshotIndex() + 1, retained));
    return first == null ? lastIndex() + 1 : first;
  }

  @Override
  public synchronized long lastIndex() {
    return Math.max(snapshotIndex(), entries.isEmpty() ? 0 : entries.lastKey());
  }

  @Override
  public synchronized LoggedEntry entry(long index) {
    LoggedEntry entry = entries.get(index);
    if (entry == null || index < firstIndex()) {
      throw KvException.notApplied(ErrorCode.NOT_FOUND, "entry " + index + " is not in the log");
    }
    return entry;
  }

  @Override
  public int termAt(long index) {
    return entry(index).term();
  }

  @Override
  public synchronized void append(LoggedEntry entry) {
    check(entry.index() == lastIndex() + 1, "the indexes have no gaps");
    write(it -> it.entries.put(entry.index(), entry));
  }

  @Override
  public synchronized void truncateFrom(long index) {
    check(entries.isEmpty() || index > snapshotIndex(), "entries in a snapshot are not truncated");
    write(it -> it.entries.tailMap(index, true).clear());
  }

  @Override
  public synchronized @Nullable GroupSnapshot snapshot() {
    return snapshot;
  }

  @Override
  public synchronized void saveSnapshot(GroupSnapshot next) {
    check(next.index() > snapshotIndex(), "a snapshot is later than the last");
    write(it -> {
      LoggedEntry last = it.entries.get(next.index());
      if (last == null || last.term() != next.term()) {
        it.entries.headMap(next.index(), true).clear();
      }
      it.snapshot = next;
    });
  }

  @Override
  public synchronized void retainFrom(long index) {
    retained = index;
  }
}
