package dev.quoin.kv.cli.server;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Version;
import dev.quoin.kv.cli.NodeProcess;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Kills a node with SIGKILL under load and restarts it, several times. Acknowledged writes must
 * survive, retried writes must apply once, and the client must reconnect by itself. Set {@code
 * -Dquoin.crash.rounds=100} for a long run.
 */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
@Tag("campaign")
class NodeKillTest {
  private static final int WORKERS = 8;
  private static final int KILLS = Seeds.rounds("quoin.crash.rounds", 2);

  /** The client's pauses before a retry add up to 2 s, and the node's first requests are slow. */
  private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(5);

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"netty, mmap", "netty, rocks", "grpc, lmdb"})
  void writesApplyExactlyOnceAcrossSigkillAndRestart(String protocol, String engine)
      throws Exception {
    Path data = directory.resolve("data");
    Path err = directory.resolve("err");
    int port = FreePorts.next(2);
    AtomicBoolean stop = new AtomicBoolean();
    AtomicLong done = new AtomicLong();
    ExecutorService threads = Executors.newFixedThreadPool(WORKERS);
    NodeProcess node = NodeProcess.start(data, port, engine, err);
    try (Kv kv = client(protocol, port)) {
      List<Future<Long>> workers = new ArrayList<>();
      for (int i = 0; i < WORKERS; i++) {
        Bytes key = utf8("counter-" + i);
        workers.add(threads.submit(() -> count(kv.keyspace("counters"), key, stop, done)));
      }
      for (int kill = 0; kill < KILLS; kill++) {
        awaitMore(done, 200, Duration.ofSeconds(60));
        node.kill();
        node = NodeProcess.start(data, port, engine, err);
        // Writes must resume soon after the restart.
        awaitMore(done, 1, RECOVERY_TIMEOUT);
      }
      awaitMore(done, 200, Duration.ofSeconds(60));
      stop.set(true);
      for (int i = 0; i < WORKERS; i++) {
        long acknowledged = workers.get(i).get();
        Entry entry = kv.keyspace("counters").get(utf8("counter-" + i)).orElseThrow();
        assertThat(entry.value().toUtf8())
            .as("counter %d equals its acknowledged increments", i)
            .isEqualTo(Long.toString(acknowledged));
      }
    } catch (Exception | AssertionError e) {
      throw new AssertionError("standard error of the node:\n" + Files.readString(err), e);
    } finally {
      stop.set(true);
      threads.shutdownNow();
      node.close();
    }
  }

  /**
   * Increments a counter by compare-and-set and returns its last value. The key has no other
   * writer, so a failed comparison means that a write was duplicated or lost.
   */
  private static long count(Keyspace keyspace, Bytes key, AtomicBoolean stop, AtomicLong done) {
    Version version = keyspace.put(key, utf8("0"));
    long count = 0;
    while (!stop.get()) {
      Optional<Version> next = keyspace.compareAndSet(key, version, utf8(Long.toString(count + 1)));
      version =
          next.orElseThrow(() -> new AssertionError(key + ": a write was duplicated or lost"));
      count++;
      done.incrementAndGet();
    }
    return count;
  }

  private static Kv client(String protocol, int port) {
    ClientTransport transport =
        protocol.equals("grpc") ? GrpcTransport.client() : NettyTransport.client();
    return KvClient.builder()
        .transport(transport)
        .endpoints("localhost:" + (protocol.equals("grpc") ? port + 1 : port))
        .timeout(Duration.ofSeconds(60))
        .build();
  }

  private static void awaitMore(AtomicLong done, long more, Duration waitTime)
      throws InterruptedException {
    long target = done.get() + more;
    long end = System.nanoTime() + waitTime.toNanos();
    while (done.get() < target) {
      assertThat(System.nanoTime()).as("%d more writes within %s", more, waitTime).isLessThan(end);
      TimeUnit.MILLISECONDS.sleep(5);
    }
  }
}
