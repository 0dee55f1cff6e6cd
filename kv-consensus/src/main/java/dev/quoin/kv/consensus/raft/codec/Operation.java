package dev.quoin.kv.consensus.raft.codec;

import dev.quoin.kv.Bytes;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The payload of a log entry or snapshot chunk, which is opaque to Raft. The bytes never change,
 * but may be evicted from memory and reloaded on demand. Thread-safe.
 */
public final class Operation {
  private final int length;
  private volatile @Nullable Object local;
  private volatile @Nullable Bytes payload;

  /** Reloads the payload after {@link #release}. */
  private volatile Supplier<Bytes> loader = () -> Bytes.EMPTY;

  private Operation(Bytes payload, @Nullable Object local) {
    this.length = payload.length();
    this.payload = payload;
    this.local = local;
  }

  /** Returns an operation without a local attachment. */
  public static Operation of(Bytes payload) {
    return new Operation(payload, null);
  }

  /** Returns an operation whose attachment, for {@link #takeLocal}, stays in this process. */
  public static Operation proposed(Bytes payload, @Nullable Object local) {
    return new Operation(payload, local);
  }

  /** Returns the replicated bytes. Throws KvException if evicted bytes cannot be reloaded. */
  public Bytes payload() {
    Bytes inMemory = payload;
    return inMemory == null ? loader.get() : inMemory;
  }

  public int length() {
    return length;
  }

  /** Evicts the payload from memory. Each later access reloads it from {@code source}. */
  public void release(Supplier<Bytes> source) {
    loader = source;
    payload = null;
  }

  /**
   * Returns and clears the proposer's attachment, or returns null if another process proposed this
   * operation. Call it once, when applying. Clearing matters because the entry stays in memory long
   * after it is applied.
   */
  public @Nullable Object takeLocal() {
    Object taken = local;
    local = null;
    return taken;
  }

  /** Omits the payload, which may contain user data. */
  @Override
  public String toString() {
    return "Operation[" + length + " bytes]";
  }
}
