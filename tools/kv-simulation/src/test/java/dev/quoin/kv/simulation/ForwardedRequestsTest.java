package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Callers without a shard map or session, such as RESP clients, whose node forwards their requests.
 */
@Tag("simulation")
class ForwardedRequestsTest {
  private static final int CALLERS = 16;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final List<Response.Failed> failures = new ArrayList<>();
  private boolean stopping;
  private int activeCallers;
  private int done;

  /** Alternates writes and reads, sending each when the previous one completes. */
  private void callRepeatedly(ClusterDriver cluster, Connection node, int caller, int call) {
    if (stopping) {
      activeCallers--;
      return;
    }
    var _ =
        send(cluster, node, call % 2 == 0, "k" + caller + "/" + call / 2 % 8)
            .thenAccept(response -> {
              done++;
              if (response instanceof Response.Failed failed) {
                failures.add(failed);
              }
              callRepeatedly(cluster, node, caller, call + 1);
            });
  }

  private static CompletableFuture<Response> send(
      ClusterDriver cluster, Connection node, boolean write, String key) {
    Request request =
        write
            ? new Request.Put(Kv.DEFAULT_KEYSPACE, utf8(key), utf8("v"), PutOptions.ALWAYS)
            : new Request.Get(Kv.DEFAULT_KEYSPACE, utf8(key), ReadOptions.DEFAULT);
    CompletableFuture<Response> answer = new CompletableFuture<>();
    long deadline = cluster.world().time().nanos() + TIMEOUT.toNanos();
    var _ =
        node.call(
            RequestContext.until(deadline),
            request,
            new AnswerListener() {
              @Override
              public void answered(Response response, boolean last) {
                answer.complete(response);
              }

              @Override
              public void failed(KvException failure) {
                answer.complete(Response.Failed.of(failure));
              }
            });
    return answer;
  }

  private static Connection connect(ClusterDriver cluster, String node) {
    return cluster.await(
        cluster.world().network().client().connect(cluster.node(node).endpoint, TIMEOUT));
  }

  @Test
  @Tag("integration")
  void forwardedRequestsDoNotFailWhenAnotherNodeIsKilled() {
    long seed = Seeds.next("plain callers");
    for (int run = 0; run < Seeds.rounds(3); run++) {
      stopping = false;
      activeCallers = CALLERS;
      done = 0;
      try (ClusterDriver cluster = ClusterDriver.start(SimulationOptions.defaults(), seed + run)) {
        // The first elections may overlap, and a deposed leader's own writes are rightly in doubt.
        cluster.run(Duration.ofSeconds(1));
        Connection n1 = connect(cluster, "n1");
        for (int caller = 0; caller < CALLERS; caller++) {
          callRepeatedly(cluster, n1, caller, 0);
        }
        cluster.run(Duration.ofSeconds(2));
        cluster.kill(run == 0 ? "n2" : "n3");
        int before = done;
        cluster.run(Duration.ofSeconds(8));
        stopping = true;
        cluster.until("the callers to end", () -> activeCallers == 0);
        assertThat(failures).as("seed %d", seed + run).isEmpty();
        assertThat(done).isGreaterThan(before + 100);
      }
    }
  }

  @Test
  void firstWritesThatANodeForwardsSucceedEvenIfTheShardLeaderIsPaused() {
    try (ClusterDriver cluster = ClusterOperations.start(3, 3)) {
      writeWhileALeaderIsPaused(cluster);
    }
  }

  @Test
  void nodeStillForwardsWritesToShardLeadersAfterItsSessionExpires() {
    try (ClusterDriver cluster = ClusterOperations.start(3, 3)) {
      writeWhileALeaderIsPaused(cluster);
      for (long group : ClusterOperations.groups(cluster, ClusterOperations.POOL)) {
        Submission expireAll = Submission.of(new Command.ExpireSessions(Long.MAX_VALUE));
        long deadline = cluster.world().time().nanos() + TIMEOUT.toNanos();
        cluster.await(cluster.node("n3").cluster().shard(group).submit(expireAll, deadline));
      }
      List<CompletableFuture<Response>> writes = write(cluster, connect(cluster, "n1"));
      assertThat(writes.stream().map(cluster::await)).hasOnlyElementsOfType(Response.Written.class);
      writeWhileALeaderIsPaused(cluster);
    }
  }

  @Test
  void writeForwardedToTheLeaderSucceedsEvenIfSlowDisksDelayItsCommit() {
    try (ClusterDriver cluster = ClusterOperations.start(3, 3)) {
      Connection n1 = connect(cluster, "n1");
      awaitLeader(cluster, "n2");
      cluster
          .nodes()
          .forEach(node -> cluster.node(node).slowSyncs(Duration.ofSeconds(1).toNanos()));
      for (int i = 0; i < 8; i++) {
        assertThat(cluster.await(send(cluster, n1, true, "k" + i)))
            .isInstanceOf(Response.Written.class);
      }
    }
  }

