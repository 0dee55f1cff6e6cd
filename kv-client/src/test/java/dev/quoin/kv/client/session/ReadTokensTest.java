package dev.quoin.kv.client.session;

import static dev.quoin.kv.client.ClientFixture.assertAnswered;
import static dev.quoin.kv.client.ClientFixture.assertFailed;
import static dev.quoin.kv.client.ClusterFixture.VALUE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.client.ClientFixture;
import dev.quoin.kv.client.ClusterFixture;
import dev.quoin.kv.client.ScriptedCall;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Sequential reads on any replica see the client's earlier writes and reads. */
class ReadTokensTest {
  private static final ReadOptions SEQUENTIAL = ReadOptions.of(Consistency.SEQUENTIAL);

  private final ClusterFixture cluster = new ClusterFixture().started();
  private ScriptedCall last;

  /** Makes every node return this response. */
  private void nodesAnswer(Response response) {
    for (String name : cluster.members) {
      cluster.node(name).behaviour =
          call -> {
            last = call;
            call.answer(response);
          };
    }
  }

  private static Response seen(Response response, long group, long index) {
    return new Response.Seen(response, new ReadToken(Map.of(group, index)).encode());
  }

  private static Response seen(String clusterId, Response response, long group, long index) {
    ReadToken token = new ReadToken(Map.of(group, index));
    return new Response.Seen(response, token.withHistory(ReadToken.historyOf(clusterId)).encode());
  }

  private long sentHistory() {
    return ReadToken.decode(Objects.requireNonNull(last.context.readToken())).history();
  }

  /** Returns the positions in the last request's token. */
  private Map<Long, Long> sentToken() {
    Map<Long, Long> positions =
        new HashMap<>(ReadToken.decode(Objects.requireNonNull(last.context.readToken())).seen());
    positions.remove(ReadToken.HISTORY_GROUP);
    return positions;
  }

  private void put(long group, long index) {
    nodesAnswer(new Response.Written(new Version(index, 0)));
    CompletableFuture<?> write = cluster.keyspace().put(cluster.key(group), VALUE);
    cluster.advanceMillis(5);
    assertAnswered(write);
  }

  private void read(long group, ReadOptions options, String clusterId, long index) {
    nodesAnswer(seen(clusterId, Response.Found.NOTHING, group, index));
    CompletableFuture<?> read = cluster.keyspace().get(cluster.key(group), options);
    cluster.advanceMillis(200);
    assertAnswered(read);
  }

  private void read(long group) {
    nodesAnswer(Response.Found.NOTHING);
    CompletableFuture<?> read = cluster.keyspace().get(cluster.key(group), SEQUENTIAL);
    cluster.advanceMillis(5);
    assertAnswered(read);
  }

  @Test
  void readAfterAPutSendsTheVersionOfThatPutInItsReadToken() {
    nodesAnswer(new Response.Written(new Version(500, 3)));
    CompletableFuture<?> write = cluster.keyspace().put(cluster.key(2), VALUE);
    cluster.advanceMillis(5);
    assertAnswered(write);
    assertThat(last.context.readToken()).as("a put needs no token in its response").isNull();
    read(2);
    assertThat(sentToken()).containsExactly(Map.entry(2L, 500L));
  }

  @Test
  void responseFromALaggingReplicaDoesNotMoveTheClientReadTokenBackwards() {
    nodesAnswer(seen(new Response.Counted(1), 3, 600));
    CompletableFuture<Boolean> deletion = cluster.keyspace().delete(cluster.key(3));
    cluster.advanceMillis(5);
    assertThat(deletion.join()).isTrue();
    assertThat(sentToken()).isEmpty();
    read(3);
    assertThat(sentToken()).containsExactly(Map.entry(3L, 600L));
    nodesAnswer(seen(Response.Found.NOTHING, 3, 550));
    ClientFixture.ignore(cluster.keyspace().get(cluster.key(3)));
    cluster.advanceMillis(5);
    read(3);
    assertThat(sentToken())
        .as("the token never moves backwards")
        .containsExactly(Map.entry(3L, 600L));
  }

