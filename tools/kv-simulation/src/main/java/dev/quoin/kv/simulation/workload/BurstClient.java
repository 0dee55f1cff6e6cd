package dev.quoin.kv.simulation.workload;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.Failure;
import dev.quoin.kv.core.session.SessionWindow;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Increments a few counters with many calls in flight. One round sends more calls than a session's
 * window holds. No two increments of a counter may return the same value.
 */
final class BurstClient extends ClientLoop {
  private static final String KEYSPACE = "bursts";
  private static final int COUNTERS = 4;

  private final int largeRound = random.nextInt(1, 8);

  /** The results of the acknowledged increments of each counter. */
  private final Map<Bytes, Set<Long>> results = new HashMap<>();

  private long acknowledged;
  private long inDoubt;

  BurstClient(ClusterDriver cluster, Mix mix) {
    super("burst", cluster, mix);
  }

  @Override
  List<String> keyspaces() {
    return List.of(KEYSPACE);
  }

  @Override
  void round(String id) {
    boolean isLarge = rounds() == largeRound;
    int size = random.nextInt(1, 10) + (isLarge ? SessionWindow.SIZE : 0);
    // A client has a session for each leader, so only the calls of one shard fill a window.
    int counters = isLarge ? 1 : COUNTERS;
    cluster.await(
        CompletableFuture.allOf(
            Stream.generate(() -> increment(random.nextInt(counters)))
                .limit(size)
                .toArray(CompletableFuture[]::new)));
  }

  private CompletableFuture<Long> increment(int counter) {
    Bytes key = utf8("counter-" + counter);
    return cluster
        .world()
        .deadlines()
        .checked(kv.keyspace(KEYSPACE).async())
        .increment(key, 1)
        .whenComplete((sum, failure) -> {
          if (failure == null) {
            acknowledged++;
            expect(
                "the result " + sum + " of " + key + " is new",
                results.computeIfAbsent(key, same -> new HashSet<>()).add(sum),
                true);
          } else if (Failure.of(failure).outcome() != Outcome.NOT_APPLIED) {
            inDoubt++;
          }
        });
  }

  @Override
  void check() {
    long total =
        cluster.contents(KEYSPACE).values().stream()
            .mapToLong(value -> Long.parseLong(value.toUtf8()))
            .sum();
    if (total < acknowledged || total > acknowledged + inDoubt) {
      throw new AssertionError(
          "the sum of the counters: %s (expected: %s to %s)"
              .formatted(total, acknowledged, acknowledged + inDoubt));
    }
  }
}
