package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.cluster.Answer;
import dev.quoin.kv.spi.routing.ReadToken;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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

  /** Merges the read tokens of all responses. */
  static ReadToken seen(List<Answer> answers) {
    ReadToken seen = ReadToken.NOTHING;
    for (Answer answer : answers) {
      seen = seen.merge(answer.seen());
    }
    return seen;
  }
}
