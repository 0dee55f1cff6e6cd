package dev.quoin.kv.member;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.TestJvm;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Fills the heap of one of three members again and again, while all of them take writes. */
@Tag("campaign")
@EnabledOnOs(OS.LINUX)
class HeapSpikeTest {
  private static final int SPIKES = 20;
  private static final Duration RECOVERY = Duration.ofSeconds(30);
  private static final long FULL_NANOS = Duration.ofSeconds(2).toNanos();

  private static volatile Object @Nullable [] rows;

  @TempDir Path home;
  @RegisterExtension final Members members = new Members();

  @Test
  void memberIsReadyAgainAfterEachSpikeAndLosesNothing() throws Exception {
    KvMember steady = members.start(members.builder(home, 0, 3));
    members.start(members.builder(home, 1, 3));
    String list = String.join(",", members.entry(0), members.entry(1), members.entry(2));
    AtomicBoolean isDone = new AtomicBoolean();
    Keyspace keyspace = steady.kv().keyspace(Kv.DEFAULT_KEYSPACE);
    CompletableFuture<List<Bytes>> load =
        CompletableFuture.supplyAsync(() -> write(keyspace, "steady", isDone));
    try {
      List<String> flags = List.of("-Xmx96m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
      System.out.println(new TestJvm(flags, HeapSpikeTest.class, home, list).run(0));
    } finally {
      isDone.set(true);
    }

    assertThat(load.join()).isNotEmpty().allMatch(key -> keyspace.get(key).isPresent());
  }

  /** Returns the keys whose writes were acknowledged. */
  private static List<Bytes> write(Keyspace keyspace, String prefix, AtomicBoolean isDone) {
    List<Bytes> acknowledged = new ArrayList<>(100_000);
    for (int i = 0; !isDone.get(); i++) {
      try {
        LockSupport.parkNanos(10_000_000);
        Bytes key = utf8(prefix + i);
        keyspace.put(key, key);
        acknowledged.add(key);
      } catch (KvException | OutOfMemoryError e) {
        // A failed request of the application.
      }
    }
    return acknowledged;
  }

  /** Runs the member whose application fills the heap. */
  public static void main(String[] arguments) throws Exception {
    try (KvMember member =
        KvMember.builder()
            .name("m2")
            .directory(Path.of(arguments[0], "m2"))
            .members(arguments[1])
            .start()) {
      member.awaitCluster(Members.TIMEOUT);
      Keyspace keyspace = member.kv().keyspace(Kv.DEFAULT_KEYSPACE);
      AtomicBoolean isDone = new AtomicBoolean();
      CompletableFuture<List<Bytes>> load =
          CompletableFuture.supplyAsync(() -> write(keyspace, "spiky", isDone));
      keyspace.put(utf8("warm"), utf8("up"));
      long threads = dedicatedThreads();
      long files = openFiles();
      int restarts = 0;
      for (int spike = 1; spike <= SPIKES; spike++) {
        Node before = member.node();
        spike();
        long began = System.nanoTime();
        Bytes key = utf8("spike" + spike);
        member.awaitCluster(RECOVERY);
        keyspace.withTimeout(RECOVERY).put(key, key);
        awaitOwnReplica(member, began, key);
        restarts += before.equals(member.node()) ? 0 : 1;
        System.out.printf(
            "spike %s: ready after %s ms, restarted: %s, %s threads, %s files%n",
            spike,
            (System.nanoTime() - began) / 1_000_000,
            !before.equals(member.node()),
            dedicatedThreads(),
            openFiles());
      }
      isDone.set(true);

      assertThat(restarts).as("spikes that have stopped the node").isPositive();
      assertThat(load.get(1, TimeUnit.MINUTES))
          .isNotEmpty()
          .allMatch(key -> keyspace.get(key).isPresent());
      Awaits.until("the threads to be level", () -> dedicatedThreads() <= threads + 2);
      Awaits.until("the files to be level", () -> openFiles() <= files + 10);
    }
  }

  /** Waits until the member's own node has applied a write, which shows that it makes progress. */
  private static void awaitOwnReplica(KvMember member, long beganNanos, Bytes key) {
    long group =
        member
            .kv()
            .admin()
            .map()
            .shard(member.kv().admin().map().keyspace(Kv.DEFAULT_KEYSPACE), key)
            .group();
    long committed = 0;
    while (true) {
      assertThat(Duration.ofNanos(System.nanoTime() - beganNanos))
          .as("%s", member.problem())
          .isLessThan(RECOVERY);
      Cluster cluster = Objects.requireNonNull(member.node().cluster());
      if (member.state() == MemberState.READY && cluster.replicaHealth().isEmpty()) {
        long applied =
            cluster.replicas().stream()
                .filter(it -> it.group() == group)
                .mapToLong(ReplicaStatus::appliedIndex)
                .sum();
        if (committed > 0 && applied > committed) {
          return;
        }
        committed = committed > 0 ? committed : applied;
      }
      LockSupport.parkNanos(20_000_000);
    }
  }

  /**
   * Fills the heap, and keeps it full for {@link #FULL_NANOS}. Without that limit, a spike has no
   * certain end: each full collection frees some garbage of other threads, and so makes room for a
   * few more rows, often hundreds of times in a row.
   */
  private static void spike() {
    addRowsUntilFull(1 << 16, System.nanoTime() + RECOVERY.toNanos());
    long endNanos = System.nanoTime() + FULL_NANOS;
    for (int size = 1 << 12; size >= 16; size /= 16) {
      addRowsUntilFull(size, endNanos);
    }
    LockSupport.parkNanos(endNanos - System.nanoTime());
    rows = null;
  }

  private static void addRowsUntilFull(int size, long endNanos) {
    try {
      while (System.nanoTime() - endNanos < 0) {
        rows = new Object[] {rows, new byte[size]};
      }
    } catch (OutOfMemoryError full) {
      // Smaller rows may still fit.
    }
  }

  /** Omits the workers, which end by themselves when they are idle. */
  private static long dedicatedThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(it -> !it.getName().startsWith("quoin-worker"))
        .count();
  }

  private static long openFiles() {
    return Objects.requireNonNullElse(new File("/proc/self/fd").list(), new String[0]).length;
  }
}
