package dev.quoin.kv.tck.replication;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.Workers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Runs each client on its own thread until closed. An exception in a client fails the test. */
final class Workload implements AutoCloseable {
  /** The pause between calls. Without it, the clients of a very fast store rarely interleave. */
  private static final long PAUSE_NANOS = 20_000;

  private final Workers workers = new Workers();
  private final Map<Bytes, AtomicInteger> written = new HashMap<>();
  private volatile boolean ended;

  Workload(List<Bytes> keys, List<RandomClient> clients) {
    keys.forEach(key -> written.put(key, new AtomicInteger()));
    for (RandomClient client : clients) {
      workers.start(() -> run(client));
    }
  }

  private void run(RandomClient client) {
    while (!ended && !workers.hasFailed()) {
      AtomicInteger count = written.get(client.step());
      if (count != null) {
        count.incrementAndGet();
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  /** Waits until every key has been written three more times. */
  void awaitProgress() throws Exception {
    Map<Bytes, Integer> before = new HashMap<>();
    written.forEach((key, count) -> before.put(key, count.get()));
    Awaits.until(
        "new writes to every key",
        () ->
            workers.hasFailed()
                || written.entrySet().stream()
                    .allMatch(
                        each ->
                            each.getValue().get() >= before.getOrDefault(each.getKey(), 0) + 3));
  }

  @Override
  public void close() {
    ended = true;
    workers.join();
  }
}
