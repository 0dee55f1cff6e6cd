package dev.quoin.kv.core;

import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/** A small pool of reusable write batches, with slots chosen by thread id. Thread-safe. */
final class BatchPool {
  private static final int SLOTS = 16;

  /** Larger batches are closed instead of pooled. */
  private static final long MAX_POOLED_BYTES = 1 << 20;

  private final StorageEngine engine;
  private final AtomicReferenceArray<@Nullable WriteBatch> slots =
      new AtomicReferenceArray<>(SLOTS);
  private volatile boolean closed;

  BatchPool(StorageEngine engine) {
    this.engine = engine;
  }

  /** Returns an empty batch, which the caller must pass to {@link #release}. */
  WriteBatch acquire() {
    WriteBatch pooled = slots.getAndSet(slot(), null);
    return pooled != null ? pooled : engine.newBatch();
  }

  void release(WriteBatch batch) {
    if (closed || batch.bytes() > MAX_POOLED_BYTES) {
      batch.close();
      return;
    }
    try {
      batch.clear();
    } catch (RuntimeException | Error e) {
      batch.close();
      throw e;
    }
    WriteBatch pooled = slots.getAndSet(slot(), batch);
    if (pooled != null) {
      pooled.close();
    }
    if (closed) {
      close();
    }
  }

  /** Closes the pooled batches. Batches in use are closed when they are released. */
  void close() {
    closed = true;
    for (int slot = 0; slot < SLOTS; slot++) {
      WriteBatch pooled = slots.getAndSet(slot, null);
      if (pooled != null) {
        pooled.close();
      }
    }
  }

  private static int slot() {
    return (int) Thread.currentThread().threadId() & (SLOTS - 1);
  }
}
