package dev.quoin.kv.cluster.requests;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.runtime.Platform;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterRequestsTest {
  @TempDir Path directory;
  private ClusterFixture fixture;

  @BeforeEach
  void open() {
    fixture = new ClusterFixture(directory);
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  private void fill(String keyspace, int count) {
    for (int i = 0; i < count; i++) {
      fixture.call(ClusterFixture.put(keyspace, "k" + i, "v" + i));
    }
  }

  @Test
  void putGetAndDeleteRunOnTheShardThatOwnsTheKey() {
    Response written = fixture.call(ClusterFixture.put("default", "a", "1"));
    Version version = ((Response.Written) written).version();
    assertThat(fixture.call(ClusterFixture.get("default", "a")))
        .isEqualTo(new Response.Found(new Entry(utf8("a"), utf8("1"), version), 0));
    assertThat(fixture.shardOf("default", "a").submissions).hasSize(1);
    assertThat(fixture.call(ClusterFixture.get("default", "b"))).isEqualTo(Response.Found.NOTHING);
    assertThat(
            fixture.call(new Request.Put("default", utf8("a"), utf8("2"), PutOptions.ifAbsent())))
        .isEqualTo(new Response.ConditionFailed(version));
    Request delete = new Request.Delete("default", utf8("a"), DeleteOptions.ALWAYS);
    assertThat(fixture.call(delete)).isEqualTo(new Response.Counted(1));
    assertThat(fixture.call(delete)).isEqualTo(new Response.Counted(0));
  }

  @Test
  void putRejectsAnInvalidKeyspaceEmptyKeyOrOversizedKeyOrValue() {
    assertThat(
            fixture
                .failureOf(ClusterFixture.NO_SESSION, ClusterFixture.put("../x", "a", "1"))
                .code())
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(
            fixture
                .failureOf(ClusterFixture.NO_SESSION, ClusterFixture.put("default", "", "1"))
                .code())
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(
            fixture
                .failureOf(
                    ClusterFixture.NO_SESSION, ClusterFixture.put("default", "k".repeat(481), "1"))
                .code())
        .isEqualTo(ErrorCode.TOO_LARGE);
    Request large =
        new Request.Put(
            "default", utf8("a"), Bytes.copyOf(new byte[(1 << 20) + 1]), PutOptions.ALWAYS);
    assertThat(fixture.failureOf(ClusterFixture.NO_SESSION, large).code())
        .isEqualTo(ErrorCode.TOO_LARGE);
  }

  @Test
  void scanFailsWithARetryableErrorBeforeTheNodeJoinsACluster() {
    ClusterRequests unjoined =
        new ClusterRequests(
            new FakeCluster(),
            new ClusterRequests.NewKeyspaces(SizeLimits.DEFAULT, 1),
            () -> Map.of(),
            Platform.system().clock(),
            Platform.system().scheduler(),
            Runnable::run,
            HeapShare.WHOLE);
    KvException failure =
        catchThrowableOfType(
            KvException.class,
            () ->
                unjoined.scan(
                    ClusterFixture.NO_SESSION, new Request.Scan("k", dev.quoin.kv.Scan.all(), 1)));
    assertThat(failure.isRetryable()).isTrue();
    assertThat(failure).hasMessageContaining("n1 has not joined a cluster yet");
  }

  @Test
  void writeBatchIsRejectedAsCrossShardUnlessItsKeysShareARoutingKey() {
    Batch one = Batch.builder().put(utf8("{x}1"), utf8("1")).delete(utf8("{x}2")).build();
    assertThat(fixture.call(new Request.Batch("tag", one))).isInstanceOf(Response.Written.class);
    assertThat(fixture.call(ClusterFixture.get("tag", "{x}1")))
        .isNotEqualTo(Response.Found.NOTHING);
    Batch two = Batch.builder().put(utf8("{x}1"), utf8("2")).put(utf8("{y}1"), utf8("2")).build();
    assertThat(fixture.failureOf(ClusterFixture.NO_SESSION, new Request.Batch("tag", two)).code())
        .isEqualTo(ErrorCode.CROSS_SHARD);
    assertThat(fixture.call(new Request.Batch("single", two))).isInstanceOf(Response.Written.class);
    assertThat(fixture.call(new Request.Batch("tag", Batch.builder().build())))
        .isInstanceOf(Response.Written.class);
  }

  @Test
  void getAllReadsEachShardOnceAndKeepsTheRequestedKeyOrder() {
    fill("default", 20);
    List<Bytes> keys = new ArrayList<>();
    for (int i = 19; i >= 0; i--) {
      keys.add(utf8("k" + i));
      keys.add(utf8("missing" + i));
    }
    keys.add(utf8("k3"));
    Response.Entries entries =
        (Response.Entries) fixture.call(new Request.GetAll("default", keys, ReadOptions.DEFAULT));
    assertThat(entries.entries()).extracting(Entry::key).doesNotHaveDuplicates().hasSize(20);
    assertThat(entries.entries().get(0).key()).isEqualTo(utf8("k19"));
    assertThat(entries.entries().get(19).key()).isEqualTo(utf8("k0"));
    assertThat(fixture.cluster.shards.values()).allMatch(shard -> shard.reads.size() == 1);
    assertThat(fixture.call(new Request.GetAll("default", List.of(), ReadOptions.DEFAULT)))
        .isEqualTo(new Response.Entries(List.of()));
  }

  @Test
  void countAndRangeDeletionSumTheResultsOfAllShards() {
    fill("default", 50);
    assertThat(fixture.call(new Request.Count("default", KeyRange.all())))
        .isEqualTo(new Response.Counted(50));
    RequestContext inSession = ClusterFixture.NO_SESSION.withSession(7, 1, 0);
    fixture.call(new Request.OpenSession(7));
    Request remove = new Request.DeleteRange("default", KeyRange.prefix(utf8("k1")));
    assertThat(fixture.call(inSession, remove)).isEqualTo(new Response.Removed(11, false));
    fixture.call(ClusterFixture.put("default", "k1", "again"));
    assertThat(fixture.call(inSession, remove))
        .as("a retried step")
        .isEqualTo(new Response.Removed(11, false));
    assertThat(fixture.call(new Request.Count("default", KeyRange.all())))
        .isEqualTo(new Response.Counted(40));
  }

  @Test
  void rangeDeletionThatOneShardRejectsReportsThatItWasPartlyApplied() {
    fill("default", 50);
    fixture.cluster.shards.values().iterator().next().failure =
        KvException.notApplied(ErrorCode.UNAVAILABLE, "no leader");
    Request remove = new Request.DeleteRange("default", KeyRange.all());
    KvException failure = fixture.failureOf(ClusterFixture.NO_SESSION, remove);
    assertThat(failure.outcome()).isEqualTo(Outcome.PARTIAL);
    assertThat(failure).hasMessage("no leader");
    fixture
        .cluster
        .shards
        .values()
        .forEach(
            shard -> shard.failure = KvException.notApplied(ErrorCode.UNAVAILABLE, "no leader"));
    assertThat(fixture.failureOf(ClusterFixture.NO_SESSION, remove).isRetryable()).isTrue();
  }

  @Test
  void writeInAClientSessionFailsUntilTheSessionIsOpenAndIsDeduplicatedOnRetry() {
    RequestContext first = ClusterFixture.NO_SESSION.withSession(5, 1, 0);
    assertThat(fixture.failureOf(first, ClusterFixture.put("default", "a", "1")).code())
        .isEqualTo(ErrorCode.SESSION_EXPIRED);
    assertThat(fixture.call(new Request.OpenSession(5))).isEqualTo(Response.Done.INSTANCE);
    Response written = fixture.call(first, ClusterFixture.put("default", "a", "1"));
    assertThat(fixture.call(first, ClusterFixture.put("default", "a", "1"))).isEqualTo(written);
    assertThat(fixture.failureOf(ClusterFixture.NO_SESSION, new Request.OpenSession(0)).code())
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(
            fixture
                .failureOf(
                    ClusterFixture.NO_SESSION.withSession(5, 1, 1),
                    ClusterFixture.put("default", "a", "1"))
                .code())
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
  }

  @Test
  void shardWithoutAQuorumDoesNotBlockSessionsOnOtherShards() {
    KvException noMajority = KvException.notApplied(ErrorCode.UNAVAILABLE, "no majority");
    fixture.cluster.shards.get(fixture.shardOf("default", "a").group()).failure = noMajority;
    String other =
        IntStream.range(0, 100)
            .mapToObj(i -> "k" + i)
            .filter(key -> !fixture.shardOf("default", key).equals(fixture.shardOf("default", "a")))
            .findFirst()
            .orElseThrow();
    assertThat(fixture.call(new Request.OpenSession(5))).isEqualTo(Response.Done.INSTANCE);
    RequestContext first = ClusterFixture.NO_SESSION.withSession(5, 1, 0);
    assertThat(fixture.call(first, ClusterFixture.put("default", other, "1")))
        .isInstanceOf(Response.Written.class);
    assertThat(fixture.failureOf(first, ClusterFixture.put("default", "a", "1")))
        .hasMessage("no majority");

    fixture.cluster.shards.values().forEach(shard -> shard.failure = noMajority);
    assertThat(fixture.failureOf(ClusterFixture.NO_SESSION, new Request.OpenSession(6)))
        .hasMessage("no majority");
  }

  @Test
  void batchedRequestsGetIndividualResponsesAndSequenceNumbers() {
    fixture.call(new Request.OpenSession(5));
    Request.Many many =
        new Request.Many(
            List.of(
                ClusterFixture.put("default", "a", "1"),
                ClusterFixture.get("default", "nothing"),
                ClusterFixture.put("default", "b", "1"),
                ClusterFixture.put("../x", "c", "1")));
    RequestContext context = ClusterFixture.NO_SESSION.withSession(5, 3, 0);
    List<Response> answers = ((Response.Many) fixture.call(context, many)).responses();
    assertThat(answers.get(0)).isInstanceOf(Response.Written.class);
    assertThat(answers.get(1)).isEqualTo(Response.Found.NOTHING);
    assertThat(((Response.Failed) answers.get(3)).code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(
            fixture.call(
                ClusterFixture.NO_SESSION.withSession(5, 4, 0),
                ClusterFixture.put("default", "b", "1")))
        .as("the second write has the next sequence number")
        .isEqualTo(answers.get(2));
  }

  @Test
  void readPassesItsConsistencyLevelAndTokenToTheShard() {
    Bytes token = new ReadToken(Map.of(fixture.shardOf("default", "a").group(), 3L)).encode();
    for (Consistency consistency : Consistency.values()) {
      Request get = new Request.Get("default", utf8("a"), ReadOptions.of(consistency));
      RequestContext context = ClusterFixture.context(token, 0, 0);
      if (consistency == Consistency.LOCAL || consistency == Consistency.QUORUM) {
        assertThat(fixture.failureOf(context, get).code()).isEqualTo(ErrorCode.UNSUPPORTED);
        continue;
      }
      fixture.call(context, get);
      List<FakeShard.Read> reads = fixture.shardOf("default", "a").reads;
      FakeShard.Read last = reads.getLast();
      assertThat(last.consistency()).isEqualTo(consistency);
      assertThat(last.seen()).isEqualTo(3);
    }
  }

  @Test
  void sequentialReadWithTheTokenOfAnotherClusterIsLinearizableAndReturnsAValidToken() {
    FakeShard shard = fixture.shardOf("default", "a");
    fixture.call(ClusterFixture.put("default", "a", "1"));
    ReadOptions sequential = ReadOptions.of(Consistency.SEQUENTIAL);
    Request get = new Request.Get("default", utf8("a"), sequential);
    Bytes foreign =
        new ReadToken(Map.of(shard.group(), 500L, 99L, 7L))
            .withHistory(ReadToken.historyOf("other"))
            .encode();
    Response.Seen seen = (Response.Seen) fixture.call(ClusterFixture.context(foreign, 0, 0), get);
    assertThat(ReadToken.decode(seen.token()))
        .isEqualTo(
            new ReadToken(Map.of(shard.group(), 1L)).withHistory(ReadToken.historyOf("test")));
    fixture.call(ClusterFixture.context(seen.token(), 0, 0), get);
    List<Bytes> keys = Stream.of("a", "b", "c", "d", "e").map(Bytes::utf8).toList();
    fixture.call(
        ClusterFixture.context(foreign, 0, 0), new Request.GetAll("default", keys, sequential));
    assertThat(shard.reads)
        .extracting(read -> read.consistency() + " " + read.seen())
        .startsWith("LINEARIZABLE 0", "SEQUENTIAL 1", "LINEARIZABLE 0");
  }

  @Test
  void responseToARequestWithAReadTokenCarriesATokenWithTheLatestLogIndex() {
    long group = fixture.shardOf("default", "a").group();
    Bytes token = new ReadToken(Map.of(group, 1L, 99L, 7L)).encode();
    RequestContext context = ClusterFixture.context(token, 0, 0);
    fixture.call(ClusterFixture.put("default", "a", "1"));
    fixture.call(ClusterFixture.put("default", "a", "2"));
    Request delete = new Request.Delete("default", utf8("a"), DeleteOptions.ALWAYS);
    Response.Seen seen = (Response.Seen) fixture.call(context, delete);
    assertThat(seen.response()).isEqualTo(new Response.Counted(1));
    assertThat(ReadToken.decode(seen.token()).seen())
        .isEqualTo(
            Map.of(ReadToken.HISTORY_GROUP, ReadToken.historyOf("test"), group, 3L, 99L, 7L));
    Response.Seen count =
        (Response.Seen) fixture.call(context, new Request.Count("default", KeyRange.all()));
    assertThat(ReadToken.decode(count.token()).index(group)).isEqualTo(3);
  }

  @Test
  void followerRedirectsARequestFromAShardAwareClientToTheLeader() {
    FakeShard shard = fixture.shardOf("default", "a");
    long epoch = fixture.cluster.shardMap().epoch();
    RequestContext routed = ClusterFixture.context(null, epoch, 0);
    shard.leader = "n2";
    Response moved = new Response.Moved(shard.group(), "n2", epoch);
    assertThat(fixture.call(routed, ClusterFixture.put("default", "a", "1"))).isEqualTo(moved);
    assertThat(fixture.call(routed, ClusterFixture.get("default", "a"))).isEqualTo(moved);
    assertThat(
            fixture.call(
                routed,
                new Request.Get("default", utf8("a"), ReadOptions.of(Consistency.EVENTUAL))))
        .isEqualTo(Response.Found.NOTHING);
    assertThat(shard.submissions).isEmpty();
    assertThat(fixture.call(ClusterFixture.put("default", "a", "1")))
        .isInstanceOf(Response.Written.class);
    shard.leader = null;
    assertThat(fixture.call(routed, ClusterFixture.put("default", "a", "1")))
        .as("a routing client is redirected instead of waiting for a leader")
        .isEqualTo(new Response.Moved(shard.group(), null, epoch));
    assertThat(
            fixture.call(
                ClusterFixture.context(null, 0, 1), ClusterFixture.put("default", "a", "1")))
        .as("a forwarded request is not forwarded again")
        .isEqualTo(new Response.Moved(shard.group(), null, epoch));
  }

  @Test
  void clusterNodeAnswersMetadataRequestsWithTheCurrentClusterTopology() {
    long epoch = fixture.cluster.shardMap().epoch();
    assertThat(fixture.call(new Request.GetShardMap(0)))
        .isEqualTo(new Response.Mapped(fixture.cluster.shardMap()));
    assertThat(fixture.call(new Request.GetShardMap(epoch))).isEqualTo(Response.Done.INSTANCE);
    assertThat(fixture.call(new Request.ListKeyspaces()))
        .isEqualTo(new Response.Names(List.of("default", "single", "tag")));
    assertThat(((Response.Replicas) fixture.call(new Request.ListReplicas())).replicas())
        .hasSize(FakeCluster.SHARDS);
    assertThat(fixture.call(new Request.Describe()))
        .isEqualTo(new Response.Described(Map.of("node", "n1")));
  }

  @Test
  void adminRequestsForKeyspacesAndNodesUpdateTheClusterMetadata() {
    Request create = new Request.CreateKeyspace("users", "", RouteRule.tag());
    assertThat(fixture.call(create)).isEqualTo(Response.Done.INSTANCE);
    assertThat(fixture.cluster.shardMap().keyspace("users").pool()).isEqualTo("main");
    assertThat(fixture.call(ClusterFixture.put("users", "a", "1")))
        .isInstanceOf(Response.Written.class);
    assertThat(fixture.failureOf(ClusterFixture.NO_SESSION, create).code())
        .isEqualTo(ErrorCode.CONDITION_FAILED);
    assertThat(fixture.call(new Request.DropKeyspace("users"))).isEqualTo(Response.Done.INSTANCE);
    assertThat(fixture.call(ClusterFixture.get("users", "a"))).isEqualTo(Response.Found.NOTHING);
    Request drain = new Request.ChangeNode("n3", Request.NodeChange.DRAIN, true);
    assertThat(fixture.call(drain)).isEqualTo(Response.Done.INSTANCE);
    assertThat(fixture.call(new Request.ChangeNode("n3", Request.NodeChange.ADD, false)))
        .isEqualTo(Response.Done.INSTANCE);
    assertThat(
            fixture.failureOf(
                ClusterFixture.NO_SESSION,
                new Request.ChangeNode("n9", Request.NodeChange.REMOVE, false)))
        .hasMessageContaining("n9");
    assertThat(Objects.requireNonNull(fixture.cluster.catalog().nodes().get("n3")).state())
        .hasToString("UP");
  }

  @Test
  void rangeDeletionDeletesNothingIfOneShardHasEvictedTheClientSession() {
    fill("default", 50);
    fixture.call(new Request.OpenSession(7));
    evictSessionsOfOneShard();

    KvException failure =
        fixture.failureOf(
            ClusterFixture.NO_SESSION.withSession(7, 1, 0),
            new Request.DeleteRange("default", KeyRange.all()));

    assertThat(failure)
        .returns(ErrorCode.SESSION_EXPIRED, KvException::code)
        .returns(Outcome.NOT_APPLIED, KvException::outcome);
    assertThat(fixture.call(new Request.Count("default", KeyRange.all())))
        .isEqualTo(new Response.Counted(50));
  }

  @Test
  void rangeDeletionResumedAfterSessionEvictionReportsThatItWasPartlyApplied() {
    fill("default", 5 * RangeDeletions.REMOVED_PER_STEP);
    Request delete = new Request.DeleteRange("default", KeyRange.all());
    fixture.call(new Request.OpenSession(7));
    fixture.call(ClusterFixture.NO_SESSION.withSession(7, 1, 0), delete);
    evictSessionsOfOneShard();
    RequestContext second = ClusterFixture.NO_SESSION.withSession(7, 2, 1);

    assertThat(fixture.failureOf(second, delete))
        .returns(ErrorCode.UNAVAILABLE, KvException::code)
        .returns(Outcome.PARTIAL, KvException::outcome);
    assertThat(fixture.failureOf(second, delete).code()).isEqualTo(ErrorCode.SESSION_EXPIRED);
  }

  @Test
  void rangeDeletionWithInvalidSequenceNumbersIsRejectedAndLeavesTheSessionUsable() {
    fill("default", 50);
    Request delete = new Request.DeleteRange("default", KeyRange.all());
    fixture.call(new Request.OpenSession(7));

    assertThat(fixture.failureOf(ClusterFixture.NO_SESSION.withSession(7, 1, 5), delete).code())
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(fixture.call(ClusterFixture.NO_SESSION.withSession(7, 1, 0), delete))
        .isEqualTo(new Response.Removed(50, false));
  }

  @Test
  void secondRangeDeletionInASessionDeletesNothingIfAShardEvictedTheSession() {
    fill("default", 5 * RangeDeletions.REMOVED_PER_STEP);
    Request delete = new Request.DeleteRange("default", KeyRange.all());
    fixture.call(new Request.OpenSession(7));
    fixture.call(ClusterFixture.NO_SESSION.withSession(7, 1, 0), delete);
    evictSessionsOfOneShard();

    assertThat(fixture.failureOf(ClusterFixture.NO_SESSION.withSession(7, 3, 2), delete).outcome())
        .isEqualTo(Outcome.NOT_APPLIED);
  }

  private void evictSessionsOfOneShard() {
    fixture
        .shardOf("default", "a")
        .submit(Submission.of(new Command.ExpireSessions(Long.MAX_VALUE)), 0)
        .join();
  }

  @Test
  void openingAClientSessionFailsIfOneShardReportsAnUnknownOutcome() {
    fixture.shardOf("default", "a").failure =
        new KvException(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT, "the leader changed");

    assertThat(fixture.failureOf(ClusterFixture.NO_SESSION, new Request.OpenSession(7)))
        .hasMessage("the leader changed");
  }

  @Test
  void requestAboveTheFeatureLevelIsRefusedAfterCatchingUpWithTheCatalog() {
    fixture.close();
    fixture = new ClusterFixture(directory.resolve("older"), Feature.RAISED_LIMITS.level() - 1);
    Request raise = new Request.RaiseLimits("default", 4096, 0);
    assertThat(fixture.failureOf(ClusterFixture.NO_SESSION, raise))
        .hasMessageContaining("need feature level")
        .returns(ErrorCode.UNSUPPORTED, KvException::code);
    assertThat(fixture.cluster.catchUps).isOne();
  }
}
