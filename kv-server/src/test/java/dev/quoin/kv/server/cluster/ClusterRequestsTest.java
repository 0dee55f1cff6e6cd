package dev.quoin.kv.server.cluster;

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
import dev.quoin.kv.Version;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Submission;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterRequestsTest {
  @TempDir Path directory;
  private World world;

  @BeforeEach
  void open() {
    world = new World(directory);
  }

  @AfterEach
  void close() {
    world.close();
  }

  private void fill(String keyspace, int count) {
    for (int i = 0; i < count; i++) {
      world.call(World.put(keyspace, "k" + i, "v" + i));
    }
  }

  @Test
  void keysAreWrittenAndReadWhereTheyLive() {
    Response written = world.call(World.put("default", "a", "1"));
    Version version = ((Response.Written) written).version();
    assertThat(world.call(World.get("default", "a")))
        .isEqualTo(new Response.Found(new Entry(utf8("a"), utf8("1"), version), 0));
    assertThat(world.shardOf("default", "a").submissions).hasSize(1);
    assertThat(world.call(World.get("default", "b"))).isEqualTo(Response.Found.NOTHING);
    assertThat(world.call(new Request.Put("default", utf8("a"), utf8("2"), PutOptions.ifAbsent())))
        .isEqualTo(new Response.ConditionFailed(version));
    Request delete = new Request.Delete("default", utf8("a"), DeleteOptions.ALWAYS);
    assertThat(world.call(delete)).isEqualTo(new Response.Counted(1));
    assertThat(world.call(delete)).isEqualTo(new Response.Counted(0));
  }

  @Test
  void whatAKeyspaceDoesNotTakeIsRefused() {
    assertThat(world.refusal(World.PLAIN, World.put("../x", "a", "1")).code())
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(world.refusal(World.PLAIN, World.put("default", "", "1")).code())
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(world.refusal(World.PLAIN, World.put("default", "k".repeat(481), "1")).code())
        .isEqualTo(ErrorCode.TOO_LARGE);
    Request large =
        new Request.Put(
            "default", utf8("a"), Bytes.copyOf(new byte[(1 << 20) + 1]), PutOptions.ALWAYS);
    assertThat(world.refusal(World.PLAIN, large).code()).isEqualTo(ErrorCode.TOO_LARGE);
    // Who knows of a later map is not told that there is none.
  }

  @Test
  void aNodeThatKnowsOfNoClusterSaysSo() {
    ClusterRequests early =
        new ClusterRequests(
            new FakeCluster(),
            new ClusterRequests.NewKeyspaces(1, 1),
            () -> Map.of(),
            Platform.system().clock(),
            Platform.system().scheduler(),
            Runnable::run);
    KvException refused =
        catchThrowableOfType(
            KvException.class,
            () -> early.scan(World.PLAIN, new Request.Scan("k", dev.quoin.kv.Scan.all(), 1)));
    assertThat(refused.isRetryable()).isTrue();
    assertThat(refused).hasMessageContaining("n1 has not joined a cluster yet");
  }

  @Test
  void aBatchIsOfOneRoute() {
    Batch one = Batch.builder().put(utf8("{x}1"), utf8("1")).delete(utf8("{x}2")).build();
    assertThat(world.call(new Request.Batch("tag", one))).isInstanceOf(Response.Written.class);
    assertThat(world.call(World.get("tag", "{x}1"))).isNotEqualTo(Response.Found.NOTHING);
    Batch two = Batch.builder().put(utf8("{x}1"), utf8("2")).put(utf8("{y}1"), utf8("2")).build();
    assertThat(world.refusal(World.PLAIN, new Request.Batch("tag", two)).code())
        .isEqualTo(ErrorCode.CROSS_SHARD);
    assertThat(world.call(new Request.Batch("single", two))).isInstanceOf(Response.Written.class);
    assertThat(world.call(new Request.Batch("tag", Batch.builder().build())))
        .isInstanceOf(Response.Written.class);
  }

  @Test
  void severalKeysAreReadFromTheirShardsInTheOrderAskedFor() {
    fill("default", 20);
    List<Bytes> keys = new ArrayList<>();
    for (int i = 19; i >= 0; i--) {
      keys.add(utf8("k" + i));
      keys.add(utf8("missing" + i));
    }
    keys.add(utf8("k3"));
    Response.Entries entries =
        (Response.Entries) world.call(new Request.GetAll("default", keys, ReadOptions.DEFAULT));
    assertThat(entries.entries()).extracting(Entry::key).doesNotHaveDuplicates().hasSize(20);
    assertThat(entries.entries().get(0).key()).isEqualTo(utf8("k19"));
    assertThat(entries.entries().get(19).key()).isEqualTo(utf8("k0"));
    assertThat(world.cluster.shards.values()).allMatch(shard -> shard.reads.size() == 1);
    assertThat(world.call(new Request.GetAll("default", List.of(), ReadOptions.DEFAULT)))
        .isEqualTo(new Response.Entries(List.of()));
  }

  @Test
  void countsAndRemovalsAreSumsOverTheShards() {
    fill("default", 50);
    assertThat(world.call(new Request.Count("default", KeyRange.all())))
        .isEqualTo(new Response.Counted(50));
    RequestContext once = World.PLAIN.withSession(7, 1, 0);
    world.call(new Request.OpenSession(7));
    Request remove = new Request.DeleteRange("default", KeyRange.prefix(utf8("k1")));
    assertThat(world.call(once, remove)).isEqualTo(new Response.Removed(11, false));
    world.call(World.put("default", "k1", "again"));
    assertThat(world.call(once, remove))
        .as("a step that is asked for again")
        .isEqualTo(new Response.Removed(11, false));
    assertThat(world.call(new Request.Count("default", KeyRange.all())))
        .isEqualTo(new Response.Counted(40));
  }

  @Test
  void aRangeDeletionThatOneShardRejectsIsPartial() {
    fill("default", 50);
    world.cluster.shards.values().iterator().next().failure =
        KvException.notApplied(ErrorCode.UNAVAILABLE, "no leader");
    Request remove = new Request.DeleteRange("default", KeyRange.all());
    KvException partly = world.refusal(World.PLAIN, remove);
    assertThat(partly.outcome()).isEqualTo(Outcome.PARTIAL);
    assertThat(partly).hasMessage("no leader");
    world
        .cluster
        .shards
        .values()
        .forEach(
            shard -> shard.failure = KvException.notApplied(ErrorCode.UNAVAILABLE, "no leader"));
    assertThat(world.refusal(World.PLAIN, remove).isRetryable()).isTrue();
  }

  @Test
  void aSessionIsKnownToEveryShardAndItsWritesHappenOnce() {
    RequestContext first = World.PLAIN.withSession(5, 1, 0);
    assertThat(world.refusal(first, World.put("default", "a", "1")).code())
        .isEqualTo(ErrorCode.SESSION_EXPIRED);
    assertThat(world.call(new Request.OpenSession(5))).isEqualTo(Response.Done.INSTANCE);
    Response written = world.call(first, World.put("default", "a", "1"));
    assertThat(world.call(first, World.put("default", "a", "1"))).isEqualTo(written);
    assertThat(world.refusal(World.PLAIN, new Request.OpenSession(0)).code())
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(
            world.refusal(World.PLAIN.withSession(5, 1, 1), World.put("default", "a", "1")).code())
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
  }

  @Test
  void aShardWithoutAMajorityHoldsUpNoSessionOfOthers() {
    KvException noMajority = KvException.notApplied(ErrorCode.UNAVAILABLE, "no majority");
    world.cluster.shards.get(world.shardOf("default", "a").group()).failure = noMajority;
    String other =
        IntStream.range(0, 100)
            .mapToObj(i -> "k" + i)
            .filter(key -> !world.shardOf("default", key).equals(world.shardOf("default", "a")))
            .findFirst()
            .orElseThrow();
    assertThat(world.call(new Request.OpenSession(5))).isEqualTo(Response.Done.INSTANCE);
    RequestContext first = World.PLAIN.withSession(5, 1, 0);
    assertThat(world.call(first, World.put("default", other, "1")))
        .isInstanceOf(Response.Written.class);
    assertThat(world.refusal(first, World.put("default", "a", "1"))).hasMessage("no majority");

    world.cluster.shards.values().forEach(shard -> shard.failure = noMajority);
    assertThat(world.refusal(World.PLAIN, new Request.OpenSession(6))).hasMessage("no majority");
  }

  @Test
  void requestsThatTravelTogetherHaveAnswersOfTheirOwn() {
    world.call(new Request.OpenSession(5));
    Request.Many many =
        new Request.Many(
            List.of(
                World.put("default", "a", "1"),
                World.get("default", "nothing"),
                World.put("default", "b", "1"),
                World.put("../x", "c", "1")));
    RequestContext context = World.PLAIN.withSession(5, 3, 0);
    List<Response> answers = ((Response.Many) world.call(context, many)).responses();
    assertThat(answers.get(0)).isInstanceOf(Response.Written.class);
    assertThat(answers.get(1)).isEqualTo(Response.Found.NOTHING);
    assertThat(((Response.Failed) answers.get(3)).code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(world.call(World.PLAIN.withSession(5, 4, 0), World.put("default", "b", "1")))
        .as("the second write has the next number")
        .isEqualTo(answers.get(2));
  }

  @Test
  void consistencyIsAskedOfTheShard() {
    Bytes token = new ReadToken(Map.of(world.shardOf("default", "a").group(), 3L)).encode();
    for (Consistency consistency : Consistency.values()) {
      Request get = new Request.Get("default", utf8("a"), ReadOptions.of(consistency));
      RequestContext context = World.context(token, 0, 0);
      if (consistency == Consistency.LOCAL || consistency == Consistency.QUORUM) {
        assertThat(world.refusal(context, get).code()).isEqualTo(ErrorCode.UNSUPPORTED);
        continue;
      }
      world.call(context, get);
      List<FakeShard.Read> reads = world.shardOf("default", "a").reads;
      FakeShard.Read last = reads.get(reads.size() - 1);
      assertThat(last.consistency()).isEqualTo(consistency);
      assertThat(last.seen()).isEqualTo(3);
    }
  }

  @Test
  void whoBringsATokenIsToldWhatHeHasSeen() {
    long group = world.shardOf("default", "a").group();
    Bytes token = new ReadToken(Map.of(group, 1L, 99L, 7L)).encode();
    RequestContext context = World.context(token, 0, 0);
    world.call(World.put("default", "a", "1"));
    world.call(World.put("default", "a", "2"));
    Request delete = new Request.Delete("default", utf8("a"), DeleteOptions.ALWAYS);
    Response.Seen seen = (Response.Seen) world.call(context, delete);
    assertThat(seen.response()).isEqualTo(new Response.Counted(1));
    assertThat(ReadToken.decode(seen.token()).seen()).isEqualTo(Map.of(group, 3L, 99L, 7L));
    Response.Seen count =
        (Response.Seen) world.call(context, new Request.Count("default", KeyRange.all()));
    assertThat(ReadToken.decode(count.token()).index(group)).isEqualTo(3);
  }

  @Test
  void whoGoesByAMapIsSentToTheLeader() {
    FakeShard shard = world.shardOf("default", "a");
    long epoch = world.cluster.shardMap().epoch();
    RequestContext routed = World.context(null, epoch, 0);
    shard.leader = "n2";
    Response moved = new Response.Moved(shard.group(), "n2", epoch);
    assertThat(world.call(routed, World.put("default", "a", "1"))).isEqualTo(moved);
    assertThat(world.call(routed, World.get("default", "a"))).isEqualTo(moved);
    assertThat(
            world.call(
                routed,
                new Request.Get("default", utf8("a"), ReadOptions.of(Consistency.EVENTUAL))))
        .isEqualTo(Response.Found.NOTHING);
    assertThat(shard.submissions).isEmpty();
    assertThat(world.call(World.put("default", "a", "1"))).isInstanceOf(Response.Written.class);
    shard.leader = null;
    assertThat(world.call(routed, World.put("default", "a", "1")))
        .as("nobody waits here who can ask others")
        .isEqualTo(new Response.Moved(shard.group(), null, epoch));
    assertThat(world.call(World.context(null, 0, 1), World.put("default", "a", "1")))
        .as("what was sent on is not sent on again")
        .isEqualTo(new Response.Moved(shard.group(), null, epoch));
  }

  @Test
  void theClusterIsAskedOfItself() {
    long epoch = world.cluster.shardMap().epoch();
    assertThat(world.call(new Request.GetShardMap(0)))
        .isEqualTo(new Response.Mapped(world.cluster.shardMap()));
    assertThat(world.call(new Request.GetShardMap(epoch))).isEqualTo(Response.Done.INSTANCE);
    assertThat(world.call(new Request.ListKeyspaces()))
        .isEqualTo(new Response.Names(List.of("default", "single", "tag")));
    assertThat(((Response.Replicas) world.call(new Request.ListReplicas())).replicas())
        .hasSize(FakeCluster.SHARDS);
    assertThat(world.call(new Request.Describe()))
        .isEqualTo(new Response.Described(Map.of("node", "n1")));
  }

  @Test
  void keyspacesAndNodesAreChangedThroughTheCatalog() {
    Request create = new Request.CreateKeyspace("users", "", RouteRule.tag());
    assertThat(world.call(create)).isEqualTo(Response.Done.INSTANCE);
    assertThat(world.cluster.shardMap().keyspace("users").pool()).isEqualTo("main");
    assertThat(world.call(World.put("users", "a", "1"))).isInstanceOf(Response.Written.class);
    assertThat(world.refusal(World.PLAIN, create).code()).isEqualTo(ErrorCode.CONDITION_FAILED);
    assertThat(world.call(new Request.DropKeyspace("users"))).isEqualTo(Response.Done.INSTANCE);
    assertThat(world.call(World.get("users", "a"))).isEqualTo(Response.Found.NOTHING);
    Request drain = new Request.ChangeNode("n3", Request.NodeChange.DRAIN, true);
    assertThat(world.call(drain)).isEqualTo(Response.Done.INSTANCE);
    assertThat(world.call(new Request.ChangeNode("n3", Request.NodeChange.ADD, false)))
        .isEqualTo(Response.Done.INSTANCE);
    assertThat(
            world.refusal(
                World.PLAIN, new Request.ChangeNode("n9", Request.NodeChange.REMOVE, false)))
        .hasMessageContaining("n9");
    assertThat(Objects.requireNonNull(world.cluster.catalog().nodes().get("n3")).state())
        .hasToString("UP");
  }

  @Test
  void aRangeDeletionDeletesNothingIfOneShardLacksItsSession() {
    fill("default", 50);
    world.call(new Request.OpenSession(7));
    evictSessionsOfOneShard();

    KvException failure =
        world.refusal(
            World.PLAIN.withSession(7, 1, 0), new Request.DeleteRange("default", KeyRange.all()));

    assertThat(failure)
        .returns(ErrorCode.SESSION_EXPIRED, KvException::code)
        .returns(Outcome.NOT_APPLIED, KvException::outcome);
    assertThat(world.call(new Request.Count("default", KeyRange.all())))
        .isEqualTo(new Response.Counted(50));
  }

  @Test
  void aPartlyAppliedStepIsNotReportedAsAnExpiredSession() {
    fill("default", 5 * RangeDeletions.REMOVED_PER_STEP);
    Request delete = new Request.DeleteRange("default", KeyRange.all());
    world.call(new Request.OpenSession(7));
    world.call(World.PLAIN.withSession(7, 1, 0), delete);
    evictSessionsOfOneShard();
    RequestContext second = World.PLAIN.withSession(7, 2, 1);

    assertThat(world.refusal(second, delete))
        .returns(ErrorCode.UNAVAILABLE, KvException::code)
        .returns(Outcome.PARTIAL, KvException::outcome);
    assertThat(world.refusal(second, delete).code()).isEqualTo(ErrorCode.SESSION_EXPIRED);
  }

  @Test
  void aRangeDeletionWithAnInvalidSequenceAcknowledgesNothing() {
    fill("default", 50);
    Request delete = new Request.DeleteRange("default", KeyRange.all());
    world.call(new Request.OpenSession(7));

    assertThat(world.refusal(World.PLAIN.withSession(7, 1, 5), delete).code())
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(world.call(World.PLAIN.withSession(7, 1, 0), delete))
        .isEqualTo(new Response.Removed(50, false));
  }

  @Test
  void aDeletionThatWasFinishedElsewhereDoesNotExemptTheNextFromTheSessionCheck() {
    fill("default", 5 * RangeDeletions.REMOVED_PER_STEP);
    Request delete = new Request.DeleteRange("default", KeyRange.all());
    world.call(new Request.OpenSession(7));
    world.call(World.PLAIN.withSession(7, 1, 0), delete);
    evictSessionsOfOneShard();

    assertThat(world.refusal(World.PLAIN.withSession(7, 3, 2), delete).outcome())
        .isEqualTo(Outcome.NOT_APPLIED);
  }

  private void evictSessionsOfOneShard() {
    world
        .shardOf("default", "a")
        .submit(Submission.of(new Command.ExpireSessions(Long.MAX_VALUE)), 0)
        .join();
  }

  @Test
  void aSessionDoesNotOpenIfOneRegistrationIsInDoubt() {
    world.shardOf("default", "a").failure =
        new KvException(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT, "the leader changed");

    assertThat(world.refusal(World.PLAIN, new Request.OpenSession(7)))
        .hasMessage("the leader changed");
  }
}
