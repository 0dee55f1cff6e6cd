package dev.quoin.kv.cluster.requests;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Version;
import dev.quoin.kv.cluster.requests.ClusterFixture.RecordingCaller;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.internal.watch.WatchToken;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.message.Response.Changes.Part;
import dev.quoin.kv.spi.routing.ReadToken;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Watches that span several shards. */
class ClusterWatchesTest {
  private static final long BEGIN = 100;

  @TempDir Path directory;
  private ClusterFixture fixture;
  private WatchToken token;

  @BeforeEach
  void begin() {
    fixture = new ClusterFixture(directory);
    for (FakeShard shard : fixture.cluster.shards.values()) {
      shard.changes.put(
          Query.ReadChanges.NOW,
          CompletableFuture.completedFuture(new Part(shard.group(), BEGIN, List.of())));
    }
    Response.Changes begun = (Response.Changes) fixture.call(watch("default", Bytes.EMPTY));
    token = WatchToken.NOW.after(begun);
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  private static Request.Watch watch(String keyspace, Bytes token) {
    return new Request.Watch(keyspace, KeyRange.all(), token, false, 1_000);
  }

  private static Part part(FakeShard shard, long position) {
    Response.Changed changed =
        new Response.Changed(position, utf8("k"), null, new Version(1, 0), 0, null);
    return new Part(shard.group(), position, List.of(changed));
  }

  private RecordingCaller poll() {
    RecordingCaller reported = new RecordingCaller();
    fixture.requests.execute(ClusterFixture.NO_SESSION, watch("default", token.encode()), reported);
    return reported;
  }

  private List<FakeShard> shards() {
    return new ArrayList<>(fixture.cluster.shards.values());
  }

  private static CompletableFuture<Part> pendingRead(FakeShard shard) {
    return shard.changes.get(BEGIN);
  }

  @Test
  void watchReturnsChangesOfTheFirstShardToRespondAndCancelsOtherShardReads() {
    RecordingCaller reported = poll();
    assertThat(reported.response).isNull();
    FakeShard second = shards().get(1);
    pendingRead(second).complete(part(second, 101));
    assertThat(reported.response)
        .isEqualTo(new Response.Changes(token.keyspace(), List.of(part(second, 101))));
    assertThat(pendingRead(shards().get(0))).isCancelled();
    assertThat(token.after((Response.Changes) reported.response).positions().index(second.group()))
        .isEqualTo(101);
  }

  @Test
  void watchSkipsAnUnavailableShardAndFailsIfAllShardsAreUnavailable() {
    RecordingCaller reported = poll();
    pendingRead(shards().get(0))
        .completeExceptionally(KvException.notApplied(ErrorCode.UNAVAILABLE, "no replica"));
    assertThat(reported.failure).isNull();
    for (FakeShard shard : shards().subList(1, 4)) {
      pendingRead(shard).complete(new Part(shard.group(), 105, List.of()));
    }
    assertThat(((Response.Changes) reported.response).parts()).hasSize(3);
    fixture.cluster.shards.values().forEach(shard -> shard.changes.remove(BEGIN));
    RecordingCaller allFailed = poll();
    shards()
        .forEach(shard ->
            pendingRead(shard)
                .completeExceptionally(
                    KvException.notApplied(ErrorCode.UNAVAILABLE, "no replica")));
    assertThat(allFailed.failure).hasMessage("no replica");
  }

  @Test
  void watchFailsWhenOneShardHasDiscardedTheRequestedChangeHistory() {
    RecordingCaller reported = poll();
    pendingRead(shards().get(2))
        .completeExceptionally(KvException.notApplied(ErrorCode.HISTORY_GONE, "gone"));
    assertThat(reported.failure).hasMessage("gone");
  }

  @Test
  void watchRejectsAResumeTokenFromAnotherKeyspaceOrCluster() {
    assertThat(fixture.failureOf(ClusterFixture.NO_SESSION, watch("tag", token.encode())).code())
        .isEqualTo(ErrorCode.NOT_FOUND);
    Bytes other = new WatchToken(token.keyspace(), ReadToken.NOTHING.with(77, 5)).encode();
    assertThat(fixture.failureOf(ClusterFixture.NO_SESSION, watch("default", other)).code())
        .isEqualTo(ErrorCode.HISTORY_GONE);
  }

  @Test
  void watchWithTheTokenOfAnotherHistoryFailsWhateverItsKeyspace() {
    assertThat(token.positions().history()).isEqualTo(ReadToken.historyOf("test"));
    ReadToken positions = token.positions().withHistory(ReadToken.historyOf("other"));
    Bytes other = new WatchToken(token.keyspace(), positions).encode();
    for (String keyspace : List.of("default", "tag", "missing")) {
      assertThat(fixture.failureOf(ClusterFixture.NO_SESSION, watch(keyspace, other)).code())
          .isEqualTo(ErrorCode.HISTORY_GONE);
    }
  }

  @Test
  void watchWithATokenOfAnEarlierReleaseContinuesAndItsChangesNameTheHistory() {
    Map<Long, Long> positions = new HashMap<>(token.positions().seen());
    positions.remove(ReadToken.HISTORY_GROUP);
    token = new WatchToken(token.keyspace(), new ReadToken(positions));
    RecordingCaller reported = poll();
    shards().forEach(shard -> pendingRead(shard).complete(part(shard, 101)));
    assertThat(token.changesIn((Response.Changes) reported.response))
        .isNotEmpty()
        .allSatisfy(change ->
            assertThat(WatchToken.parse(change.token()).positions().history())
                .isEqualTo(ReadToken.historyOf("test")));
  }
}
