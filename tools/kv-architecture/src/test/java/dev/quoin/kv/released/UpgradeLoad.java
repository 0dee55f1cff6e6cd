package dev.quoin.kv.released;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.spi.transport.ClientTransport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A load of clients, each with its own connections and session, that write new keys and read them
 * back. It also runs on the jars of an earlier build.
 */
final class UpgradeLoad implements AutoCloseable {
  static final int CLIENTS = 50;

  /** The longest pause between two writes of a client; 0 saturates the machine. */
  static final long PACE_MILLIS = Long.getLong("quoin.upgrade.pace", 1_000);

  private final ClientTransport transport;
  private final List<Thread> threads = new ArrayList<>();
  private final Queue<RuntimeException> failures = new ConcurrentLinkedQueue<>();
  private final CountDownLatch stopped = new CountDownLatch(1);

  /** Staggers the first connections, whose TLS handshakes would otherwise time out together. */
  private final Semaphore connecting = new Semaphore(4);

  private final AtomicLong writes = new AtomicLong();
  private final AtomicLong slowestNanos = new AtomicLong();

  UpgradeLoad(String endpoints, String prefix, long paceMillis) {
    transport = ClusterAddress.parse(endpoints).transport();
    for (int i = 0; i < CLIENTS; i++) {
      String own = prefix + i + "/";
      threads.add(new Thread(() -> run(endpoints, own, paceMillis), own));
    }
    threads.forEach(Thread::start);
  }

  /**
   * Runs until its input ends, and exits with 0 if no call failed and no write was lost.
   *
   * @param arguments the endpoints, the prefix of the keys, and the pace in milliseconds
   */
  public static void main(String[] arguments) throws Exception {
    try (UpgradeLoad load =
        new UpgradeLoad(arguments[0], arguments[1], Long.parseLong(arguments[2]))) {
      System.in.readAllBytes();
    }
    System.exit(0);
  }

  long writes() {
    return writes.get();
  }

  private void run(String endpoints, String prefix, long paceMillis) {
    try (Kv kv =
        ClusterAddress.parse(endpoints)
            .client(transport)
            .keepTransport()
            .timeout(Duration.ofSeconds(30))
            .build()) {
      Keyspace keyspace = kv.keyspace("default");
      connecting.acquire();
      try {
        keyspace.get(utf8(prefix));
      } finally {
        connecting.release();
      }
      Map<Bytes, Bytes> written = new HashMap<>();
      do {
        Bytes key = utf8(prefix + written.size());
        long began = System.nanoTime();
        // The condition fails if a retry is applied a second time.
        keyspace.put(key, key, PutOptions.ifAbsent());
        slowestNanos.accumulateAndGet(System.nanoTime() - began, Math::max);
        written.put(key, key);
        if (!keyspace.get(key).orElseThrow().value().equals(key)) {
          throw new IllegalStateException("key " + key + " does not have the value just written");
        }
        writes.incrementAndGet();
      } while (!stopped.await(
          ThreadLocalRandom.current().nextLong(paceMillis + 1), TimeUnit.MILLISECONDS));
      new ScanIterator(keyspace, Scan.prefix(utf8(prefix)))
          .forEachRemaining(entry -> written.remove(entry.key(), entry.value()));
      if (!written.isEmpty()) {
        throw new IllegalStateException("lost writes: " + written.keySet());
      }
    } catch (RuntimeException | InterruptedException e) {
      failures.add(new IllegalStateException(prefix + ": " + e, e));
    }
  }

  /** Stops the clients; fails if a call has failed or an acknowledged write is missing. */
  @Override
  public void close() throws InterruptedException {
    stopped.countDown();
    for (Thread thread : threads) {
      thread.join();
    }
    transport.close();
    System.out.printf(
        "%d clients, %d writes, the slowest in %d ms%n",
        CLIENTS, writes(), slowestNanos.get() / 1_000_000);
    if (!failures.isEmpty()) {
      throw new AssertionError(failures.size() + " clients failed", failures.peek());
    }
  }
}
