package dev.quoin.kv.spi.routing;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.routing.ShardMap.Node;
import dev.quoin.kv.spi.routing.ShardMap.Pool;
import dev.quoin.kv.spi.routing.ShardMap.Shard;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShardMapTest {
  private static final Node N1 = new Node("n1", Map.of("native", new Endpoint("h", 7400)));
  private static final Node N2 = new Node("n2", Map.of());
  private static final KeyspaceRoute USERS =
      new KeyspaceRoute("users", 3, "main", RouteRule.tag(), 480, 1 << 20);
  private static final KeyspaceRoute ONE =
      new KeyspaceRoute("one", 4, "main", RouteRule.single(), 480, 16);
  private static final ShardMap SAMPLE =
      new ShardMap(
          "c",
          9,
          Map.of("n1", N1, "n2", N2),
          Map.of(
              "main",
              new Pool(
                  "main",
                  List.of(
                      new Shard(1, List.of("n2", "n1"), "n1"), new Shard(2, List.of("n2"), null)))),
          Map.of("users", USERS, "one", ONE));
  private static final String GOLDEN =
      "01"
          + "0163"
          + "09"
          + "02"
          + ("026e31" + "01" + "066e6174697665" + "0168" + "e839")
          + ("026e32" + "00")
          + "01"
          + ("046d61696e" + "02")
          + ("01" + "02" + "01" + "00" + "02")
          + ("02" + "01" + "01" + "00")
          + "02"
          + ("036f6e65" + "04" + "00" + "0673696e676c65" + "e003" + "10")
          + ("057573657273" + "03" + "00" + "03746167" + "e003" + "808040");

  @Test
  void shardMapEncodingMatchesGoldenBytes() {
    assertThat(HexFormat.of().formatHex(SAMPLE.encode().toByteArray())).isEqualTo(GOLDEN);
    assertThat(ShardMap.decode(SAMPLE.encode())).isEqualTo(SAMPLE);
  }

  @Test
  void emptyShardMapRoundTrips() {
    ShardMap empty = new ShardMap("", 0, Map.of(), Map.of(), Map.of());
    assertThat(ShardMap.decode(empty.encode())).isEqualTo(empty);
  }

  @Test
  void shardMapEncodingNeedsUnderSevenBytesPerShard() {
    List<Shard> shards = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      shards.add(new Shard(i, List.of("n1", "n2"), "n1"));
    }
    Map<String, Pool> pools = Map.of("main", new Pool("main", shards));
    ShardMap map = new ShardMap("c", 1, SAMPLE.nodes(), pools, Map.of());
    assertThat(map.encode().length()).isLessThan(7_000);
    assertThat(ShardMap.decode(map.encode())).isEqualTo(map);
  }

  @Test
  void shardLookupFollowsTheRouteRuleOfTheKeyspace() {
    for (int i = 0; i < 100; i++) {
      Bytes key = utf8("k" + i);
      int shard = KeyHash.shard(KeyHash.of(key), 2);
      assertThat(SAMPLE.shard(USERS, key).group()).isEqualTo(shard + 1);
      assertThat(SAMPLE.shard(USERS, utf8("{k" + i + "}/x")).group()).isEqualTo(shard + 1);
    }
    int ofOne = KeyHash.shard(KeyHash.ofKeyspace(4), 2);
    assertThat(SAMPLE.shard(ONE, utf8("k1")).group()).isEqualTo(ofOne + 1);
  }

  @Test
  void keyRangeMapsToASingleShardOnlyIfAllItsKeysShareARoutingKey() {
    assertThat(SAMPLE.shards(USERS, KeyRange.all())).hasSize(2);
    assertThat(SAMPLE.shards(USERS, KeyRange.prefix(utf8("k1")))).hasSize(2);
    assertThat(SAMPLE.shards(USERS, KeyRange.prefix(utf8("{k1}"))))
        .containsExactly(SAMPLE.shard(USERS, utf8("{k1}7")));
    assertThat(SAMPLE.shards(ONE, KeyRange.all())).containsExactly(SAMPLE.shard(ONE, utf8("x")));
  }

  @Test
  void keyspaceLookupFindsKnownNamesAndFailsForUnknownOnes() {
    assertThat(SAMPLE.keyspace("users")).isEqualTo(USERS);
    assertThatThrownBy(() -> SAMPLE.keyspace("carts"))
        .hasMessage("keyspace carts does not exist in the shard map of epoch 9")
        .extracting(e -> ((KvException) e).code())
        .isEqualTo(ErrorCode.NOT_FOUND);
  }

  @Test
  void shardMapAcceptsANewLeaderOnlyIfThatNodeIsAReplicaOfTheShard() {
    ShardMap hinted = SAMPLE.withLeader(2, "n2");
    assertThat(hinted.pools().get("main").shards().get(1).leader()).isEqualTo("n2");
    assertThat(hinted.pools().get("main").shards().get(0))
        .isEqualTo(SAMPLE.pools().get("main").shards().get(0));
    assertThat(hinted.withLeader(2, "n2")).isSameAs(hinted);
    assertThat(SAMPLE.withLeader(2, "n1")).as("n1 has no replica of group 2").isSameAs(SAMPLE);
    assertThat(SAMPLE.withLeader(3, "n1")).as("no such group").isSameAs(SAMPLE);
  }

  @Test
  void shardMapRejectsDuplicateEntriesAndReferencesToUnknownNodesOrPools() {
    Pool pool = new Pool("p", List.of(new Shard(1, List.of("n3"), null)));
    assertRejected(Map.of("p", pool), Map.of(), "replicas [n3] are not all among the nodes [n1");
    Pool twice =
        new Pool("p", List.of(new Shard(1, List.of(), null), new Shard(1, List.of(), null)));
    assertRejected(Map.of("p", twice), Map.of(), "group 1");
    assertRejected(SAMPLE.pools(), Map.of("one", USERS), "name: users (expected: one)");
    assertRejected(
        Map.of(), Map.of("users", USERS), "keyspace users: pool main (expected: one of [])");
    assertThatThrownBy(() -> new Pool("p", List.of())).hasMessageContaining("no shards");
    assertThatThrownBy(() -> new Shard(1, List.of("n1"), "n2")).hasMessageContaining("leader: n2");
    assertThatThrownBy(() -> new Shard(1, List.of("n1", "n1"), null))
        .hasMessageContaining("distinct");
    assertThatThrownBy(() -> new Shard(-1, List.of(), null)).hasMessageContaining("group: -1");
    KeyspaceRoute foreign = new KeyspaceRoute("x", 9, "other", RouteRule.whole(), 1, 1);
    assertThatThrownBy(() -> SAMPLE.shard(foreign, utf8("k")))
        .hasMessageContaining("the keyspace belongs to another shard map");
  }

  private static void assertRejected(
      Map<String, Pool> pools, Map<String, KeyspaceRoute> keyspaces, String message) {
    assertThatThrownBy(() -> new ShardMap("c", 1, SAMPLE.nodes(), pools, keyspaces))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource({
    "01016309" + "7f, nodes: 127 (expected: 0 to 0)",
    "01016309" + "02026e3100026e31000000, names are not in ascending order: n1 follows n1",
    "01016309" + "01026e31010161000000, a host name is empty",
    "01016309" + "01012d00" + "0000, name: \"-\" (expected: 1 to 64",
    "01016309" + "00" + "010170010000000000, bytes after the last keyspace",
    "01016309" + "01026e3100" + "01017001010200000000, replicas: 2 (expected: 0 to 1)",
    "01016309" + "01026e3100" + "01017001010101000000, replica: 1 (expected: 0 to 0)",
    "01016309" + "01026e3100" + "010170010101000200, leader: 2 (expected: 0 to 1)",
    "01016309" + "00" + "01017002010000010000" + "00, group 1",
    "01016309" + "0000" + "01016b01" + "057768" + "6f6c65" + "0101, pool",
    "02, shard map has format 2 (expected: <= 1)",
  })
  void malformedShardMapIsRejected(String hex, String message) {
    assertThatThrownBy(() -> ShardMap.decode(Bytes.copyOf(HexFormat.of().parseHex(hex))))
        .isInstanceOf(KvException.class)
        .hasMessageContaining(message);
  }

  @Test
  void shardMapDecoderEitherRejectsRandomlyCorruptedBytesOrRoundTripsThem() {
    long seed = Long.getLong("quoin.tck.seed", System.nanoTime());
    Mutations.fuzz(
        seed,
        new SplittableRandom(seed),
        SAMPLE.encode(),
        input -> ShardMap.decode(input).encode());
  }
}
