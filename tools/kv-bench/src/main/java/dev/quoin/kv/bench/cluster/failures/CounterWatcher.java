package dev.quoin.kv.bench.cluster.failures;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Watch;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Watches the counters that {@link ShardWriter}s increment, and detects duplicate, reordered and
 * missing changes. Runs on a background thread; read the results only after {@link #close}.
 */
final class CounterWatcher implements AutoCloseable {
  /** How long the watch must be idle before no further changes are expected. */
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);

  private final Watch watch;
  private final Map<Bytes, BitSet> received = new HashMap<>();
  private final Thread thread = new Thread(this::run, "count-follower");
  private long changes;
  private long repeated;
  private volatile boolean writersStopped;

  CounterWatcher(Keyspace keyspace, Bytes prefix) {
    this.watch = keyspace.watch(KeyRange.prefix(prefix));
    thread.setDaemon(true);
    thread.start();
  }

  private void run() {
    while (true) {
      Optional<Change> next = watch.next(IDLE_TIMEOUT);
      if (next.isPresent()) {
        record(next.get());
      } else if (writersStopped) {
        return;
      }
    }
  }

  private void record(Change change) {
    int count = Integer.parseInt(change.value().orElse(Bytes.utf8("0")).toUtf8());
    BitSet before = received.computeIfAbsent(change.key(), key -> new BitSet());
    repeated += before.length() > count ? 1 : 0;
    before.set(count);
    changes++;
  }

  long changes() {
    return changes;
  }

  /** Returns the number of changes received twice, or after a later change of the same key. */
  long repeated() {
    return repeated;
  }

  /** Returns the number of acknowledged writes to a key that the watch did not deliver. */
  long missing(Bytes key, BitSet acknowledged) {
    BitSet missing = (BitSet) acknowledged.clone();
    missing.andNot(received.getOrDefault(key, new BitSet()));
    return missing.cardinality();
  }

  /** Waits for the remaining changes and closes the watch. The writers must have stopped. */
  @Override
  public void close() throws InterruptedException {
    writersStopped = true;
    thread.join();
    watch.close();
  }
}
