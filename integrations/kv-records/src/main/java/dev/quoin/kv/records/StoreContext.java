package dev.quoin.kv.records;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.ReadView;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.internal.kv.StoreKeyspace;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Where a record store keeps its entries, and how it reads and writes them. */
record StoreContext(Kv kv, Keyspace keyspace, String name, Platform platform, KvState shared) {
  /** The time limit for work that grows with a table. It is the longest life of a snapshot. */
  static final Duration BULK_TIMEOUT = Duration.ofHours(1);

  private static final int MAX_ATTEMPTS_IN_TRANSACTION = 1_000;

  StoreContext(Kv kv, Keyspace keyspace, String name, Platform platform) {
    this(kv, keyspace, name, platform, KvState.of(kv));
  }

  /** Returns the key that consists of this store's prefix and a first component. */
  Bytes key(String first) {
    return prefix().concat(Keys.TEXT.encode(first));
  }

  Bytes prefix() {
    return utf8("{" + name + "}");
  }

  /** Deletes a range of any size. */
  void deleteRange(KeyRange range) {
    keyspace.withTimeout(BULK_TIMEOUT).deleteRange(range);
  }

  /** Ends a call whose last reads have led to no write, once what they have seen is durable. */
  void awaitDurableScans() {
    StoreKeyspace.durable(keyspace).awaitDurableScans(prefix());
  }

  RecordReads reads() {
    return new RecordReads(keyspace::getAll, keyspace::scan, keyspace::count, isEmbedded());
  }

  RecordReads reads(Transaction tx) {
    tx.checkSameStore(keyspace);
    return new RecordReads(
        keys -> tx.getAll(keyspace.name(), keys),
        scan -> tx.scan(keyspace.name(), scan),
        null,
        isEmbedded());
  }

  RecordReads reads(ReadView view) {
    view.checkSameStore(keyspace);
    return new RecordReads(
        keys -> view.getAll(keyspace.name(), keys),
        scan -> view.scan(keyspace.name(), scan),
        range -> view.count(keyspace.name(), range),
        isEmbedded());
  }

  boolean isEmbedded() {
    Store store = Store.of(keyspace);
    return store != null && !store.isRemote();
  }

  /**
   * Applies a change atomically, in {@code tx} or alone if that is null. Alone, it first tries a
   * draft that guesses instead of reading. After a wrong guess or a conflict, an ordinary
   * transaction does the retries.
   *
   * @param subject names the row or job in an error message
   */
  <T> T write(@Nullable Transaction tx, Supplier<String> subject, Function<Draft, T> change) {
    checkNoCapacity();
    if (tx != null) {
      return writeIn(tx, change);
    }
    Draft draft = Draft.guessing(this);
    T result;
    try {
      result = change.apply(draft);
    } catch (KvException e) {
      if (!isUnconfirmed(e, draft)) {
        throw e;
      }
      return kv.transact(own -> writeIn(own, change));
    } catch (RuntimeException e) {
      draft.awaitDurableBefore(e);
      throw e;
    }
    return commit(draft, subject) ? result : kv.transact(own -> writeIn(own, change));
  }

  /**
   * Returns whether only a transaction, which validates its reads, can confirm a failure. A draft
   * finds a duplicate by reads at different times, and may guess an index that has been dropped.
   */
  private static boolean isUnconfirmed(KvException failure, Draft draft) {
    boolean isOfRow =
        failure.code() == ErrorCode.TOO_LARGE || failure.code() == ErrorCode.INVALID_ARGUMENT;
    return failure instanceof DuplicateException || (isOfRow && draft.hasGuessedEntry());
  }

  /** Returns whether the store has rejected a write for lack of memory, disk space or quota. */
  static boolean isFull(KvException failure) {
    return failure.code() == ErrorCode.NO_SPACE && failure.outcome() == Outcome.NOT_APPLIED;
  }

  private static boolean commit(Draft draft, Supplier<String> subject) {
    try {
      return draft.commit();
    } catch (KvException e) {
      throw e.code() == ErrorCode.TOO_LARGE
          ? new KvException(e.code(), e.outcome(), subject.get() + ": " + e.getMessage(), e)
          : e;
    }
  }

  private <T> T writeIn(Transaction tx, Function<Draft, T> change) {
    for (int attempt = 0; attempt < MAX_ATTEMPTS_IN_TRANSACTION; attempt++) {
      Draft draft = Draft.reading(this, reads(tx));
      T result = change.apply(draft);
      if (draft.addTo(tx)) {
        return result;
      }
    }
    throw KvException.notApplied(
        ErrorCode.CONFLICT,
        "record store %s: the transaction keeps changing a row during an update of that row; do not write in the function of an update"
            .formatted(name));
  }

  void checkNoCapacity() {
    Set<String> checked = shared.checkedKeyspaces;
    if (!checked.contains(keyspace.name())) {
      if (hasCapacity()) {
        throw KvException.notApplied(
            ErrorCode.INVALID_ARGUMENT,
            "keyspace %s has a capacity, so it would evict rows, index entries and jobs; remove the capacity, or use another keyspace for record store %s"
                .formatted(keyspace.name(), name));
      }
      checked.add(keyspace.name());
    }
  }

  private boolean hasCapacity() {
    try {
      return !kv.capacity(keyspace.name()).equals(Capacity.UNLIMITED);
    } catch (KvException e) {
      if (e.isUnsupportedOperation()) {
        return false;
      }
      throw e;
    }
  }

  long nanos() {
    return platform.clock().nanos();
  }

  long wallMillis() {
    return platform.clock().wallMillis();
  }

  void sleep(Duration time) throws InterruptedException {
    await(new CompletableFuture<>(), time);
  }

  /** Waits until {@code event} has completed, or completes it when the time is over. */
  void await(CompletableFuture<? extends @Nullable Object> event, Duration time)
      throws InterruptedException {
    if (!event.isDone()) {
      Scheduler.Cancellable timer = platform.scheduler().schedule(() -> event.complete(null), time);
      try {
        platform.scheduler().await(event);
      } finally {
        timer.cancel();
      }
    }
  }
}
