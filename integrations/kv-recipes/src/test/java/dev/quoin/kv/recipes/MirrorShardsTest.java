package dev.quoin.kv.recipes;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.SimulatedProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A mirror is current while it hears from every shard of its range, and only then. */
@Tag("simulation")
class MirrorShardsTest {
  private static final int SHARDS = 5;

  private final ClusterDriver cluster =
      ClusterDriver.start(SimulationOptions.defaults().nodes(5).shards(SHARDS), 1);
  private final List<Mirror<Bytes, Bytes>> mirrors = new ArrayList<>();
  private final Keyspace prices;

  MirrorShardsTest() {
    cluster.until("placement to settle", cluster::isSettled);
    cluster.createKeyspace("prices", "", RouteRule.tag());
    prices = cluster.client().keyspace("prices");
    prices.put(key(0), utf8("1"));
  }

  @AfterEach
  void close() {
    mirrors.forEach(Mirror::close);
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void mirrorIsNotCurrentWithoutOneShardButFollowsTheOthers(boolean isBusy) {
    List<String> victims = replicas(key(0)).subList(0, 2);
    Bytes served =
        IntStream.range(1, 100)
            .mapToObj(MirrorShardsTest::key)
            .filter(key -> !replicas(key).containsAll(victims))
            .findFirst()
            .orElseThrow();
    Mirror<Bytes, Bytes> whole = mirror(KeyRange.all());
    Mirror<Bytes, Bytes> elsewhere = mirror(KeyRange.prefix(served));

    victims.forEach(cluster::kill);
    cluster.run(Duration.ofSeconds(12));
    for (int i = 0; i < 50; i++) {
      if (isBusy) {
        prices.put(served, utf8("v" + i));
      }
      cluster.run(Duration.ofMillis(200));
      assertThat(whole.isCurrent()).isFalse();
      assertThat(elsewhere.isCurrent()).isTrue();
    }
    prices.put(served, utf8("last"));
    cluster.until("the change", () -> utf8("last").equals(whole.asMap().get(served)));

    victims.forEach(cluster::restart);
    cluster.until("the mirror to be current", whole::isCurrent);
  }

  @Test
  void mirrorStaysCurrentBesideABusyShardAndAfterASplit() {
    Mirror<Bytes, Bytes> whole = mirror(KeyRange.all());
    assertStaysCurrent(whole);

    cluster.setUp(new Request.Administer(Request.Action.SPLIT_POOL, "default", SHARDS));
    cluster.until(
        "the split", () -> cluster.shardMap().pools().get("default").shards().size() > SHARDS);
    cluster.run(Duration.ofSeconds(5));
    assertStaysCurrent(whole);
  }

  private void assertStaysCurrent(Mirror<Bytes, Bytes> mirror) {
    for (int i = 0; i < 100; i++) {
      if (i < 50) {
        prices.put(key(0), utf8("v" + i));
      }
      cluster.run(Duration.ofMillis(100));
      assertThat(mirror.isCurrent()).isTrue();
    }
  }

  private Mirror<Bytes, Bytes> mirror(KeyRange range) {
    SplittableRandom random = cluster.world().random().split();
    var process =
        new SimulatedProcess(cluster.world().time(), random.split(), cluster.world()::defect);
    Mirror<Bytes, Bytes> mirror =
        Mirror.of(cluster.connect().keyspace("prices"), range)
            .platform(new Platform(process, process, random::nextLong, Platform.system().files()))
            .start();
    mirrors.add(mirror);
    cluster.until("the listing", mirror::isCurrent);
    return mirror;
  }

  private List<String> replicas(Bytes key) {
    ShardMap map = cluster.shardMap();
    return map.shard(map.keyspace("prices"), key).replicas();
  }

  private static Bytes key(int number) {
    return utf8("{item" + number + "}");
  }
}
