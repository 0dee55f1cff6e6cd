package dev.quoin.kv.simulation.workload;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Changes a new key a few times in each round, with every kind of single-key write, and reads its
 * own writes back sequentially. Some keys are left to expire.
 */
final class OwnWritesClient extends ClientLoop {
  private static final String KEYSPACE = "own";

  /** Longer than any step of a clock. */
  private static final Expiry DISTANT = Expiry.after(Duration.ofDays(30));

  /** For each key, the values that it may have in the end: two if its last write is in doubt. */
  private final Map<Bytes, List<Optional<Bytes>>> allowed = new LinkedHashMap<>();

  private final Set<Bytes> expiring = new HashSet<>();
  private final Keyspace keyspace = kv.keyspace(KEYSPACE);

  OwnWritesClient(ClusterDriver cluster, Mix mix) {
    super("own", cluster, mix);
  }

  @Override
  List<String> keyspaces() {
    return List.of(KEYSPACE);
  }

  @Override
  void round(String id) {
    Bytes key = utf8(id);
    long number = 0;
    for (int i = random.nextInt(1, 5); i > 0; i--) {
      number = change(key, number);
      expect(
          "a sequential read of " + key,
          keyspace.get(key, ownWrites).map(Entry::value),
          stored(number));
    }
    if (random.nextBoolean()) {
      Expiry soon = Expiry.after(Duration.ofMillis(random.nextInt(1, 1_500)));
      boolean exists = number != 0;
      write(key, number, 0, () -> expect("expire of " + key, keyspace.expire(key, soon), exists));
      expiring.add(key);
    }
  }

  /** Makes a random write to a key that holds a number, and returns the new one. 0 means absent. */
  private long change(Bytes key, long before) {
    long next = before + 1;
    Bytes value = stored(next).orElseThrow();
    return switch (random.nextInt(6)) {
      case 0 ->
          write(
              key,
              before,
              next,
              () -> keyspace.put(key, value, PutOptions.ALWAYS.expires(DISTANT)));
      case 1 ->
          write(key, before, next, () -> keyspace.batch(Batch.builder().put(key, value).build()));
      case 2 -> write(key, before, 10 * before + 7, () -> keyspace.append(key, utf8("7")));
      case 3 ->
          write(
              key, before, 0, () -> expect("delete of " + key, keyspace.delete(key), before != 0));
      default ->
          write(
              key,
              before,
              next,
              () -> expect("increment of " + key, keyspace.increment(key, 1), next));
    };
  }

  private long write(Bytes key, long before, long after, Runnable call) {
    try {
      call.run();
    } catch (KvException e) {
      allowed.put(
          key,
          List.of(stored(before), stored(e.outcome() == Outcome.NOT_APPLIED ? before : after)));
      throw e;
    }
    allowed.put(key, List.of(stored(after)));
    return after;
  }

  private static Optional<Bytes> stored(long number) {
    return number == 0 ? Optional.empty() : Optional.of(utf8(Long.toString(number)));
  }

  @Override
  void check() {
    awaitContents(
        "entries to expire",
        KEYSPACE,
        contents -> Collections.disjoint(contents.keySet(), expiring));
    Map<Bytes, Bytes> contents = cluster.contents(KEYSPACE);
    allowed.forEach((key, values) -> {
      if (!values.contains(Optional.ofNullable(contents.get(key)))) {
        throw new AssertionError(
            "the final value of %s: %s (expected: one of %s)"
                .formatted(key, contents.get(key), values));
      }
    });
  }
}
