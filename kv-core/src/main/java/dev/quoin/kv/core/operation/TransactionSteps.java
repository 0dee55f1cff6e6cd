package dev.quoin.kv.core.operation;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.spi.message.TransactionLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Executes the checks and steps of a transaction, or of one group's part of it. */
public final class TransactionSteps {
  /**
   * The maximum encoded size of the result of a check or step, without an entry's key and value.
   */
  private static final int MAX_RESULT_BYTES = 30;

  private TransactionSteps() {}

  /** Adds the steps and their results to a cost, and returns it. */
  static WriteCost addCost(List<Precondition> checks, List<Operation> steps, WriteCost cost) {
    // Besides the results of the steps, there are the transaction's id, time and failed check.
    long results = steps.size() + 2L;
    for (Precondition check : checks) {
      results += check instanceof Precondition.OfRange ? 1 : 0;
    }
    boolean reads = false;
    for (Operation step : steps) {
      step.addCostTo(cost);
      reads |= step instanceof ReadOperation;
    }
    cost.result(results * MAX_RESULT_BYTES + (reads ? TransactionLimits.MAX_READ_BYTES : 0));
    return cost;
  }

  /** Executes the steps if all checks hold. Unless {@code apply} is set, this is a dry run. */
  public static Result runIf(
      List<Precondition> checks, List<Operation> steps, WriteView view, boolean apply) {
    List<Result> measured = new ArrayList<>();
    int failed = firstFailed(checks, view, measured);
    if (failed >= 0) {
      return new Result.Transacted(failed, List.of());
    }
    Result result = run(failed, steps, view, apply);
    if (measured.isEmpty() || !(result instanceof Result.Transacted transacted)) {
      return result;
    }
    measured.addAll(transacted.results());
    return new Result.Transacted(failed, measured);
  }

  /** Executes the steps atomically. If one is rejected, returns its result and applies nothing. */
  static Result run(int failedCheck, List<Operation> steps, WriteView view, boolean apply) {
    return run(failedCheck, steps, view, OptionalLong.empty(), apply);
  }

  /** Executes the steps of a transaction that was prepared at a hybrid time. */
  public static Result runPrepared(
      Command.Prepare prepare, long time, WriteView view, boolean apply) {
    OptionalLong asOf = prepare.mode().isExact() ? OptionalLong.of(time) : OptionalLong.empty();
    return run(Result.Transacted.ALL_HOLD, prepare.steps(), view, asOf, apply);
  }

  private static Result run(
      int failedCheck, List<Operation> steps, WriteView view, OptionalLong asOf, boolean apply) {
    StagedView staged = new StagedView(view, asOf, suppliedBytes(steps));
    List<Result> results = new ArrayList<>(steps.size());
    long read = 0;
    for (Operation step : steps) {
      Result result = step.execute(staged);
      if (result instanceof Result.Refused) {
        return result;
      }
      read += result.valueBytes();
      // Beyond the limit the steps only count. They cannot stop, because a later step's rejection
      // and the total are part of the result, on which replicas of all releases must agree.
      if (read <= TransactionLimits.MAX_READ_BYTES) {
        results.add(result instanceof Result.Written ? new Result.Done() : result);
      }
    }
    if (read > TransactionLimits.MAX_READ_BYTES) {
      return new Result.Refused(
          ErrorCode.TOO_LARGE,
          Outcome.NOT_APPLIED,
          "the transaction reads %s bytes (expected: <= %s)"
              .formatted(read, TransactionLimits.MAX_READ_BYTES));
    }
    if (apply) {
      staged.writeThrough();
    }
    return new Result.Transacted(failedCheck, results);
  }

  private static long suppliedBytes(List<Operation> steps) {
    long bytes = 0;
    for (Operation step : steps) {
      bytes += step instanceof PutOperation put ? put.value().length() : 0;
    }
    return bytes;
  }

  /** Returns the index of the first check that fails, or {@link Result.Transacted#ALL_HOLD}. */
  static int firstFailed(List<Precondition> checks, WriteView view, List<Result> measured) {
    for (int i = 0; i < checks.size(); i++) {
      if (!holds(checks.get(i), view, measured)) {
        return i;
      }
    }
    return Result.Transacted.ALL_HOLD;
  }

  private static boolean holds(Precondition check, WriteView view, List<Result> measured) {
    if (check instanceof Precondition.OfEntry one) {
      return one.condition().holds(StoredEntry.version(view.find(one.keyspace(), one.key())))
          != one.isNegated();
    } else if (check instanceof Precondition.OfCounter counter) {
      StoredEntry entry = view.find(counter.keyspace(), counter.key());
      return counter.holds(entry == null ? null : entry.value());
    } else if (check instanceof Precondition.Before before) {
      return HybridLogicalClock.millis(view.stamp().timestamp()) < before.millis();
    }
    Precondition.OfRange range = (Precondition.OfRange) check;
    if (range.onlyLocks()) {
      return true;
    }
    if (range.count() == Precondition.OfRange.MEASURED) {
      measured.add(view.measure(range.keyspace(), range.range(), Long.MAX_VALUE));
      return true;
    }
    // Each waiter for a lock checks whether the queue is empty, however long that is.
    Result.Measured found = view.measure(range.keyspace(), range.range(), range.count());
    return found.equals(new Result.Measured(range.count(), range.digest())) != range.isNegated();
  }
}
