package dev.quoin.kv.cluster.shard.replica;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.core.operation.WorkingMemory;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.internal.Share;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Limits what the replicas of a node keep in memory together, however many there are. Sessions and
 * prepared transactions are replicated state, so a replica cannot drop them by itself: each leader
 * enforces the limits of its own node, through the commands that it proposes. Thread-safe.
 */
public final class ReplicaMemory {
  /** How long applying waits for memory. It then continues, because the other engine may hang. */
  private static final Duration APPLY_WAIT = Duration.ofSeconds(5);

  /** What a replica needs besides the indexes of its empty tables, which its engine counts. */
  static final long BYTES_PER_REPLICA = HeapShare.REPLICA_BYTES - (48 << 10);

  /** A share shrinks at most by this factor when the budget runs out. */
  private static final int MAX_SHRINK = 4;

  private final HeapShare heap;
  private final LongSupplier spareBytes;
  private final long maxPreparedBytes;
  private final WorkingMemory applying;
  private final WorkingMemory merging;
  private final List<Replica> replicas = new CopyOnWriteArrayList<>();

  /** {@code spareBytes} returns what is left of the budget, cheaply. */
  public ReplicaMemory(HeapShare heap, LongSupplier spareBytes) {
    this.heap = heap;
    this.spareBytes = spareBytes;
    this.maxPreparedBytes = Share.PREPARED_TRANSACTIONS.of(heap);
    this.applying = WorkingMemory.of(Share.APPLYING, heap);
    this.merging = WorkingMemory.of(Share.EVENTUAL_WRITES, heap);
  }

  void add(Replica replica) {
    replicas.add(replica);
  }

  void remove(Replica replica) {
    replicas.remove(replica);
  }

  /**
   * Returns the approximate size of the replicas, with their sessions and prepared transactions but
   * without their indexes. Never blocks.
   */
  public long retainedBytes() {
    return replicas.size() * BYTES_PER_REPLICA
        + sum(machine -> machine.sessionBytes() + machine.preparedBytes());
  }

  private long sum(ToLongFunction<KeyspaceStateMachine> bytes) {
    long sum = 0;
    for (Replica replica : replicas) {
      KeyspaceStateMachine machine = replica.state();
      sum += machine == null ? 0 : bytes.applyAsLong(machine);
    }
    return sum;
  }

  /** Returns the memory for the entries of all Raft logs, without their payloads. */
  public long logEntryBytes() {
    return yielding(Share.RAFT_ENTRIES, Share.SPARE_FOR_RAFT_ENTRIES);
  }

  /** Lowers a limit to a fraction of the spare budget, so that it gives way to data. */
  private long yielding(Share share, Share ofSpare) {
    long minBytes = share.of(heap.heapBytes()) / MAX_SHRINK;
    return Math.min(share.of(heap), Math.max(minBytes, ofSpare.of(spareBytes.getAsLong())));
  }

  private long share(long bytes) {
    return bytes / Math.max(1, replicas.size());
  }

  /** Returns one replica's share of the memory for committed entries that it has yet to apply. */
  long queuedBytes() {
    return share(Share.UNAPPLIED_ENTRIES.of(heap));
  }

  /** Returns the reservation for the changes of one batch of log entries. */
  WorkingMemory.Reservation reserveForApplying() {
    return applying.reserve(APPLY_WAIT.toNanos());
  }

  /** Returns the memory for the writes that eventual replicas have yet to log and merge. */
  public WorkingMemory merging() {
    return merging;
  }

  /**
   * Returns whether the node's sessions exceed their limit, and those of one replica exceed {@code
   * shares} even shares of it.
   */
  boolean hasTooManySessions(KeyspaceStateMachine machine, int shares) {
    long maxSessionBytes = yielding(Share.REPLICA_SESSIONS, Share.SPARE_FOR_SESSIONS);
    return machine.sessionBytes() > shares * share(maxSessionBytes)
        && sum(KeyspaceStateMachine::sessionBytes) > maxSessionBytes;
  }

  /**
   * Returns why a transaction may not prepare now, or null if it may. Prepared transactions pile up
   * only while their decider is slow or unavailable, so those of other deciders continue. So does
   * one that has prepared a part on this node, or a large transaction would obstruct itself.
   */
  @Nullable KvException refusal(Command.Prepare prepare) {
    if (sum(KeyspaceStateMachine::preparedBytes) <= maxPreparedBytes) {
      return null;
    }
    boolean isDeciderBehind = false;
    for (Replica replica : replicas) {
      KeyspaceStateMachine machine = replica.state();
      Map<TransactionId, Long> deciders =
          machine == null ? Map.of() : machine.preparedBefore(Long.MAX_VALUE);
      if (deciders.containsKey(prepare.id())) {
        return null;
      }
      isDeciderBehind |= deciders.containsValue(prepare.decider());
    }
    return !isDeciderBehind
        ? null
        : KvException.notApplied(
            ErrorCode.OVERLOADED,
            "undecided transactions hold more than %s bytes, and some of them are waiting for group %s; retry later"
                .formatted(maxPreparedBytes, prepare.decider()));
  }
}
