package dev.quoin.kv.resp.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.status.Facts;
import dev.quoin.kv.resp.testing.EmbeddedClient;
import dev.quoin.kv.resp.testing.StoreHandler;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.RequestHandler;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the commands that Redis Cluster clients use to discover the topology. */
final class ClusterCommandsTest {
  private static final String NO_CLUSTER = "-ERR This instance has cluster support disabled|";

  private final StoreHandler store = new StoreHandler();
  private final Map<String, String> facts = new HashMap<>(Map.of("node", "n2"));

  /** Returns a map of three nodes with one shard per given leader. */
  private static ShardMap map(@Nullable String... leaders) {
    List<ShardMap.Shard> shards = new ArrayList<>();
    for (String leader : leaders) {
      shards.add(new ShardMap.Shard(shards.size() + 1L, List.of("n1", "n2", "n3"), leader));
    }
    return new ShardMap(
        "c",
        7,
        Map.of("n1", node("n1", 7400), "n2", node("n2", 7410), "n3", node("n3", 7420)),
        Map.of("default", new ShardMap.Pool("default", shards)),
        Map.of());
  }

  private static ShardMap.Node node(String name, int port) {
    return new ShardMap.Node(name, Map.of("netty", new Endpoint("localhost", port)));
  }

  /** Returns the replies of node n2, which is standalone if {@code map} is null. */
  private String ask(@Nullable ShardMap map, String... commands) {
    RequestHandler node =
        (context, request, responder) -> {
          if (request instanceof Request.Describe) {
            responder.answer(new Response.Described(facts), true);
          } else if (!(request instanceof Request.GetShardMap)) {
            store.handle(context, request, responder);
          } else if (map == null) {
            responder.fail(KvException.notApplied(ErrorCode.UNSUPPORTED, "no cluster"));
          } else {
            responder.answer(new Response.Mapped(map), true);
          }
        };
    try (EmbeddedClient client = EmbeddedClient.resp(node)) {
      return client.ask(String.join("\r\n", commands) + "\r\n").replace("\r\n", "|");
    }
  }

  /** Returns the master that each of 300 hosts is shown. */
  private static List<String> masters(ShardMap map) {
    return IntStream.range(0, 300)
        .mapToObj(i -> new SlotMap(map, "10.0.%s.%s".formatted(i / 100, i % 100)).master().name())
        .toList();
  }

  @Test
  void hostsAreSpreadOverTheNodesThatLeadAShard() {
    List<String> masters = masters(map("n1", "n2", "n3"));

    assertThat(List.of("n1", "n2", "n3"))
        .allSatisfy(node -> assertThat(Collections.frequency(masters, node)).isBetween(70, 130));
    assertThat(masters(map("n3", "n1", "n3", "n3"))).containsOnly("n1", "n3");
    assertThat(masters(map(null, "n2"))).containsOnly("n2");
    assertThat(masters(map((String) null))).as("if there is no leader").isEqualTo(masters);
  }

  @Test
  void nodeThatLosesItsShardsMovesOnlyItsOwnClients() {
    List<String> before = masters(map("n1", "n2", "n3"));
    List<String> after = masters(map("n1", "n2", "n2"));

    assertThat(IntStream.range(0, before.size()).filter(i -> !before.get(i).equals(after.get(i))))
        .isNotEmpty()
        .allMatch(i -> before.get(i).equals("n3"));
  }

  @Test
  void everyNodeShowsAClientTheSameSingleMaster() {
    ShardMap map = map("n1", "n2", "n3");
    String slots = ask(map, "CLUSTER SLOTS");

    assertThat(slots).startsWith("*1|*5|:0|:16383|");
    assertThat(ask(map, "CLUSTER NODES")).containsOnlyOnce("master").containsOnlyOnce(" 0-16383\n");
    assertThat(ask(map, "CLUSTER SHARDS"))
        .startsWith("*1|*4|$5|slots|*2|:0|:16383|")
        .containsOnlyOnce("|master|");
    assertThat(ask(map, "CLUSTER INFO")).contains("|cluster_known_nodes:3|cluster_size:1|");
    facts.put("node", "n3");
    assertThat(ask(map, "CLUSTER SLOTS")).isEqualTo(slots);
  }

  @Test
  void redisClusterCommandsReportTheOtherNodesAsReplicas() {
    SlotMap members = new SlotMap(map("n1"), "");
    String id = members.master().id();
    assertThat(members.replicas()).extracting(SlotMap.Member::name).containsExactly("n2", "n3");
    assertThat(ask(map("n1"), "CLUSTER NODES").replaceAll("^[^|]*\\|", ""))
        .contains(id + " 127.0.0.1:7400@17400 master - 0 0 7 connected 0-16383\n")
        .contains(" 127.0.0.1:7410@17410 myself,slave " + id + " 0 0 7 connected\n");
    assertThat(ask(map("n1"), "CLUSTER SLOTS"))
        .startsWith("*1|*5|:0|:16383|*4|$9|127.0.0.1|:7400|$40|" + id + "|*0|*4|");
    assertThat(ask(map("n1"), "CLUSTER SHARDS")).contains("|$6|master|").contains("|$7|replica|");
    assertThat(ask(map("n1"), "CLUSTER MYID"))
        .isEqualTo("$40|" + members.replicas().get(0).id() + "|");
  }

