package dev.quoin.kv.simulation.workload;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Version;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.tck.history.Operation;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A client that watches a keyspace, and occasionally resumes from its token with a new watch, as if
 * it had restarted. After {@link #end}, it stops once no change has arrived for a while.
 */
final class Watcher implements Runnable {
  private static final Duration QUIET = Duration.ofSeconds(5);
  private static final int MAX_CHANGES = 100;

  private final Keyspace keyspace;
  private final LongSupplier ticks;
  private final SplittableRandom random;
  private final Map<Bytes, TreeMap<Version, Optional<Bytes>>> observed = new HashMap<>();

  /** The tick after which every write must be delivered. */
  private long since;

  private String token = "";
  private boolean ending;

  /**
   * Creates a watcher without starting it.
   *
   * @param ticks a logical clock that returns increasing timestamps for calls and responses
   */
  Watcher(Keyspace keyspace, LongSupplier ticks, SplittableRandom random) {
    this.keyspace = keyspace;
    this.ticks = ticks;
    this.random = random;
  }

  void end() {
    ending = true;
  }

  @Override
  public void run() {
    boolean isQuiet = false;
    while (!isQuiet || !ending) {
      try {
        isQuiet = follow();
      } catch (KvException e) {
        isQuiet = false;
        if (e.code() == ErrorCode.HISTORY_GONE) {
          token = "";
        } else if (e.code() != ErrorCode.UNAVAILABLE && e.code() != ErrorCode.DEADLINE_EXCEEDED) {
          throw e;
        }
      }
    }
  }

  /** Reads some changes from a new watch. Returns true if the watch went quiet. */
  private boolean follow() {
    try (Watch watch = keyspace.watch(KeyRange.all(), WatchOptions.DEFAULT.from(token))) {
      if (token.isEmpty()) {
        observed.clear();
        since = ticks.getAsLong();
        token = watch.token();
      }
      for (int left = random.nextInt(1, MAX_CHANGES); left > 0; left--) {
        Optional<Change> next = watch.next(QUIET);
        if (next.isEmpty()) {
          return true;
        }
        take(next.get());
        token = next.get().token();
      }
      return false;
    }
  }

  private void take(Change change) {
    TreeMap<Version, Optional<Bytes>> ofKey =
        observed.computeIfAbsent(change.key(), unseen -> new TreeMap<>());
    if (!ofKey.isEmpty() && ofKey.lastKey().compareTo(change.version()) >= 0) {
      throw new AssertionError(
          "a watch delivered %s after version %s".formatted(change, ofKey.lastKey()));
    }
    ofKey.put(change.version(), change.value());
  }

  /** Fails if the watch missed a put, or if its last change of a key differs from the store. */
  void check(List<Operation> operations, Map<Bytes, Bytes> contents) {
    for (Operation each : operations) {
      if (each.call() instanceof Operation.Put put
          && put.version() != null
          && each.beganNanos() > since
          && !put.value().equals(valueOf(each.key(), put.version()))) {
        throw new AssertionError("a watch missed " + each);
      }
    }
    observed.forEach((key, changes) -> {
      Bytes last = changes.lastEntry().getValue().orElse(null);
      if (last == null ? contents.containsKey(key) : !last.equals(contents.get(key))) {
        throw new AssertionError(
            "a watch last reported %s as %s, but the store has %s"
                .formatted(key, last, contents.get(key)));
      }
    });
  }

  private @Nullable Bytes valueOf(Bytes key, Version version) {
    TreeMap<Version, Optional<Bytes>> ofKey = observed.get(key);
    Optional<Bytes> value = ofKey == null ? null : ofKey.get(version);
    return value == null ? null : value.orElse(null);
  }
}
