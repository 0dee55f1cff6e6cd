package dev.quoin.kv.cluster.requests;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.Answer;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.ReadMeter;
import dev.quoin.kv.core.operation.ReadTally;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The answers to the queries of one call, which count against one {@link ReadTally}. A local
 * replica counts while it reads, and another node's answer counts when it arrives. After the first
 * failure nothing is kept, although the call still waits for its other queries. Thread-safe.
 */
final class GatheredReads {
  private final ReadTally tally;
  private final CompletableFuture<List<Answer>> result = new CompletableFuture<>();

  @GuardedBy("this")
  private final @Nullable Answer[] answers;

  @GuardedBy("this")
  private int missing;

  @GuardedBy("this")
  private @Nullable Throwable failure;

  private GatheredReads(ReadTally tally, int queries) {
    this.tally = tally;
    this.answers = new Answer[queries];
    this.missing = queries;
  }

  /**
   * Executes queries, and closes the tally once their answers have been passed on.
   *
   * @param send starts the queries, and returns one future for each
   */
  static CompletableFuture<List<Answer>> of(
      ReadTally tally,
      List<Query> queries,
      Function<List<Query>, List<CompletableFuture<Answer>>> send) {
    if (queries.isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    List<ReadMeter> meters = new ArrayList<>(queries.size());
    List<Query> metered = new ArrayList<>(queries.size());
    for (Query query : queries) {
      ReadMeter meter = tally.newMeter();
      meters.add(meter);
      metered.add(query.metered(meter));
    }
    List<CompletableFuture<Answer>> parts;
    try {
      parts = send.apply(metered);
    } catch (RuntimeException | Error e) {
      tally.close();
      throw e;
    }
    GatheredReads reads = new GatheredReads(tally, queries.size());
    for (int i = 0; i < parts.size(); i++) {
      int position = i;
      ReadMeter meter = meters.get(i);
      var _ =
          parts.get(i).whenComplete((answer, why) -> reads.arrived(position, meter, answer, why));
    }
    return reads.result;
  }

  private void arrived(
      int position, ReadMeter meter, @Nullable Answer answer, @Nullable Throwable why) {
    List<Answer> all;
    Throwable failed;
    synchronized (this) {
      if (failure == null) {
        answers[position] = answer;
        failure = answer == null ? why : count(answer, meter);
        if (failure != null) {
          Arrays.fill(answers, null);
          tally.close();
        }
      }
      if (--missing > 0) {
        return;
      }
      failed = failure;
      all = failed == null ? List.of(answers) : List.of();
    }
    try (tally) {
      if (failed == null) {
        result.complete(all);
      } else {
        result.completeExceptionally(failed);
      }
    }
  }

  private static @Nullable KvException count(Answer answer, ReadMeter meter) {
    try {
      meter.collected(answer.response());
      return null;
    } catch (KvException e) {
      return e;
    }
  }
}
