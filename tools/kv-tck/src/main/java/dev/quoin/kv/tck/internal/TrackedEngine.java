package dev.quoin.kv.tck.internal;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.storage.ForwardingStorageEngine;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An engine that knows which of the large values that it has returned are still in memory. */
public final class TrackedEngine extends ForwardingStorageEngine {
  private static final int LARGE_BYTES = 10_000;

  private final List<WeakReference<byte[]>> returned = new ArrayList<>();
  private int measureAt = -1;
  private long measured = -1;

  public TrackedEngine(StorageEngine delegate) {
    super(delegate);
  }

  @Override
  public @Nullable Bytes get(Table table, Bytes key) {
    Bytes stored = super.get(table, key);
    if (stored == null || stored.length() < LARGE_BYTES) {
      return stored;
    }
    if (returned.size() + 1 == measureAt) {
      measured = held();
    }
    byte[] copy = stored.toByteArray();
    returned.add(new WeakReference<>(copy));
    return UnsafeBytes.wrap(copy);
  }

  /** Collects the garbage, and returns the number of values that are still reachable. */
  public long held() {
    System.gc();
    return returned.stream().filter(value -> !value.refersTo(null)).count();
  }

  /** Runs a call, and returns what it {@link #held} just before it read its last large value. */
  public long heldAtRead(int reads, Runnable call) {
    measureAt = returned.size() + reads;
    measured = -1;
    call.run();
    if (measured < 0) {
      throw new AssertionError("the call read fewer than " + reads + " large values");
    }
    return measured;
  }
}