  @Test
  void multiShardScanRequestCarriesTheLastSeenLogIndexOfEveryShard() {
    nodesAnswer(seen(new Response.Counted(1), 3, 600));
    ClientFixture.ignore(cluster.keyspace().delete(cluster.key(3)));
    cluster.advanceMillis(5);
    nodesAnswer(new Response.Written(new Version(500, 3)));
    ClientFixture.ignore(cluster.keyspace().put(cluster.key(2), VALUE));
    cluster.advanceMillis(5);
    nodesAnswer(new Response.Page(java.util.List.of(), false));
    CompletableFuture<?> page = cluster.keyspace().scan(Scan.all().with(SEQUENTIAL));
    cluster.advanceMillis(5);
    assertAnswered(page);
    assertThat(sentToken()).containsEntry(2L, 500L).containsEntry(3L, 600L);
  }

  @Test
  void malformedReadTokenInAResponseFailsTheCallWithAnInternalError() {
    nodesAnswer(new Response.Seen(new Response.Counted(1), Bytes.utf8("?")));
    CompletableFuture<?> deletion = cluster.keyspace().delete(cluster.key(3));
    cluster.advanceMillis(5);
    assertFailed(deletion, ErrorCode.INTERNAL, Outcome.IN_DOUBT);
  }

  @Test
  void readTokenIncludesNewShardsThatTheCachedShardMapDoesNotListYet() {
    ReadTokens known = new ReadTokens();
    known.follow(5);
    List.of(1L, 2L, 3L, 7L).forEach(group -> known.advance(5, group, 10 * group));
    Request read = new Request.Get("k", Bytes.utf8("a"), ReadOptions.of(Consistency.SEQUENTIAL));
    assertThat(
            ReadToken.decode(known.of(RequestContext.until(0), read, 2, Set.of(1L, 2L, 3L))).seen())
        .isEqualTo(Map.of(ReadToken.HISTORY_GROUP, 5L, 2L, 20L, 7L, 70L));
  }

  @Test
  void clientOfAReplacedClusterReadsEachShardLinearizablyOnceAndThenUsesNewPositions() {
    long old = ReadToken.historyOf(cluster.id);
    put(2, 500);
    cluster.id = "second";
    cluster.epoch = 1;
    cluster.publish();
    put(3, 9);

    read(2, SEQUENTIAL, "second", 7);
    assertThat(sentHistory()).as("a put alone does not reveal the new cluster").isEqualTo(old);

    read(3, ReadOptions.of(Consistency.EVENTUAL), "second", 4);
    read(3, SEQUENTIAL, "second", 9);
    assertThat(sentHistory())
        .as("position 4 does not cover the put")
        .isEqualTo(ReadTokens.UNKNOWN_HISTORY);
    read(3, SEQUENTIAL, "second", 9);
    assertThat(sentHistory()).isEqualTo(ReadToken.historyOf("second"));
    assertThat(sentToken()).isEqualTo(Map.of(3L, 9L));

    read(2, SEQUENTIAL, "second", 7);
    assertThat(sentHistory()).isEqualTo(ReadTokens.UNKNOWN_HISTORY);
    read(2, SEQUENTIAL, "second", 7);
    assertThat(sentToken()).isEqualTo(Map.of(2L, 7L));
  }

  @Test
  void writeThatWasRoutedByTheMapOfAnotherClusterLeavesNoPosition() {
    ReadTokens known = new ReadTokens();
    known.follow(5);
    known.advance(4, 2, 500);
    Request read = new Request.Get("k", Bytes.utf8("a"), SEQUENTIAL);
    assertThat(ReadToken.decode(known.of(read, List.of(2L))))
        .isEqualTo(ReadToken.NOTHING.withHistory(ReadTokens.UNKNOWN_HISTORY));
  }
}