  private static void writeWhileALeaderIsPaused(ClusterDriver cluster) {
    Connection n1 = connect(cluster, "n1");
    Supplier<Optional<String>> remoteLeader =
        () ->
            cluster.node("n1").cluster().replicas().stream()
                .filter(replica -> replica.pool().equals(ClusterOperations.POOL))
                .flatMap(replica -> Stream.ofNullable(replica.leader()))
                .filter(leader -> !leader.equals("n1"))
                .findFirst();
    cluster.until("another node to lead a shard", () -> remoteLeader.get().isPresent());
    String paused = remoteLeader.get().orElseThrow();
    cluster.pause(paused);
    assertThat(write(cluster, n1).stream().map(cluster::await))
        .hasOnlyElementsOfType(Response.Written.class);
    cluster.resume(paused);
    cluster.run(Duration.ofSeconds(2));
  }

  private static void awaitLeader(ClusterDriver cluster, String node) {
    cluster.until(
        node + " to lead a shard",
        () ->
            cluster.node("n1").cluster().replicas().stream()
                .anyMatch(replica ->
                    replica.pool().equals(ClusterOperations.POOL)
                        && node.equals(replica.leader())));
  }

  private static List<CompletableFuture<Response>> write(ClusterDriver cluster, Connection node) {
    return IntStream.range(0, 32).mapToObj(i -> send(cluster, node, true, "k" + i)).toList();
  }

  @Test
  void requestsFailFastWithAnUnavailableErrorWithoutAMajority() {
    try (ClusterDriver cluster =
        ClusterDriver.start(SimulationOptions.defaults(), Seeds.next("no majority"))) {
      Connection n1 = connect(cluster, "n1");
      cluster.kill("n2");
      cluster.kill("n3");
      cluster.run(Duration.ofSeconds(1));
      for (boolean write : new boolean[] {true, false}) {
        long began = cluster.world().time().nanos();
        Response response = cluster.await(send(cluster, n1, write, "k"));
        assertThat(response)
            .isInstanceOfSatisfying(
                Response.Failed.class,
                failed -> {
                  assertThat(failed.code()).isEqualTo(ErrorCode.UNAVAILABLE);
                  assertThat(failed.outcome()).isEqualTo(Outcome.NOT_APPLIED);
                  assertThat(failed.message()).startsWith("no majority for group ");
                });
        assertThat(cluster.world().time().nanos() - began)
            .isLessThan(Duration.ofSeconds(3).toNanos());
      }
    }
  }

  @Test
  void simulationTimeoutErrorListsTheStatusOfEveryReplica() {
    try (ClusterDriver cluster =
        ClusterDriver.start(SimulationOptions.defaults(), Seeds.next("a wait that times out"))) {
      cluster.kill("n2");
      assertThatThrownBy(() -> cluster.until("the impossible", () -> false))
          .isInstanceOf(AssertionError.class)
          .hasMessageContainingAll(
              "timed out waiting for the impossible",
              "n1: ReplicaStatus[group=0",
              "n2 is not running");
    }
  }

  @Test
  void readsAndWritesSucceedWhileTheDiskOfOneNodeIsNearlyFull() {
    try (ClusterDriver cluster =
        ClusterDriver.start(SimulationOptions.defaults(), Seeds.next("one full disk"))) {
      awaitReplicas(cluster);
      cluster.node("n2").fillDisk(32 << 20);
      cluster.run(Duration.ofSeconds(8));
      AtomicInteger written = new AtomicInteger();
      cluster.thread(
          "new client",
          () -> {
            try (Kv kv = cluster.client()) {
              Keyspace keyspace = kv.keyspace(Kv.DEFAULT_KEYSPACE);
              for (int i = 0; i < 50; i++) {
                keyspace.put(utf8("k" + i), utf8("v"));
                written.addAndGet(keyspace.get(utf8("k" + i)).isPresent() ? 1 : 0);
              }
            }
          });
      cluster.run(Duration.ofSeconds(10));
      assertThat(written).hasValue(50);
      cluster.join();
    }
  }

  @Test
  void fullDisksRejectWritesButServeReadsUntilSpaceIsFreed() {
    try (ClusterDriver cluster =
        ClusterDriver.start(SimulationOptions.defaults(), Seeds.next("full disks"))) {
      Connection n1 = connect(cluster, "n1");
      assertThat(cluster.await(send(cluster, n1, true, "k"))).isInstanceOf(Response.Written.class);
      awaitReplicas(cluster);
      cluster.nodes().forEach(name -> cluster.node(name).fillDisk(0));
      cluster.run(Duration.ofSeconds(1));
      assertThat(cluster.await(send(cluster, n1, true, "k")))
          .isInstanceOfSatisfying(
              Response.Failed.class,
              failed -> assertThat(failed.code()).isEqualTo(ErrorCode.NO_SPACE));
      assertThat(cluster.await(send(cluster, n1, false, "k"))).isInstanceOf(Response.Found.class);
      cluster.run(Duration.ofSeconds(20));
      cluster.nodes().forEach(name -> cluster.node(name).fillDisk(Long.MAX_VALUE));
      cluster.run(Duration.ofSeconds(2));
      assertThat(cluster.await(send(cluster, n1, true, "k"))).isInstanceOf(Response.Written.class);
      assertThat(cluster.nodes()).allMatch(name -> cluster.node(name).isRunning());
    }
  }

  /** A majority serves before the last node has created its replicas, which needs disk space. */
  private static void awaitReplicas(ClusterDriver cluster) {
    int groups = 1 + SimulationOptions.defaults().shards();
    for (String name : cluster.nodes()) {
      cluster.until(
          "the replicas of " + name,
          () -> cluster.node(name).cluster().replicas().size() == groups);
    }
  }
}
