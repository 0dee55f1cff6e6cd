package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Kv;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("simulation")
class ResentCommitTest {
  private static final String KEYSPACE = Kv.DEFAULT_KEYSPACE;
  private static final long SESSION = 7;

  /** The copy's check fails on the first shard, so it never visits the second one to prepare. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void resentCommitReturnsAReadTokenThatCoversEveryShardItWrote(boolean hasOtherwise) {
    try (ClusterDriver cluster = ClusterOperations.start(3, 3)) {
      ClusterOperations.call(cluster, new Request.OpenSession(SESSION));
      List<Bytes> keys = oneKeyPerShard(cluster.shardMap());
      Request commit =
          new Request.Transact(
              List.of(new Check.Unchanged(KEYSPACE, keys.get(0), null)),
              keys.stream()
                  .<Request>map(key -> new Request.Put(KEYSPACE, key, key, PutOptions.ALWAYS))
                  .toList(),
              hasOtherwise
                  ? List.of(new Request.Get(KEYSPACE, keys.get(0), ReadOptions.DEFAULT))
                  : List.of());

      Response.Seen first = send(cluster, commit);
      Response.Seen second = send(cluster, commit);

      assertThat(second.response()).isEqualTo(first.response());
      assertThat(ClusterOperations.groups(cluster, ClusterOperations.POOL))
          .hasSize(3)
          .allSatisfy(group ->
              assertThat(ReadToken.decode(second.token()).index(group))
                  .isPositive()
                  .isGreaterThanOrEqualTo(ReadToken.decode(first.token()).index(group)));
    }
  }

  private static List<Bytes> oneKeyPerShard(ShardMap map) {
    Map<Long, Bytes> keys = new TreeMap<>();
    for (int i = 0; i < 100; i++) {
      Bytes key = utf8("key-" + i);
      keys.put(map.shard(map.keyspace(KEYSPACE), key).group(), key);
    }
    return List.copyOf(keys.values());
  }

  private static Response.Seen send(ClusterDriver cluster, Request commit) {
    return (Response.Seen)
        cluster.await(
            cluster
                .node("n1")
                .call(
                    commit,
                    Duration.ofSeconds(10),
                    context ->
                        context
                            .withSession(SESSION, 1, 0)
                            .withRoute(0, ReadToken.NOTHING.encode())));
  }

  /** The first copy takes the counter to its maximum, so the second cannot be prepared. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void resentCommitWhoseStepNowFailsGetsItsFirstResult(boolean hasCheck) {
    try (ClusterDriver cluster = ClusterOperations.start(3, 3)) {
      ClusterOperations.call(cluster, new Request.OpenSession(SESSION));
      List<Bytes> keys = oneKeyPerShard(cluster.shardMap());
      Request commit =
          new Request.Transact(
              hasCheck ? List.of(new Check.Unchanged(KEYSPACE, keys.get(1), null)) : List.of(),
              List.of(
                  new Request.Update(KEYSPACE, keys.get(0), new Edit.Increment(Long.MAX_VALUE)),
                  new Request.Put(KEYSPACE, keys.get(2), utf8("sent"), PutOptions.ALWAYS)),
              List.of());

      Response first = send(cluster, commit).response();

      assertThat(send(cluster, commit).response()).isEqualTo(first);
    }
  }
}