  @Test
  void clusterWhoseNodesHaveNoPortsYetAssignsNoSlots() {
    ShardMap map =
        new ShardMap("c", 7, Map.of("n2", new ShardMap.Node("n2", Map.of())), Map.of(), Map.of());

    assertThat(ask(map, "CLUSTER SLOTS", "CLUSTER SHARDS")).isEqualTo("*0|*0|");
  }

  @ParameterizedTest
  @CsvSource({
    "123456789,12739",
    "foo,12182",
    "{user1000}.following,3443",
    "{user1000}.followers,3443",
    "foo{}{bar},8363",
    "foo{{bar}}zap,4015",
    "foo{bar}{zap},5061"
  })
  void keyHashSlotMatchesRedis(String key, int slot) {
    assertThat(KeySlot.of(Bytes.utf8(key))).isEqualTo(slot);
  }

  @Test
  void countKeysInSlotCountsKeysAndRejectsInvalidSlots() {
    assertThat(
            ask(
                map("n1"),
                "MSET {foo}1 1 {foo}2 2 bar 3",
                "CLUSTER KEYSLOT {foo}1",
                "CLUSTER COUNTKEYSINSLOT 12182",
                "CLUSTER COUNTKEYSINSLOT 16384",
                "CLUSTER COUNTKEYSINSLOT x"))
        .isEqualTo("+OK|:12182|:2|-ERR Invalid slot|-ERR value is not an integer or out of range|");
  }

  @Test
  void standaloneNodeReportsClusterSupportAsDisabled() {
    assertThat(ask(null, "CLUSTER SLOTS", "CLUSTER NODES", "CLUSTER KEYSLOT a"))
        .isEqualTo(NO_CLUSTER.repeat(3));
    assertThat(ask(null, "INFO")).contains("cluster_enabled:0").contains("redis_mode:standalone");
    assertThat(ask(map("n1"), "CLUSTER INFO")).contains("|cluster_state:ok|");
    assertThat(ask(map("n1"), "CLUSTER FOO", "CLUSTER SLOTS x", "READONLY"))
        .isEqualTo(
            "-ERR unknown subcommand 'FOO'. Try CLUSTER HELP.|"
                + "-ERR wrong number of arguments for 'cluster|slots' command|+OK|");
  }

  @Test
  void infoCommandReturnsOnlyTheRequestedSections() {
    assertThat(ask(map("n1"), "SET a 1", "SELECT 3", "MSET b 1 c 2", "SELECT users", "SET d 1"))
        .isEqualTo("+OK|".repeat(5));
    // Databases are listed by keyspace name, and db0 is the keyspace "default".
    assertThat(ask(map("n1"), "INFO keyspace"))
        .endsWith("|# Keyspace|db3:keys=2,expires=0,avg_ttl=0|db0:keys=1,expires=0,avg_ttl=0||");
    assertThat(ask(map("n1"), "INFO server cluster"))
        .contains("# Server|redis_version:7.")
        .contains("|# Cluster|cluster_enabled:1|")
        .doesNotContain("# Memory");
    assertThat(ask(map("n1"), "INFO", "INFO foo")).contains("|role:master|").endsWith("$0||");
  }

  @Test
  void unreachableNodeIsReportedAsFailedWhileTheClusterIsOk() {
    facts.put(Facts.UNREACHABLE_NODES, "n3");
    ShardMap map = map("n1", "n2");

    assertThat(ask(map, "CLUSTER NODES"))
        .contains("@17400 ", "@17410 ")
        .doesNotContain("@17420", "fail");
    assertThat(ask(map, "CLUSTER SLOTS")).contains(":7400|", ":7410|", ":7420|");
    assertThat(ask(map, "CLUSTER SHARDS")).containsOnlyOnce("|health|$4|fail|");
    assertThat(ask(map, "CLUSTER INFO")).contains("state:ok|", "slots_ok:16384|", "slots_fail:0|");
  }

  @Test
  void nodeWithoutAMajorityReportsFailureAndKeepsAnUnreachableMaster() {
    facts.put(Facts.UNREACHABLE_NODES, "n1,n3");

    assertThat(ask(map("n2"), "CLUSTER INFO"))
        .contains("state:fail|", "slots_ok:0|", "slots_fail:16384|");
    assertThat(ask(map("n1", null), "CLUSTER NODES"))
        .contains("@17400 master,fail? - 0 0 7 disconnected 0-16383\n");
  }

  @Test
  void shardWithoutALeaderFailsItsShareOfTheSlots() {
    assertThat(ask(map("n1", null), "CLUSTER INFO")).contains("state:fail|", "slots_fail:8192|");
  }

  @Test
  void eventualPoolNeedsNoMajority() {
    facts.put(Facts.UNREACHABLE_NODES, "n1,n3");
    facts.put(Facts.EVENTUAL + "default", "");

    assertThat(ask(map("n2"), "CLUSTER INFO")).contains("state:ok|");
  }

  @Test
  void evictionPolicyFollowsTheCapacityOfTheSelectedDatabase() {
    facts.put(Facts.CAPACITY + "db1", "100 entries");

    assertThat(ask(null, "INFO memory")).contains("maxmemory_policy:noeviction|");
    assertThat(ask(null, "SELECT 1", "INFO memory")).contains("maxmemory_policy:allkeys-lru|");
  }
}
