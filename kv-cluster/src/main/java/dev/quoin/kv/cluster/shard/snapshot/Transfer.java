package dev.quoin.kv.cluster.shard.snapshot;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.cluster.shard.state.Scrub;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The base class of full and incremental snapshot transfers. A transfer runs as sequential steps on
 * the scheduler, each of which requests and processes one part. The active engine is untouched.
 */
abstract class Transfer {
  /**
   * The dependencies of a transfer.
   *
   * @param engine the engine to be replaced
   * @param index the minimum index that the snapshot must cover
   * @param copyBytes receives the size of a full copy for which this node has no room
   * @param done completes with the snapshot's applied index once it is verified and durable;
   *     completing it externally cancels the transfer
   */
  record Parts(
      ReplicaEngine engine,
      SnapshotPeer peer,
      Throttle throttle,
      Scheduler scheduler,
      long index,
      long minFreeBytes,
      SnapshotInstall.OwnState own,
      AtomicLong copyBytes,
      AtomicReference<CopyProgress> progress,
      CompletableFuture<Long> done) {}

  interface PartHandler<T> {
    void take(T part) throws IOException;
  }

  private interface Step {
    void run() throws IOException;
  }

  /** The maximum number of attempts to fetch a part after retryable failures. */
  private static final int MAX_ATTEMPTS = 5;

  private static final Duration PAUSE = Duration.ofMillis(500);

  final Parts parts;
  private final Consumer<Throwable> onFailure;

  /** The size of the peer's state in a full transfer, once known. Only for the running step. */
  private long copyBytes;

  /** Prepares a transfer. If it fails, {@code onFailure} runs on the scheduler. */
  Transfer(Parts parts, Consumer<Throwable> onFailure) {
    this.parts = parts;
    this.onFailure = onFailure;
  }

  /** Starts the transfer. Must be called only once. */
  final void begin() {
    run(this::start);
  }

  /** Runs the first step. */
  abstract void start() throws IOException;

  /** Closes open resources after the last step or a failure. Must be idempotent. */
  abstract void release() throws IOException;

  /** Sends the request that opens the snapshot, without retries. */
  final <T> void open(Supplier<CompletableFuture<T>> request, PartHandler<T> handler) {
    send(request, handler, 1);
  }

  /** Requests a part once the throttle admits {@code bytes}, and retries on retryable failures. */
  final <T> void fetch(int bytes, Supplier<CompletableFuture<T>> request, PartHandler<T> handler) {
    Duration delay = Duration.ofNanos(parts.throttle().take(bytes));
    Step next =
        () -> {
          checkRoom(0);
          send(request, handler, MAX_ATTEMPTS);
        };
    parts.scheduler().schedule(() -> step(next), delay);
  }

  @SuppressWarnings("FutureReturnValueIgnored") // the outcome is reported through parts.done()
  private <T> void send(
      Supplier<CompletableFuture<T>> request, PartHandler<T> handler, int attempts) {
    request
        .get()
        .whenComplete((part, failure) -> {
          if (failure == null) {
            run(() -> handler.take(part));
          } else if (attempts > 1
              && Futures.unwrap(failure) instanceof KvException e
              && e.isRetryable()) {
            parts
                .scheduler()
                .schedule(() -> step(() -> send(request, handler, attempts - 1)), PAUSE);
          } else {
            parts.scheduler().execute(() -> fail(Futures.unwrap(failure)));
          }
        });
  }

  private void run(Step step) {
    parts.scheduler().execute(() -> step(step));
  }

  private synchronized void step(Step step) {
    try {
      if (parts.done().isDone()) {
        release();
      } else {
        step.run();
      }
    } catch (IOException e) {
      fail(ReplicaDirectory.failed(parts.engine().home().incoming(), e));
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  /** Releases the resources of a cancelled transfer, after the current step has finished. */
  final synchronized void end() {
    try {
      release();
    } catch (IOException e) {
      throw ReplicaDirectory.failed(parts.engine().home().incoming(), e);
    }
  }

  private synchronized void fail(Throwable failure) {
    try {
      release();
      parts.engine().home().clearIncoming();
    } catch (IOException | RuntimeException e) {
      failure.addSuppressed(e);
    }
    onFailure.accept(failure);
  }

  /**
   * Completes the transfer. The received engine must be closed. Verifies all of it, so that a
   * damaged snapshot never replaces an intact engine.
   */
  final void finish() {
    ReplicaEngine.Opener opener = parts.engine().opener();
    long applied;
    try (StorageEngine engine = opener.open(parts.engine().home().incoming())) {
      engine.verify();
      KeyspaceStateMachine machine =
          KeyspaceStateMachine.open(engine, StoreLayout.unlogged(engine));
      Scrub scrub = new Scrub();
      // An engine without checksums of its own has verified only its structure.
      boolean isVerified = engine.capabilities().contains(Capability.CHECKSUMS);
      while (!isVerified) {
        isVerified = machine.scrub(scrub);
      }
      applied = machine.appliedIndex();
      engine.sync();
    }
    checkApplied(applied);
    if (applied < parts.index()) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED,
          "the received snapshot ends at entry %s, but must cover entry %s"
              .formatted(applied, parts.index()));
    }
    parts.done().complete(applied);
  }

  /** Throws if the received state must not be used with the index that it turns out to have. */
  void checkApplied(long applied) {}

  /** Starts counting the progress toward about this size. */
  final void expect(long totalBytes) {
    parts.progress().set(new CopyProgress(0, totalBytes));
  }

  final void advance(long bytes) {
    parts
        .progress()
        .updateAndGet(last -> new CopyProgress(last.doneBytes() + bytes, last.totalBytes()));
  }

  /** Rejects a snapshot that does not cover the required index. */
  final void checkIndex(long offered) {
    if (offered < parts.index()) {
      throw KvException.notApplied(
          ErrorCode.UNAVAILABLE,
          "the peer's snapshot ends at entry %s, but must cover entry %s"
              .formatted(offered, parts.index()));
    }
  }

  /** Throws NO_SPACE unless the disk has room for a full copy of this size. */
  final void checkRoomForCopy(long bytes) throws IOException {
    copyBytes = bytes;
    checkRoom(bytes);
  }

  /** Throws NO_SPACE unless {@code bytes} fit beside the space that must stay free. */
  final void checkRoom(long bytes) throws IOException {
    long minFreeBytes = Math.max(ReplicaDirectory.MIN_FREE_BYTES, parts.minFreeBytes());
    try {
      parts.engine().home().checkRoom(bytes, minFreeBytes);
    } catch (KvException noSpace) {
      parts.copyBytes().set(copyBytes);
      throw noSpace;
    }
  }
}
