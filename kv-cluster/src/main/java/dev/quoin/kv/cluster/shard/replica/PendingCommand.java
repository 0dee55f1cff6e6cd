package dev.quoin.kv.cluster.shard.replica;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.core.operation.CombinedWrites;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.CommandCodec;
import dev.quoin.kv.core.operation.EntryCodec;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import org.jspecify.annotations.Nullable;

/** An admitted command that is waiting for its result. The first outcome wins. Thread-safe. */
final class PendingCommand {
  private static final AtomicIntegerFieldUpdater<PendingCommand> ENDED =
      AtomicIntegerFieldUpdater.newUpdater(PendingCommand.class, "ended");

  /** The command exactly as the other replicas decode it. */
  final Submission submission;

  /** The approximate encoded size. */
  final int bytes;

  final @Nullable String trace;
  private final long deadlineNanos;
  private final Completion completion;
  private volatile int ended;

  private PendingCommand(
      Submission submission,
      int bytes,
      @Nullable String trace,
      long deadlineNanos,
      Completion completion) {
    this.submission = submission;
    this.bytes = bytes;
    this.trace = trace;
    this.deadlineNanos = deadlineNanos;
    this.completion = completion;
  }

  /**
   * Validates a command, because an entry that cannot be decoded would stop every replica.
   *
   * @throws KvException INVALID_ARGUMENT or TOO_LARGE
   */
  static PendingCommand of(Submission submission, long deadlineNanos, Completion completion) {
    Command command = submission.command();
    if (CombinedWrites.hasOnlyWrites(command)) {
      return new PendingCommand(
          submission, CombinedWrites.bytes(command), null, deadlineNanos, completion);
    }
    Bytes encoded = CommandCodec.encode(submission);
    if (encoded.length() > EntryCodec.MAX_COMMAND_BYTES) {
      throw KvException.notApplied(
          ErrorCode.TOO_LARGE,
          "command size: %s bytes (expected: <= %s)"
              .formatted(encoded.length(), EntryCodec.MAX_COMMAND_BYTES));
    }

    String trace = command instanceof Command.Traced traced ? traced.trace() : null;
    return new PendingCommand(
        CommandCodec.decode(encoded), encoded.length(), trace, deadlineNanos, completion);
  }

  boolean isLateAt(long nanos) {
    return deadlineNanos - nanos <= 0;
  }

  boolean isDone() {
    return ended != 0 || completion.isDone();
  }

  void applied(long index, Result result) {
    if (result instanceof Result.Locked) {
      failed(ReplicaErrors.lockConflict());
    } else if (KeyspaceStateMachine.NOT_SERVING.equals(result)) {
      failed(KeyspaceStateMachine.NOT_SERVING.toException());
    } else if (ENDED.compareAndSet(this, 0, 1)) {
      completion.applied(index, result);
    }
  }

  void failed(KvException failure) {
    if (ENDED.compareAndSet(this, 0, 1)) {
      completion.failed(failure);
    }
  }
}
