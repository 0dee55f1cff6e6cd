package dev.quoin.kv.core;

import dev.quoin.kv.KvException;
import dev.quoin.kv.core.session.Attempt;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Commits that wait for the disk together: those of a bulk call, a pipeline or an asynchronous
 * write. Its writes run within {@link #run} or {@link #submit}, which wait before they report the
 * outcome; see {@link PendingSyncs}. Used by one thread at a time.
 */
final class SyncGroup {
  enum Kind {
    /** Its caller waits at the end. */
    BLOCKING,
    /**
     * Like {@link #BLOCKING}, but the application's code runs between the writes. That may be slow,
     * or wait for a watch to see them, so syncs follow the writes in the background.
     */
    BULK,
    /** Its thread serves other callers too, and must not wait for the disk. */
    SUBMITTED,
    /** The store's one group for writes whose loss is harmless. It is stateless, and never ends. */
    CLEANUP
  }

  /** Receives the outcome of a group once it is durable. Its methods must not block. */
  interface Answer<T> {
    void succeeded(T result);

    /** Takes what the writes have thrown, or the failure of their sync or of {@link #succeeded}. */
    void failed(Throwable failure);

    /**
     * Offers to report the result before it is durable. A caller that accepts must reveal nothing
     * until {@code synced} has succeeded. That future covers all earlier writes too.
     */
    default boolean holdUntil(CompletableFuture<?> synced) {
      return false;
    }
  }

  private final EmbeddedStore store;
  private final Kind kind;

  /** The writes whose retries wait for this group. */
  private final List<Attempt> attempts = new ArrayList<>();

  private long ticket = PendingSyncs.NONE;
  private boolean hasWritten;

  private SyncGroup(EmbeddedStore store, Kind kind) {
    this.store = store;
    this.kind = kind;
  }

  static SyncGroup forCleanup(EmbeddedStore store) {
    return new SyncGroup(store, Kind.CLEANUP);
  }

  /** Runs writes, and blocks until they are durable. */
  static <T> T run(EmbeddedStore store, Function<SyncGroup, T> writes) {
    return new SyncGroup(store, Kind.BLOCKING).run(writes);
  }

  /** Like {@link #run}, for a {@linkplain Kind#BULK bulk call}. */
  static <T> T runBulk(EmbeddedStore store, Function<SyncGroup, T> writes) {
    return new SyncGroup(store, Kind.BULK).run(writes);
  }

  private <T> T run(Function<SyncGroup, T> writes) {
    T result;
    try {
      result = writes.apply(this);
    } catch (Throwable refusal) {
      awaitBefore(refusal);
      throw refusal;
    }
    await();
    return result;
  }

  /**
   * Runs writes, and answers once they are durable. The calling thread never waits for the disk: if
   * the writes would have to wait for room, they run on another one.
   */
  static <T> void submit(EmbeddedStore store, Function<SyncGroup, T> writes, Answer<T> answer) {
    if (!store.feed.isFull()) {
      new SyncGroup(store, Kind.SUBMITTED).execute(writes, answer);
      return;
    }
    try {
      store.delayedWrites.execute(
          () -> new SyncGroup(store, Kind.BLOCKING).execute(writes, answer));
    } catch (RuntimeException | Error noThread) {
      answer.failed(noThread);
    }
  }

  private <T> void execute(Function<SyncGroup, T> writes, Answer<T> answer) {
    T result;
    try {
      result = writes.apply(this);
    } catch (Throwable refusal) {
      if (store.syncs.isSynced(ticket)) {
        refuse(refusal, answer);
      } else {
        store.syncs.queue(() -> refuse(refusal, answer));
      }
      return;
    }
    if (store.syncs.isSynced(ticket)) {
      answer(result, answer);
      return;
    }
    CompletableFuture<Boolean> synced = new CompletableFuture<>();
    if (answer.holdUntil(synced)) {
      ticket = store.syncs.last();
      store.syncs.queue(() -> release(synced));
      answer.succeeded(result);
    } else {
      store.syncs.queue(() -> answer(result, answer));
    }
  }

  private void refuse(Throwable refusal, Answer<?> answer) {
    awaitBefore(refusal);
    answer.failed(refusal);
  }

  private <T> void answer(T result, Answer<T> answer) {
    try {
      await();
      answer.succeeded(result);
    } catch (RuntimeException | Error e) {
      answer.failed(e);
    }
  }

  private void release(CompletableFuture<Boolean> synced) {
    try {
      await();
      synced.complete(true);
    } catch (RuntimeException | Error e) {
      synced.completeExceptionally(e);
    }
  }

  boolean isCleanup() {
    return kind == Kind.CLEANUP;
  }

  /** Returns whether a commit of this group may wait for the disk before it begins. */
  boolean mayBlock() {
    return kind == Kind.BLOCKING || kind == Kind.BULK;
  }

  /** Adds a commit. */
  void add(long committed, boolean isWrite) {
    if (isCleanup()) {
      return;
    }
    ticket = Math.max(ticket, committed);
    hasWritten |= isWrite;
    if (kind == Kind.BULK && isWrite && store.feed.isEnabled()) {
      store.syncs.queue(() -> syncBehind(committed));
    }
  }

  private void syncBehind(long committed) {
    try {
      store.syncs.await(committed, true);
    } catch (KvException e) {
      // Every later sync of the engine fails as well, so the last one reports this to the caller.
    }
  }

  /** Adds the attempt of a write that has committed in this group, and ends it after the sync. */
  void add(Attempt attempt) {
    try {
      attempts.add(attempt);
    } catch (Error e) {
      attempt.abandon(e);
      throw e;
    }
  }

  /** Blocks until the commits so far are durable. See {@link PendingSyncs#await}. */
  void await() {
    try {
      store.syncs.await(ticket, hasWritten);
      // An iterator would need memory.
      for (int i = 0; i < attempts.size(); i++) {
        attempts.get(i).confirm();
      }
    } catch (RuntimeException | Error e) {
      for (int i = 0; i < attempts.size(); i++) {
        if (e instanceof KvException failure) {
          attempts.get(i).fail(failure);
        } else {
          attempts.get(i).abandon(e);
        }
      }
      throw e;
    } finally {
      attempts.clear();
    }
  }

  /** Like {@link #await}, before a failure is reported, which a failed sync must not replace. */
  private void awaitBefore(Throwable refusal) {
    try {
      await();
    } catch (RuntimeException | Error e) {
      refusal.addSuppressed(e);
    }
  }
}
