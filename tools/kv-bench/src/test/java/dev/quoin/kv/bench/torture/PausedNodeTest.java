package dev.quoin.kv.bench.torture;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.bench.cluster.local.LocalCluster;
import dev.quoin.kv.client.BreakerState;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.NodeStatus;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stops one of three node processes with SIGSTOP while a client with default settings is busy. */
@Tag("campaign")
@Timeout(180)
final class PausedNodeTest {
  private static final Duration BOUND = Duration.ofSeconds(3);

  private final AtomicLong calls = new AtomicLong();
  private final Queue<KvException> failures = new ConcurrentLinkedQueue<>();
  private volatile boolean stopped;

  /**
   * The breaker opens only if 25 calls are waiting for the node when the client gives up on its
   * connections. With fewer, the client avoids the node because it cannot connect again.
   */
  @ParameterizedTest
  @ValueSource(ints = {8, 64})
  void callsAvoidAPausedNodeAndReturnToItWithinThreeSeconds(int callers, @TempDir Path directory)
      throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3, "mmap", "128m", List.of(), directory);
        KvClient client =
            KvClient.builder()
                .transport(NettyTransport.client())
                .endpoints(cluster.endpoints().toArray(String[]::new))
                .build()) {
      Endpoint paused = client.admin().map().nodes().get("n1").endpoints().get("netty");
      List<Thread> threads = startLoad(client.keyspace(Kv.DEFAULT_KEYSPACE), callers);
      try {
        timeUntil(() -> calls.get() > 10_000 && load(client, paused) > 0);

        cluster.pause("n1", true);
        Duration avoidedAfter;
        try {
          avoidedAfter = lastUse(client, paused);
          assertThat(status(client, paused).connections()).isZero();
          long before = calls.get();
          timeUntil(() -> calls.get() > before + 1_000);
        } finally {
          cluster.pause("n1", false);
        }
        Duration usedAfter =
            timeUntil(() ->
                status(client, paused).breaker() == BreakerState.CLOSED
                    && status(client, paused).callsInFlight() > 1);

        System.out.printf(
            "[paused node] avoided after %d ms, used again after %d ms; %d calls, %d failed%n",
            avoidedAfter.toMillis(), usedAfter.toMillis(), calls.get(), failures.size());
        assertThat(avoidedAfter).isLessThan(BOUND);
        assertThat(usedAfter).isLessThan(BOUND);
      } finally {
        stopped = true;
        for (Thread thread : threads) {
          thread.join();
        }
      }
      assertThat(failures).isEmpty();
    }
  }

  private List<Thread> startLoad(Keyspace keyspace, int callers) {
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < callers; i++) {
      Thread thread = new Thread(() -> callUntilStopped(keyspace));
      thread.start();
      threads.add(thread);
    }
    return threads;
  }

  private void callUntilStopped(Keyspace keyspace) {
    while (!stopped) {
      long number = calls.incrementAndGet();
      var key = utf8("key-" + number % 100);
      try {
        switch ((int) (number % 3)) {
          case 0 -> keyspace.put(key, key);
          case 1 -> keyspace.get(key);
          default -> keyspace.get(key, ReadOptions.of(Consistency.EVENTUAL));
        }
      } catch (KvException e) {
        failures.add(e);
      }
    }
  }

  /** Observes a node for twice the bound, and returns when a call last waited for it. */
  private static Duration lastUse(KvClient client, Endpoint node) throws InterruptedException {
    long start = System.nanoTime();
    long last = start;
    for (long now = start; now - start < 2 * BOUND.toNanos(); now = System.nanoTime()) {
      last = load(client, node) > 0 ? now : last;
      Thread.sleep(1);
    }
    return Duration.ofNanos(last - start);
  }

  private static Duration timeUntil(BooleanSupplier condition) throws InterruptedException {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      Thread.sleep(1);
    }
    return Duration.ofNanos(System.nanoTime() - start);
  }

  private static int load(KvClient client, Endpoint node) {
    NodeStatus status = status(client, node);
    return status.callsInFlight() + status.callsWaiting();
  }

  private static NodeStatus status(KvClient client, Endpoint node) {
    return client.status().nodes().stream()
        .filter(status -> status.endpoint().equals(node))
        .findFirst()
        .orElseThrow();
  }
}
