package dev.quoin.kv.server.cluster;

import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.consensus.cluster.Answer;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.routing.ReadToken;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** Combines the responses of several shards once all have arrived. */
final class AnswerCollector {
  private AnswerCollector() {}

  /** Returns the combined response, or fails if any part has failed. */
  static CompletableFuture<Answer> reads(
      List<CompletableFuture<Answer>> parts, Function<List<Answer>, Answer> join) {
    return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
        .thenApply(all -> join.apply(parts.stream().map(CompletableFuture::join).toList()));
  }

  /** Like {@link #reads}, but a failure is IN_DOUBT if any part may have been applied. */
  static CompletableFuture<Answer> writes(
      List<CompletableFuture<Answer>> parts, Function<List<Answer>, Answer> join) {
    return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
        .handle(
            (all, failed) -> {
              List<Answer> answers = new ArrayList<>();
              KvException failure = null;
              boolean noneApplied = true;
              for (CompletableFuture<Answer> part : parts) {
                try {
                  answers.add(part.join());
                  noneApplied = false;
                } catch (CompletionException e) {
                  KvException why = known(Futures.unwrap(e));
                  noneApplied &= why.outcome() == Outcome.NOT_APPLIED;
                  failure = failure == null ? why : failure;
                }
              }
              if (failure == null) {
                return join.apply(answers);
              }
              throw noneApplied
                  ? failure
                  : KvException.inDoubt(
                      failure.code(),
                      "%s; the write was applied on %s of %s shards"
                          .formatted(failure.getMessage(), answers.size(), parts.size()),
                      failure);
            });
  }

  private static KvException known(Throwable failure) {
    if (failure instanceof KvException known) {
      return known;
    }
    throw new CompletionException(failure);
  }

  /** Merges the read tokens of all responses. */
  static ReadToken seen(List<Answer> answers) {
    Map<Long, Long> seen = new HashMap<>();
    for (Answer answer : answers) {
      answer.seen().seen().forEach((group, index) -> seen.merge(group, index, Math::max));
    }
    return seen.isEmpty() ? ReadToken.NOTHING : new ReadToken(seen);
  }
}
