package dev.quoin.kv.cluster.shard.replica;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.internal.concurrent.Burst;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The callers that are waiting for one proposed entry, on the replica that proposed it.
 * Thread-safe; the first outcome reported wins.
 */
public final class PendingEntry {
  private final List<PendingCommand> commands;
  private final List<Submission> submissions;
  private final Runnable onDecided;
  private final Consumer<PendingEntry> onEnded;
  private final AtomicBoolean decided = new AtomicBoolean();
  private final AtomicBoolean ended = new AtomicBoolean();
  private volatile long index;

  /**
   * Creates an in-flight entry. {@code onDecided} runs once, when the entry commits or fails, and
   * {@code onEnded} runs once, just before the commands are completed.
   */
  PendingEntry(
      List<PendingCommand> commands,
      List<Submission> submissions,
      Runnable onDecided,
      Consumer<PendingEntry> onEnded) {
    this.commands = commands;
    this.submissions = submissions;
    this.onDecided = onDecided;
    this.onEnded = onEnded;
  }

  /** Fails all commands as NOT_APPLIED, because the entry was not appended and never will be. */
  public void rejected(KvException why) {
    end(null, ReplicaErrors.notApplied(why));
  }

  /** Fails all commands as IN_DOUBT, because the entry may or may not commit. */
  public void inDoubt(KvException why) {
    end(null, ReplicaErrors.inDoubt(why));
  }

  /** Records the index at which the entry committed, which allows the next proposal. */
  void committed(long commitIndex) {
    index = commitIndex;
    decided();
  }

  private void decided() {
    if (decided.compareAndSet(false, true)) {
      onDecided.run();
    }
  }

  /**
   * Completes the commands after the entry was applied.
   *
   * @param results one result per command, or none if the results are unknown, as when a snapshot
   *     covered the entry
   */
  void applied(List<Result> results) {
    if (results.size() == commands.size()) {
      end(results, null);
    } else {
      end(
          null,
          ReplicaErrors.inDoubt(
              ErrorCode.UNAVAILABLE,
              "the outcome of the write is unknown because the replica's state was reloaded or"
                  + " replaced by a snapshot"));
    }
  }

  /** Returns the commands in the order of the entry, which spares the leader from decoding it. */
  List<Submission> submissions() {
    return submissions;
  }

  /** Returns the trace contexts of the traced commands. */
  List<String> traces() {
    List<String> traces = List.of();
    for (int i = 0; i < commands.size(); i++) {
      String trace = commands.get(i).trace;
      if (trace != null) {
        traces = traces.isEmpty() ? new ArrayList<>() : traces;
        traces.add(trace);
      }
    }
    return traces;
  }

  List<PendingCommand> commands() {
    return commands;
  }

  /** Fails the commands whose deadline has passed as IN_DOUBT. The entry stays in flight. */
  void expire(long nowNanos) {
    for (PendingCommand command : commands) {
      if (command.isLateAt(nowNanos)) {
        command.failed(
            ReplicaErrors.inDoubt(
                ErrorCode.DEADLINE_EXCEEDED,
                "the deadline passed while the write was being replicated"));
      }
    }
  }

  private void end(@Nullable List<Result> results, @Nullable KvException failure) {
    if (!ended.compareAndSet(false, true)) {
      return;
    }
    decided();
    onEnded.accept(this);
    Burst.run(() -> complete(results, failure));
  }

  private void complete(@Nullable List<Result> results, @Nullable KvException failure) {
    for (int i = 0; i < commands.size(); i++) {
      if (results != null) {
        commands.get(i).applied(index, results.get(i));
      } else if (failure != null) {
        commands.get(i).failed(failure);
      }
    }
  }
}
