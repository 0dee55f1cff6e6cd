package dev.quoin.kv.server.cluster;

import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.consensus.cluster.Answer;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.routing.ReadToken;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** Answers of several shards as one, once all of them have come. */
final class AnswerCollector {
  private AnswerCollector() {}

  /** Returns what is made of all answers; fails as one of those that failed. */
  static CompletableFuture<Answer> reads(
      List<CompletableFuture<Answer>> parts, Function<List<Answer>, Answer> join) {
    return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
        .thenApply(all -> join.apply(parts.stream().map(CompletableFuture::join).toList()));
  }

  /** As {@link #reads}; if but one may have happened, a failure of the others is in doubt. */
  static CompletableFuture<Answer> writes(
      List<CompletableFuture<Answer>> parts, Function<List<Answer>, Answer> join) {
    return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
        .handle(
            (all, failed) -> {
              List<Answer> answers = new ArrayList<>();
              KvException failure = null;
              boolean nothingHappened = true;
              for (CompletableFuture<Answer> part : parts) {
                try {
                  answers.add(part.join());
                  nothingHappened = false;
                } catch (CompletionException e) {
                  KvException why = known(Futures.unwrap(e));
                  nothingHappened &= why.outcome() == Outcome.NOT_APPLIED;
                  failure = failure == null ? why : failure;
                }
              }
              if (failure == null) {
                return join.apply(answers);
              }
              throw nothingHappened
                  ? failure
                  : KvException.inDoubt(
                      failure.code(),
                      "%s; on %s of %s shards it has happened"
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

  /** Returns how far all of them together have seen. */
  static ReadToken seen(List<Answer> answers) {
    ReadToken seen = ReadToken.NOTHING;
    for (Answer answer : answers) {
      seen = seen.merge(answer.seen());
    }
    return seen;
  }
}
