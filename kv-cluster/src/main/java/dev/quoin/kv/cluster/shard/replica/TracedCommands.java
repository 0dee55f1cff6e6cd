package dev.quoin.kv.cluster.shard.replica;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.trace.Span;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Records spans for the processing steps of a traced command. */
public final class TracedCommands {
  private TracedCommands() {}

  /**
   * Runs a step within a span, which becomes the parent of the command's later spans and ends when
   * the step completes. {@code traced} is the command of {@code submission}.
   */
  public static CompletableFuture<Applied> record(
      Span span,
      Submission submission,
      Command.Traced traced,
      Function<Submission, CompletableFuture<Applied>> step) {
    String trace = span.context();
    if (trace == null) {
      return step.apply(submission);
    }
    Submission part =
        new Submission(
            submission.session(),
            submission.sequence(),
            submission.acknowledged(),
            new Command.Traced(traced.command(), trace),
            submission.isExchange());
    return step.apply(part).whenComplete((applied, why) -> span.end(failure(applied, why)));
  }

  private static @Nullable ErrorCode failure(@Nullable Applied applied, @Nullable Throwable why) {
    if (applied != null) {
      return applied.result() instanceof Result.Refused refused ? refused.code() : null;
    }
    Throwable cause = why == null ? null : Futures.unwrap(why);
    return cause instanceof KvException known ? known.code() : ErrorCode.INTERNAL;
  }
}
