package dev.quoin.kv.consensus.raft.store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.consensus.raft.codec.Operation;
import dev.quoin.kv.spi.consensus.GroupStorage;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;

/**
 * Limits the memory used by the entry payloads of all groups on a node. MicroRaft keeps thousands
 * of entries regardless of their size. Above the limit, the oldest payloads are evicted, and are
 * reloaded from the log if a lagging follower needs them. Thread-safe.
 */
public final class PayloadBudget {
  private record Charged(Operation operation, GroupStorage log, long index) {}

  /** The objects that a charge keeps alive, which outweigh a small payload. */
  private static final int OVERHEAD_BYTES = 96;

  private final LongSupplier limitBytes;

  @GuardedBy("this")
  private final ArrayDeque<Charged> oldestFirst = new ArrayDeque<>();

  @GuardedBy("this")
  private long bytes;

  public PayloadBudget(LongSupplier limitBytes) {
    this.limitBytes = limitBytes;
  }

  /** Charges an appended entry to the budget, and evicts the oldest payloads if it is exceeded. */
  synchronized void charge(Operation operation, GroupStorage log, long index) {
    if (operation.length() == 0) {
      return;
    }
    oldestFirst.add(new Charged(operation, log, index));
    bytes += operation.length() + OVERHEAD_BYTES;
    while (bytes > limitBytes.getAsLong()) {
      Charged oldest = oldestFirst.remove();
      bytes -= oldest.operation.length() + OVERHEAD_BYTES;
      oldest.operation.release(() -> oldest.log.entry(oldest.index).data());
    }
  }
}
