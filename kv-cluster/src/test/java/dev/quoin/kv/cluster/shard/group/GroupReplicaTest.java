package dev.quoin.kv.cluster.shard.group;

import static dev.quoin.kv.cluster.node.TestCluster.deleteRecursively;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.cluster.shard.replica.ReadResult;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.history.ChangeHistory;
import dev.quoin.kv.core.history.StoredChange;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.reference.LoopbackTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests three replicas of one group with production parts, on a loopback network. */
@Tag("integration")
class GroupReplicaTest {
  private static final long TIMEOUT_NANOS = 20_000_000_000L;

  @TempDir Path directory;
  private final LoopbackTransport network = LoopbackTransport.in(Platform.system());
  private final ConcurrentHashMap<String, TestNode> nodes = new ConcurrentHashMap<>();
  private int snapshotEvery = 10_000;

  @AfterEach
  void checkFailuresAndClose() {
    List<TestNode> left = List.copyOf(nodes.values());
    assertThat(left).allSatisfy(node -> assertThat(node.failures).isEmpty());
    left.forEach(TestNode::close);
  }

  private TestNode start(NodeId id) {
    TestNode node = new TestNode(id, directory.resolve(id.name()), network, nodes, snapshotEvery);
    node.connect();
    return node;
  }

  private void startAll() {
    TestNode.MEMBERS.forEach(this::start);
  }

  private TestNode leader() throws Exception {
    Awaits.until(() -> nodes.values().stream().anyMatch(node -> node.replica.member().leads()));
    for (TestNode node : nodes.values()) {
      if (node.replica.member().leads()) {
        return node;
      }
    }
    return leader();
  }

  private TestNode follower() throws Exception {
    TestNode leader = leader();
    return nodes.values().stream().filter(node -> node != leader).findFirst().orElseThrow();
  }

  /** Returns the follower other than {@code other}. */
  private TestNode follower(TestNode other) throws Exception {
    TestNode leader = leader();
    return nodes.values().stream()
        .filter(node -> node != leader && node != other)
        .findFirst()
        .orElseThrow();
  }

  private static long deadline() {
    return Platform.system().clock().nanos() + TIMEOUT_NANOS;
  }

  private static CompletableFuture<Applied> put(TestNode node, String key, String value) {
    Command put = new PutOperation(1, Bytes.utf8(key), Bytes.utf8(value), Condition.ALWAYS, 0);
    return node.replica.submit(Submission.of(put), deadline());
  }

  /** Retries after a leader change, which is safe because the write is idempotent. */
  private Applied write(String key, String value) throws Exception {
    while (true) {
      try {
        return put(leader(), key, value).join();
      } catch (CompletionException e) {
        KvException failure = (KvException) e.getCause();
        if (failure.code() != ErrorCode.UNAVAILABLE) {
          throw e;
        }
      }
    }
  }

  private static String read(TestNode node, String key, Consistency consistency, long seen)
      throws Exception {
    Awaits.until(() -> node.replica.member().leader() != null);
    ReadResult reading =
        node.replica.read(new Query.Get(1, Bytes.utf8(key)), consistency, seen, deadline()).join();
    Entry entry = ((Response.Found) reading.response()).entry();
    return entry == null ? "" : entry.value().toUtf8();
  }

  @Test
  void leaderWriteIsReadableEverywhereAndFollowerRejectsWrites() throws Exception {
    startAll();
    Applied written = write("k", "v1");
    assertThat(read(leader(), "k", Consistency.LINEARIZABLE, 0)).isEqualTo("v1");
    assertThat(read(follower(), "k", Consistency.LINEARIZABLE, 0)).isEqualTo("v1");
    for (TestNode node : nodes.values()) {
      assertThat(read(node, "k", Consistency.SEQUENTIAL, written.index())).isEqualTo("v1");
    }
    assertThat(put(follower(), "k", "v2"))
        .failsWithin(Duration.ofSeconds(10))
        .withThrowableThat()
        .withCauseInstanceOf(KvException.class)
        .withMessageContaining("is not the leader");
  }

  @Test
  void pollForChangesDoesNotHoldUpItsCallerAndIsSkippedAfterItsDeadline() throws Exception {
    startAll();
    long before = StoredChange.endOf(write("old", "v").index());
    write("new", "v");
    GroupReplica replica = leader().replica;
    Query poll = new Query.ReadChanges(1, KeyRange.all(), 1, before, false, 1 << 10, 10_000);
    CompletableFuture<ReadResult> timely;
    CompletableFuture<ReadResult> late;

    // While this thread holds the history's lock, a search takes as long as the test wants.
    synchronized (replica.replica().history()) {
      timely = replica.read(poll, Consistency.EVENTUAL, 0, deadline());
      late = replica.read(poll, Consistency.EVENTUAL, 0, Platform.system().clock().nanos());
      assertThat(timely).isNotDone();
    }

    assertThat(((Response.Changes) timely.join().response()).parts().get(0).changes())
        .extracting(change -> change.key().toUtf8())
        .containsExactly("new");
    assertThatThrownBy(late::join)
        .cause()
        .isInstanceOfSatisfying(
            KvException.class,
            failure -> assertThat(failure.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED));
  }

