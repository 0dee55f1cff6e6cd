package dev.quoin.kv.spi.transaction;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionResult;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs transactions on a store: optimistically, so that nothing is held while a function runs. What
 * it has read is checked together with its writes, and if that is not true any more it runs again.
 * Thread-safe.
 */
public final class Transactions {
  private static final long FIRST_PAUSE_NANOS = 500_000;
  private static final int MAX_DOUBLINGS = 4;

  private final TransactionalStore store;
  private final Platform platform;
  private final Duration timeout;
  private final Turns turns = new Turns();

  /**
   * Makes what runs transactions.
   *
   * @param timeout how long one may take, with all its attempts
   */
  public Transactions(TransactionalStore store, Platform platform, Duration timeout) {
    this.store = store;
    this.platform = platform;
    this.timeout = timeout;
  }

  /** As {@link dev.quoin.kv.Kv#transact(Function)}. */
  public <T extends @Nullable Object> T run(Function<Transaction, T> work) {
    long end = platform.clock().nanos() + timeout.toNanos();
    Turns.@Nullable Turn turn = null;
    Check conflict = null;
    try {
      for (int attempt = 0; ; attempt++) {
        RunningTransaction transaction = new RunningTransaction(store);
        Supplier<T> ending = attempt(transaction, work);
        conflict = end(transaction, end - platform.clock().nanos(), conflict);
        if (conflict == null) {
          return ending.get();
        }
        if (turn == null || !turn.isAt(conflict)) {
          if (turn != null) {
            turn.close();
          }
          turn = turns.enter(conflict);
          store.await(turn.come(), Duration.ofNanos(Math.max(0, end - platform.clock().nanos())));
        }
        pause(attempt, end, conflict);
      }
    } finally {
      if (turn != null) {
        turn.close();
      }
    }
  }

  /** Runs the function, and returns what that has come to if what it has read was true. */
  private static <T extends @Nullable Object> Supplier<T> attempt(
      RunningTransaction transaction, Function<Transaction, T> work) {
    try {
      T result = work.apply(transaction);
      return () -> result;
    } catch (RuntimeException e) {
      // What it has read may never have been there at one moment.
      transaction.giveUp();
      return () -> {
        throw e;
      };
    }
  }

  /**
   * Returns what has changed meanwhile, or null if the transaction has ended.
   *
   * @param earlier what had changed the last time, if there was one
   */
  private @Nullable Check end(RunningTransaction transaction, long nanos, @Nullable Check earlier) {
    Request.Transact commit = transaction.end();
    if (commit == null) {
      return null;
    }
    try {
      int failed = store.commit(commit, nanos).failedCheck();
      return failed == Response.Transacted.SUCCEEDED ? null : commit.checks().get(failed);
    } catch (KvException e) {
      boolean isLate =
          e.code() == ErrorCode.DEADLINE_EXCEEDED && e.outcome() == Outcome.NOT_APPLIED;
      throw isLate && earlier != null ? late(earlier, e) : e;
    }
  }

  /** Gives way to other processes, after the first attempt to nobody: it has had its turn. */
  private void pause(int attempt, long end, Check conflict) {
    long most = attempt == 0 ? 1 : FIRST_PAUSE_NANOS << Math.min(attempt, MAX_DOUBLINGS);
    long pause = Math.floorMod(platform.random().nextLong(), most);
    if (platform.clock().nanos() + pause - end >= 0) {
      throw late(conflict, null);
    }
    if (pause > 0) {
      store.pause(Duration.ofNanos(pause));
    }
  }

  private static KvException late(Check conflict, @Nullable KvException cause) {
    return new KvException(
        ErrorCode.CONFLICT,
        Outcome.NOT_APPLIED,
        name(conflict)
            + ": others changed it in each attempt, until the time was up (expected: a moment"
            + " without)",
        cause);
  }

  private static String name(Check check) {
    return check instanceof Check.Unchanged one
        ? "keyspace %s, key %s".formatted(one.keyspace(), one.key())
        : "keyspace %s, range %s"
            .formatted(check.keyspace(), ((Check.RangeUnchanged) check).range());
  }

  /** As {@link dev.quoin.kv.Kv#transact(TransactionRequest)}. */
  public TransactionResult run(TransactionRequest request) {
    if (request.comparisons().isEmpty() && request.operations().isEmpty()) {
      return new TransactionResult(true, List.of());
    }
    return result(store.commit(message(request), timeout.toNanos()));
  }

  /** Returns what a node is asked for a transaction, which must have a comparison or operation. */
  public static Request.Transact message(TransactionRequest request) {
    List<Check> checks = new ArrayList<>();
    for (TransactionRequest.Comparison each : request.comparisons()) {
      checks.add(new Check.Unchanged(each.keyspace(), each.key(), each.version()));
    }
    return new Request.Transact(checks, parts(request.operations()), parts(request.alternative()));
  }

  /** Returns what the answer of a node says to whoever wanted the transaction. */
  public static TransactionResult result(Response.Transacted done) {
    List<Optional<Entry>> entries = new ArrayList<>();
    for (Response response : done.responses()) {
      entries.add(
          response instanceof Response.Found found
              ? Optional.ofNullable(found.entry())
              : Optional.empty());
    }
    return new TransactionResult(done.failedCheck() == Response.Transacted.SUCCEEDED, entries);
  }

  private static List<Request> parts(List<TransactionRequest.Operation> operations) {
    return operations.stream().map(Transactions::part).toList();
  }

  private static Request part(TransactionRequest.Operation operation) {
    if (operation instanceof TransactionRequest.Put put) {
      return put(put.keyspace(), put.key(), put.value(), put.expiry());
    } else if (operation instanceof TransactionRequest.Delete delete) {
      return new Request.Delete(delete.keyspace(), delete.key(), DeleteOptions.ALWAYS);
    } else if (operation instanceof TransactionRequest.Increment increment) {
      return new Request.Update(
          increment.keyspace(), increment.key(), new Edit.Increment(increment.delta()));
    }
    return new Request.Get(operation.keyspace(), operation.key(), ReadOptions.DEFAULT);
  }

  static Request put(String keyspace, Bytes key, Bytes value, Expiry expiry) {
    return new Request.Put(keyspace, key, value, PutOptions.ALWAYS.expires(expiry));
  }
}
