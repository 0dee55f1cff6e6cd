package dev.quoin.kv.consensus.replica.snapshot;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.state.KeyspaceStateMachine;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One way of taking over the state of another replica: in steps on the scheduler, one at a time,
 * each of which asks for a part and goes on with it. The engine in use is not touched.
 */
abstract class Transfer {
  /**
   * What every way works with.
   *
   * @param engine the engine whose place the state is to take
   * @param peer who has the state
   * @param throttle what the transfer goes through
   * @param scheduler runs it
   * @param listener is told how far it is
   * @param index the entry up to which the state is wanted at least
   * @param done is told the last entry of the state that was received, when it is complete, checked
   *     and durable; when others complete it, the transfer ends
   */
  record Parts(
      ReplicaEngine engine,
      SnapshotPeer peer,
      Throttle throttle,
      Scheduler scheduler,
      SnapshotListener listener,
      long index,
      CompletableFuture<Long> done) {}

  /** Something to be done with what was asked for. */
  interface Use<T> {
    void take(T part) throws IOException;
  }

  private interface Step {
    void run() throws IOException;
  }

  /** How often a part is asked for that nobody answers. */
  private static final int ATTEMPTS = 5;

  private static final Duration PAUSE = Duration.ofMillis(500);

  /** What is left of the disk to the engine in use and the log. */
  private static final long LEFT_BYTES = 64L << 20;

  final Parts parts;
  private final Consumer<Throwable> onFailure;

  /**
   * Prepares a transfer.
   *
   * @param onFailure is told, on the scheduler, that it has failed
   */
  Transfer(Parts parts, Consumer<Throwable> onFailure) {
    this.parts = parts;
    this.onFailure = onFailure;
  }

  /** Begins; called once. */
  final void begin() {
    run(this::start);
  }

  /** The first step. */
  abstract void start() throws IOException;

  /** Closes what is open, when the last step was done or one has failed. May be called twice. */
  abstract void release() throws IOException;

  /** Asks for what a transfer begins with, once. */
  final <T> void open(Supplier<CompletableFuture<T>> question, Use<T> use) {
    ask(question, use, 1);
  }

  /**
   * Asks for a part when the throttle lets it, and again if nobody answers.
   *
   * @param bytes what it counts
   */
  final <T> void fetch(int bytes, Supplier<CompletableFuture<T>> question, Use<T> use) {
    Duration delay = Duration.ofNanos(parts.throttle().take(bytes));
    Step next =
        () -> {
          checkRoom();
          ask(question, use, ATTEMPTS);
        };
    parts.scheduler().schedule(() -> step(next), delay);
  }

  private void checkRoom() throws IOException {
    ReplicaDirectory home = parts.engine().home();
    long usable = home.files().usableBytes(home.engine());
    if (usable < LEFT_BYTES) {
      throw KvException.notApplied(
          ErrorCode.NO_SPACE,
          "%s bytes are free on the disk (expected: >= %s, for a state to be taken over)"
              .formatted(usable, LEFT_BYTES));
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // What is done then is told by another future.
  private <T> void ask(Supplier<CompletableFuture<T>> question, Use<T> use, int attempts) {
    question
        .get()
        .whenComplete(
            (part, failure) -> {
              if (failure == null) {
                run(() -> use.take(part));
              } else if (attempts > 1
                  && Futures.unwrap(failure) instanceof KvException e
                  && e.isRetryable()) {
                parts
                    .scheduler()
                    .schedule(() -> step(() -> ask(question, use, attempts - 1)), PAUSE);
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

  /** Ends a transfer that was given up, once the step that is under way has ended. */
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
      parts.engine().home().vacate();
    } catch (IOException | RuntimeException e) {
      failure.addSuppressed(e);
    }
    onFailure.accept(failure);
  }

  /**
   * Ends with the state that was received and is closed. Reads all of it, so that one that is
   * damaged never takes the place of one that is not.
   */
  final void finish() {
    ReplicaEngine.Opener opener = parts.engine().opener();
    long applied;
    try (StorageEngine engine = opener.open(parts.engine().home().incoming())) {
      engine.verify();
      applied = KeyspaceStateMachine.open(engine, StoreLayout.unlogged(engine)).appliedIndex();
      engine.sync();
    }
    if (applied < parts.index()) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED,
          "the state received holds entry %s (expected: >= %s)".formatted(applied, parts.index()));
    }
    parts.done().complete(applied);
  }

  /** Refuses a state that has less than is wanted. */
  final void checkIndex(long offered) {
    if (offered < parts.index()) {
      throw KvException.notApplied(
          ErrorCode.UNAVAILABLE,
          "the snapshot holds entry %s (expected: >= %s)".formatted(offered, parts.index()));
    }
  }
}
