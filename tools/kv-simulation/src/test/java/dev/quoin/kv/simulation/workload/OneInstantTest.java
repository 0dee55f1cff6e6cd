package dev.quoin.kv.simulation.workload;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionRequest.Operation;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.simulation.ClusterOperations;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.SimulatedNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Calls agree on when an entry expires, and each sees one instant, although the clocks differ. */
@Tag("simulation")
class OneInstantTest {
  private static final String NAME = Kv.DEFAULT_KEYSPACE;
  private static final Bytes KEY = utf8("key");

  private final ClusterDriver cluster = ClusterOperations.start(3, 6);
  private final Kv kv = cluster.client();
  private final Keyspace keyspace = kv.keyspace(NAME);

  @AfterEach
  void close() {
    cluster.close();
  }

  private static Expiry after(long millis) {
    return Expiry.after(Duration.ofMillis(millis));
  }

  private static List<Bytes> keys(int count) {
    return IntStream.range(0, count).mapToObj(i -> utf8("k" + i)).toList();
  }

  private ShardMap.Shard shardOf(Bytes key) {
    ShardMap map = cluster.shardMap();
    return map.shard(map.keyspace(NAME), key);
  }

  private boolean existsOn(String name, Bytes key, Consistency level) {
    SimulatedNode node = cluster.node(name);
    Query get = new Query.Get(cluster.shardMap().keyspace(NAME).number(), key);
    var read =
        node.cluster()
            .shard(shardOf(key).group())
            .read(get, level, 0, node.deadline(Duration.ofSeconds(10)));
    return ((Response.Found) cluster.await(read).response()).entry() != null;
  }

  private void check(BiFunction<ClusterDriver, Mix, List<ClientLoop>> workload) {
    List<ClientLoop> team = workload.apply(cluster, Mix.of(Seeds.next("clients"), 6, 6));
    team.forEach(ClientLoop::begin);
    cluster.run(Duration.ofSeconds(5));
    team.forEach(ClientLoop::end);
    cluster.join();
    team.forEach(ClientLoop::check);
    assertThat(team).allMatch(client -> client.rounds() > 10);
  }

  @Test
  void readsAndRenewalsOfAShortLivedEntryAreLinearizable() {
    check(RenewingClient::team);
  }

  @Test
  void transactionsAcrossShardsAreStrictlySerializableAroundAnExpiry() {
    cluster.createKeyspace(ReservationClient.KEYSPACE, "", RouteRule.whole());
    check(ReservationClient::team);
  }

  @Test
  void callsOnOneShardAreStrictlySerializableAroundAnExpiry() {
    cluster.createKeyspace(ReservationClient.KEYSPACE, "", RouteRule.single());
    check(ReservationClient::team);
  }

  @Test
  void decrementsAcrossShardsAreStrictlySerializable() {
    cluster.createKeyspace(StockClient.KEYSPACE, "", RouteRule.whole());
    check(StockClient::team);
  }

  @Test
  void decrementsOnOneShardAreStrictlySerializable() {
    cluster.createKeyspace(StockClient.KEYSPACE, "", RouteRule.single());
    check(StockClient::team);
  }

  @Test
  void readsOfOneShardNeverGoBackBehindACommitThatSpansShards() {
    check(MirrorClient::team);
  }

  @Test
  void stepNeverFailsOnAStateThatItsComparisonExcludes() {
    check(GuardedClient::team);
  }

  @Test
  void entryThatOneNodeFoundExpiredStaysAbsentOnTheOthersAfterAFailover() {
    for (String reader : cluster.nodes()) {
      keyspace.put(KEY, KEY, PutOptions.ALWAYS.expires(after(100)));
      while (existsOn(reader, KEY, Consistency.LINEARIZABLE)) {
        cluster.run(Duration.ofMillis(1));
      }
      assertThat(cluster.nodes()).noneMatch(node -> existsOn(node, KEY, Consistency.LINEARIZABLE));
    }
    cluster.kill(shardOf(KEY).leader());

    assertThat(keyspace.expire(KEY, Expiry.NEVER)).isFalse();
  }

  @Test
  void sequentialReadWithoutALeaderMissesAnExpiryLikeOtherWrites() {
    keyspace.put(KEY, KEY, PutOptions.ALWAYS.expires(after(3_000)));
    cluster.run(Duration.ofMillis(200));
    cluster.nodes().forEach(cluster::cut);
    cluster.run(Duration.ofSeconds(6));

    assertThat(existsOn("n1", KEY, Consistency.SEQUENTIAL)).isTrue();
    assertThat(existsOn("n1", KEY, Consistency.EVENTUAL)).isFalse();

    cluster.heal();
    assertThat(keyspace.get(KEY)).isEmpty();
    assertThat(keyspace.get(KEY, ReadOptions.of(Consistency.SEQUENTIAL))).isEmpty();
  }

  /** Writes entries of which one expires in each millisecond, in order. */
  private List<Bytes> writeExpiringInTurn() {
    List<Bytes> keys = keys(2_000);
    TransactionRequest.Builder puts = TransactionRequest.builder();
    for (int i = 0; i < keys.size(); i++) {
      puts.then(new TransactionRequest.Put(NAME, keys.get(i), KEY, after(i + 1L)));
    }
    kv.transact(puts.build());
    return keys;
  }

  @Test
  void wideTransactionCommitsAtOneInstantWhileItsEntriesKeepExpiring() {
    TransactionRequest.Builder gets = TransactionRequest.builder();
    writeExpiringInTurn().forEach(key -> gets.then(Operation.get(NAME, key)));

    List<Boolean> found =
        kv.transact(gets.build()).entries().stream().map(Optional::isPresent).toList();

    assertThat(found).isSorted().contains(false, true);
  }

  @Test
  void entriesThatASnapshotFoundExpiredDoNotReturn() {
    List<Bytes> keys = writeExpiringInTurn();
    cluster.run(Duration.ofMillis(300));

    Set<Bytes> seen = kv.read(Set.of(NAME), view -> view.getAll(NAME, keys).keySet());

    assertThat(keys.stream().map(seen::contains).toList()).isSorted().contains(false, true);
    assertThat(keyspace.getAll(keys).keySet()).isSubsetOf(seen);
  }

  @Test
  void transactionReturnsOnlyOnceEveryShardHasAppliedIt() {
    TransactionRequest.Builder puts = TransactionRequest.builder();
    keys(30).forEach(key -> puts.then(Operation.put(NAME, key, key)));

    kv.transact(puts.build());

    assertThat(keys(30))
        .allMatch(key -> existsOn(shardOf(key).leader(), key, Consistency.EVENTUAL));
  }
}
