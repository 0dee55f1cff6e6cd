package dev.quoin.kv.cluster.shard.snapshot;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Verifies an engine without checksums before its entries are sent. A damaged pointer hides entries
 * from a scan, and the receiver would build a valid engine without them. Thread-safe.
 */
final class StructureCheck {
  /** How long a result counts, so that a requester that has timed out can return for it. */
  private static final Duration VALIDITY = Duration.ofMinutes(5);

  private final SnapshotSource.Origin origin;
  private final Platform platform;

  @GuardedBy("this")
  private @Nullable CompletableFuture<Void> latest;

  private volatile long endedAtNanos;

  StructureCheck(SnapshotSource.Origin origin, Platform platform) {
    this.origin = origin;
    this.platform = platform;
  }

  /** Returns a future that completes once the engine may be sent. Does not block. */
  synchronized CompletableFuture<Void> passed() {
    StorageEngine engine = origin.engine();
    if (engine.capabilities().contains(Capability.CHECKSUMS)) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> check = latest;
    if (check == null
        || check.isCompletedExceptionally()
        || (check.isDone() && platform.clock().nanos() - endedAtNanos >= VALIDITY.toNanos())) {
      check = CompletableFuture.runAsync(() -> verify(engine), platform.scheduler()::execute);
      latest = check;
    }
    return check;
  }

  private void verify(StorageEngine engine) {
    try {
      engine.verify();
      endedAtNanos = platform.clock().nanos();
    } catch (KvException e) {
      if (e.code() == ErrorCode.DAMAGED && engine.equals(origin.engine())) {
        origin.damaged(e);
      }
      throw e;
    }
  }
}
