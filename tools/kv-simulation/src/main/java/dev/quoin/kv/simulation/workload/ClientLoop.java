package dev.quoin.kv.simulation.workload;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.ReadView;
import dev.quoin.kv.client.BatcherOptions;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.testkit.simulation.internal.CallFailures;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A client that repeats rounds of blocking calls on its own thread, and checks their results. */
public abstract class ClientLoop {
  private static final int MAX_PAUSE_MILLIS = 60;
  private static final int ORDINARY_PAUSE_MILLIS = 1_500;

  /** The rounds that must succeed after the faults, so that no check passes on an empty run. */
  private static final int FINAL_ROUNDS = 3;

  final ClusterDriver cluster;
  final Mix mix;
  final SplittableRandom random;
  final Kv kv;
  final Store store;

  /** The weakest reads that must see this client's own writes. */
  final ReadOptions ownWrites;

  private final String name;
  private int rounds;
  private boolean isInSnapshot;
  private boolean hasStopped;
  private int roundsLeft = Integer.MAX_VALUE;

  ClientLoop(String name, ClusterDriver cluster, Mix mix) {
    this.name = name;
    this.cluster = cluster;
    this.mix = mix;
    this.random = cluster.world().random().split();
    // Clients of the Redis protocol and of HTTP have no read tokens.
    boolean sendsReadTokens = mix.isOrdinary() || random.nextInt(5) > 0;
    this.ownWrites =
        ReadOptions.of(sendsReadTokens ? Consistency.SEQUENTIAL : Consistency.LINEARIZABLE);
    this.kv = mix.isOrdinary() ? mix.sharedClient(random) : newClient(sendsReadTokens);
    this.store = ClusterDriver.storeOf(kv);
  }

  private Kv newClient(boolean sendsReadTokens) {
    KvClientBuilder client = cluster.builder(cluster.world().network().client(), sendsReadTokens);
    // A node forwards the writes of a client that has no session in its own session.
    client.timeout(mix.timeout()).sessions(random.nextInt(4) > 0);
    // These callers are too few for the automatic batching.
    if (random.nextBoolean()) {
      client.batching(BatcherOptions.defaults());
    }
    return client.build();
  }

  /** Runs one round, which a failed call may cut short. No other round has the same id. */
  abstract void round(String id);

  /** Checks the final state, once the faults have ended and all clients have stopped. */
  abstract void check();

  /** Returns the keyspaces that the client writes. */
  abstract List<String> keyspaces();

  final void begin() {
    cluster.thread(
        name,
        () -> {
          try {
            run();
          } catch (RuntimeException | AssertionError e) {
            cluster.world().invariants().broken(name + " failed: " + e, e);
          }
          hasStopped = true;
        });
  }

  private void run() {
    int maxPauseMillis = mix.isOrdinary() ? ORDINARY_PAUSE_MILLIS : MAX_PAUSE_MILLIS;
    while (roundsLeft > 0) {
      String id = name + "-" + ++rounds;
      long began = cluster.world().time().nanos();
      isInSnapshot = false;
      try {
        round(id);
        roundsLeft--;
      } catch (KvException e) {
        if (e.code() == ErrorCode.INTERNAL) {
          throw e;
        }
        cluster.world().trace().say("%s fails: %s, %s".formatted(id, e.code(), e.outcome()));
        CallFailures.Kind kind =
            isInSnapshot ? CallFailures.Kind.SNAPSHOT : CallFailures.Kind.OTHER;
        cluster.world().callFailed(new CallFailures.Failure("a call of " + id, kind, began, e));
      }
      cluster.run(Duration.ofMillis(random.nextInt(1, maxPauseMillis)));
    }
  }

  final void end() {
    roundsLeft = Math.min(roundsLeft, FINAL_ROUNDS);
  }

  /** Returns whether only the rounds after the faults remain. */
  final boolean hasEnded() {
    return roundsLeft <= FINAL_ROUNDS;
  }

  final boolean hasStopped() {
    return hasStopped;
  }

  /** Reads a snapshot of some keyspaces. */
  final <T extends @Nullable Object> T read(Set<String> keyspaces, Function<ReadView, T> work) {
    isInSnapshot = true;
    T result = kv.read(keyspaces, work);
    isInSnapshot = false;
    return result;
  }

  final int rounds() {
    return rounds;
  }

  /** Returns a value of random size that starts with {@code text}. Most values are small. */
  final Bytes value(String text) {
    int padding = random.nextInt(8) == 0 ? random.nextInt(mix.valueBytes() + 1) : 0;
    return utf8(text + ".".repeat(padding));
  }

  static @Nullable Bytes valueOf(Optional<Entry> entry) {
    return entry.map(Entry::value).orElse(null);
  }

  /** Reports a violation unless the two are equal. */
  final void expect(String what, @Nullable Object found, @Nullable Object expected) {
    if (!Objects.equals(found, expected)) {
      cluster
          .world()
          .invariants()
          .broken("%s: %s (expected: %s)".formatted(what, found, expected), null);
      cluster.world().invariants().check();
    }
  }

  /** Waits for background work to bring the contents of a keyspace into some state. */
  final void awaitContents(String what, String keyspace, Predicate<Map<Bytes, Bytes>> condition) {
    for (int seconds = 0; !condition.test(cluster.contents(keyspace)); seconds++) {
      if (seconds == 60) {
        throw new AssertionError("timed out waiting for " + what);
      }
      cluster.run(Duration.ofSeconds(1));
    }
  }
}
