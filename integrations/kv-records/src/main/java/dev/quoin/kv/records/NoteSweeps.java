package dev.quoin.kv.records;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Transaction;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values of the noted rows of a unique index, which may lack their entries. Thread-safe.
 *
 * <p>A write that takes a new value needs a <em>sweep</em> of those rows that began after the write
 * did. A row that lost its note before the sweep has its entry, on which the write is conditional.
 * A row that gets a note later was written concurrently by a process without the index, which would
 * not have been stopped in the other order either. So a sweep is no part of a transaction and
 * conflicts with nothing, and one serves all writes that were waiting when it began.
 *
 * <p>Two cases would make every write slow, so until the next pass ends, sweeps do less:
 *
 * <ul>
 *   <li>If the last pass found many rows that cannot be indexed, they use the values that it saw,
 *       and read only the notes after those rows.
 *   <li>If there are more notes than a lookup reads, they read none.
 * </ul>
 *
 * <p>While the index is being built, any row may lack its entries. Another instance then sweeps the
 * rows themselves, until it finds the table larger than a lookup would read. {@link UniqueCheck}
 * decides whether a write may proceed after a sweep that has read nothing.
 */
final class NoteSweeps<V> {
  /** The most rows that cannot be indexed that each sweep reads again. */
  private static final int MAX_STUCK_ROWS = 16;

  /** A sweep adds the notes from a key on to the known values. Null means that it reads none. */
  private record Plan(@Nullable NotedValues known, @Nullable Bytes from) {}

  /** A sweep that was cancelled, or threw an unexpected exception, has neither. */
  private record Result(@Nullable NotedValues values, @Nullable KvException failure) {}

  private final Indexer<V> indexer;

  /** The prefix of the keys that name the rows to read: that of the notes, or that of the rows. */
  private final Bytes prefix;

  private final int maxRows;
  private final AtomicReference<Plan> plan;
  private final Map<Transaction, NotedValues> byTransaction =
      Collections.synchronizedMap(new WeakHashMap<>());

  /** The sweep that has begun last. */
  @GuardedBy("this")
  private CompletableFuture<Result> running =
      CompletableFuture.completedFuture(new Result(null, null));

  /** The sweep that new writes join. */
  @GuardedBy("this")
  private CompletableFuture<Result> next = new CompletableFuture<>();

  NoteSweeps(Indexer<V> indexer, Bytes prefix, int maxRows) {
    this.indexer = indexer;
    this.prefix = prefix;
    this.maxRows = maxRows;
    this.plan = new AtomicReference<>(new Plan(null, prefix));
  }

  /** Takes the rows that a complete pass could not index. */
  void passEnded(NotedValues stuck) {
    plan.set(
        stuck.rows() > MAX_STUCK_ROWS
            ? new Plan(stuck, KeyRange.after(prefix.concat(stuck.lastId())))
            : new Plan(null, prefix));
  }

  /** Returns the result of a sweep that began after this call, or during the transaction. */
  NotedValues read(@Nullable Transaction tx) {
    NotedValues values = tx == null ? null : byTransaction.get(tx);
    while (values == null) {
      Result result = join();
      KvException failure = result.failure;
      if (failure != null) {
        throw KvException.notApplied(
            failure.code(),
            indexer + ": cannot check for a duplicate: " + failure.getMessage(),
            failure);
      }
      values = result.values;
    }
    if (tx != null) {
      byTransaction.put(tx, values);
    }
    return values;
  }

  /** Waits for the running sweep, and then makes the next one unless another write has begun it. */
  private Result join() {
    CompletableFuture<Result> before;
    CompletableFuture<Result> own;
    synchronized (this) {
      before = running;
      own = next;
    }
    await(before);
    if (begin(own)) {
      try {
        own.complete(new Result(sweep(), null));
      } catch (KvException e) {
        if (e.code() == ErrorCode.CANCELLED) {
          throw e;
        }
        own.complete(new Result(null, e));
      } finally {
        own.complete(new Result(null, null));
      }
    }
    await(own);
    return own.join();
  }

  @SuppressWarnings("ReferenceEquality") // a future stands for one sweep
  private synchronized boolean begin(CompletableFuture<Result> sweep) {
    if (next != sweep) {
      return false;
    }
    running = sweep;
    next = new CompletableFuture<>();
    return true;
  }

  private void await(CompletableFuture<Result> sweep) {
    try {
      if (!sweep.isDone()) {
        indexer.layout.context.platform().scheduler().await(sweep);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw KvException.notApplied(
          ErrorCode.CANCELLED, indexer + ": interrupted while checking for a duplicate", e);
    }
  }

  private NotedValues sweep() {
    Plan now = Objects.requireNonNull(plan.get());
    NotedValues values = new NotedValues(now.known);
    if (now.from == null) {
      values.markPartial();
    } else {
      TableLayout<?, V> layout = indexer.layout;
      RecordReads reads = layout.context.reads();
      Optional<List<Bytes>> ids = reads.idsUnder(prefix, now.from, maxRows);
      if (ids.isEmpty()) {
        values.markPartial();
        plan.compareAndSet(now, new Plan(now.known, null));
      } else {
        reads.forEachValue(
            ids.get(), layout::rowKey, (id, row) -> values.add(indexer, layout.stored(id, row)));
      }
    }
    return values;
  }
}
