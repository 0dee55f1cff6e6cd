package dev.quoin.kv.simulation.workload;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * A client that puts keys of an eventual pool that no other client writes, and then overwrites,
 * expires or deletes them, singly or as a range. Each key must end with the result of its last
 * acknowledged write, even if copies of earlier writes arrive late.
 */
final class SoleWriter {
  private static final Duration EXPIRY = Duration.ofMillis(300);

  /** The time after which an expiring entry is gone on the slowest clock. */
  static final Duration MAX_LIFETIME = EXPIRY.plusSeconds(10);

  private static final int MAX_PAUSE_MILLIS = 40;

  /** The value that represents a deleted key. */
  private static final String ABSENT = "";

  private final ClusterDriver cluster;
  private final AsyncKeyspace keyspace;
  private final SplittableRandom random;

  /** For each key: the last acknowledged value, and those of the failed writes after it. */
  private final Map<Bytes, Set<String>> possible = new LinkedHashMap<>();

  private int calls;
  private boolean ending;
  private boolean ended;

  SoleWriter(ClusterDriver cluster, String keyspace) {
    this.cluster = cluster;
    this.keyspace = cluster.asyncKeyspace(keyspace);
    this.random = cluster.world().random().split();
  }

  void next() {
    if (ending) {
      ended = true;
      return;
    }
    Bytes key = Bytes.utf8("own-" + calls / 2);
    String value = ++calls % 2 == 0 && random.nextBoolean() ? ABSENT : "v" + calls;
    CompletableFuture<?> call =
        value.equals(ABSENT) ? remove(key) : keyspace.put(key, Bytes.utf8(value));
    var _ =
        call.whenComplete((done, failure) -> {
          Set<String> values = possible.computeIfAbsent(key, it -> new TreeSet<>(Set.of(ABSENT)));
          if (failure == null) {
            values.clear();
          }
          values.add(value);
          var unusedPause =
              cluster
                  .world()
                  .time()
                  .schedule(this::next, Duration.ofMillis(random.nextInt(MAX_PAUSE_MILLIS)));
        });
  }

  private CompletableFuture<?> remove(Bytes key) {
    return switch (random.nextInt(4)) {
      case 0 -> keyspace.deleteRange(KeyRange.single(key));
      case 1 -> keyspace.put(key, key, PutOptions.ALWAYS.expiresAfter(EXPIRY));
      default -> keyspace.delete(key);
    };
  }

  void end() {
    ending = true;
  }

  boolean hasEnded() {
    return ended;
  }

  int calls() {
    return calls;
  }

  /** Checks the final value of each key. The replicas must have converged. */
  void check() {
    Map<Bytes, Entry> found =
        cluster.await(keyspace.getAll(possible.keySet(), ReadOptions.of(Consistency.QUORUM)));
    possible.forEach((key, values) -> {
      Entry entry = found.get(key);
      String value = entry == null ? ABSENT : entry.value().toUtf8();
      if (!values.contains(value)) {
        throw new AssertionError(
            "an earlier write of %s reappeared: found \"%s\" instead of one of %s"
                .formatted(key, value, values));
      }
    });
  }
}