  @Test
  void replicaThatStopsCleanlyRemembersWhichPreviousValuesAreWanted() throws Exception {
    startAll();
    write("k", "v");
    leader().replica.replica().history().keepPrevious(1);
    NodeId id = leader().id;
    List.copyOf(nodes.values()).forEach(TestNode::close);

    ChangeHistory history = start(id).replica.replica().history();
    assertThat(history.keepsPrevious(1)).isTrue();
    assertThat(history.keepsPrevious(2)).isFalse();
  }

  @Test
  void replicasStopRecordingPreviousValuesIfNoPeerWantsThem() throws Exception {
    startAll();
    Awaits.until(() ->
        nodes.values().stream()
            .noneMatch(node -> node.replica.replica().history().keepsPrevious(1)));
  }

  @Test
  void restartedFollowerKeepsItsDataAndCatchesUp() throws Exception {
    startAll();
    for (int i = 0; i < 50; i++) {
      write("k" + i, "before");
    }
    TestNode stopped = follower();
    NodeId id = stopped.id;
    stopped.close();
    for (int i = 25; i < 75; i++) {
      write("k" + i, "after");
    }
    TestNode restarted = start(id);
    assertThat(read(restarted, "k74", Consistency.LINEARIZABLE, 0)).isEqualTo("after");
    assertThat(read(restarted, "k24", Consistency.EVENTUAL, 0)).isEqualTo("before");
  }

  /** Returns a follower that was down for so long that it had to install a snapshot. */
  private TestNode followerRestoredFromSnapshot() throws Exception {
    snapshotEvery = 100;
    startAll();
    write("old", "old");
    TestNode stopped = follower();
    NodeId id = stopped.id;
    stopped.close();
    for (int i = 0; i < 500; i++) {
      write("k" + i % 50, "v" + i);
    }
    Awaits.until(
        "the logs release their entries",
        () -> nodes.values().stream().allMatch(node -> node.log.group(1).firstIndex() > 100));
    TestNode restarted = start(id);
    assertThat(read(restarted, "k49", Consistency.LINEARIZABLE, 0)).isEqualTo("v499");
    return restarted;
  }

  @Test
  void followerBehindTheCompactedLogInstallsASnapshot() throws Exception {
    TestNode restarted = followerRestoredFromSnapshot();
    assertThat(read(restarted, "old", Consistency.EVENTUAL, 0)).isEqualTo("old");
    Awaits.until("the entries after the snapshot", () -> !restarted.replica.status().catchingUp());
    write("new", "new");
    assertThat(read(restarted, "new", Consistency.LINEARIZABLE, 0)).isEqualTo("new");
  }

  @Test
  void replicaStartsParkedIfItsEngineLostSyncedEntries() throws Exception {
    TestNode restarted = followerRestoredFromSnapshot();
    restarted.close();
    deleteRecursively(directory.resolve(restarted.id.name()).resolve("groups"));
    assertThat(start(restarted.id).replica.replica().damage().cause())
        .hasMessageContaining("the engine ends at entry 0 but had synced entry 5");
  }

  /** Otherwise, losing the leader's disk would lose committed writes. */
  @Test
  void followerAwaitingASnapshotDoesNotCountTowardsTheQuorum() throws Exception {
    snapshotEvery = 100;
    startAll();
    TestNode stopped = follower();
    NodeId id = stopped.id;
    stopped.close();
    deleteRecursively(directory.resolve(id.name()).resolve("groups"));
    deleteRecursively(directory.resolve(id.name()).resolve("log"));
    for (int i = 0; i < 500; i++) {
      write("k" + i % 50, "v" + i);
    }
    nodes.values().forEach(node -> node.rejectsSnapshots = true);
    TestNode leader = leader();
    TestNode restarted = start(id);
    Awaits.until(() -> restarted.replica.status().catchingUp());
    follower(restarted).close();
    CompletableFuture<Applied> write = put(leader, "new", "new");
    int rejectedSnapshots = leader.rejectedSnapshots.get();
    Awaits.until(() -> leader.rejectedSnapshots.get() > rejectedSnapshots + 3);
    assertThat(write).isNotDone();
    leader.rejectsSnapshots = false;
    write("newer", "newer");
    assertThat(read(restarted, "newer", Consistency.LINEARIZABLE, 0)).isEqualTo("newer");
    assertThat(read(restarted, "k49", Consistency.EVENTUAL, 0)).isEqualTo("v499");
  }

  @Test
  void newLeaderAcceptsWritesAfterTheOldLeaderStops() throws Exception {
    startAll();
    write("k", "v1");
    leader().close();
    write("k", "v2");
    assertThat(read(follower(), "k", Consistency.LINEARIZABLE, 0)).isEqualTo("v2");
  }
}
