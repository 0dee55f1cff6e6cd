package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Kv;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Request.Action;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.internal.search.SeedSearch;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clients reach the shard of a stock only by the later reads of their checkouts, while its leader
 * is cut off or hands over. A majority is always healthy, so every checkout must succeed.
 */
@Tag("simulation")
class MovedLeaderSearchTest {
  private static final String STOCK = "stock";
  private static final String ORDERS = "orders";
  private static final Bytes PRODUCT = utf8("tv");
  private static final long SUPPLY = 1_000_000;
  private static final int EVENTS = 4;

  private ClusterDriver cluster;
  private SplittableRandom random;
  private int orders;
  private boolean isRushOver;

  @Test
  void checkoutsSucceedWhereverTheLeaderMoves() {
    run(Seeds.next("moves of a leader"), node -> node);
  }

  @SeedSearch(seeds = 40)
  void checkoutsSucceedWithManySeeds(long seed) {
    run(seed, node -> node);
  }

  @Test
  @Tag("campaign")
  @Tag("mutants")
  void searchFindsALaterReadThatAnyReplicaAnswers() {
    ReadOptions sequential = ReadOptions.of(Consistency.SEQUENTIAL);
    UnaryOperator<RequestHandler> neverRedirects =
        node ->
            (context, request, responder) ->
                node.handle(
                    context.withValidated(false),
                    context.isValidated() && request instanceof Request.Get get
                        ? new Request.Get(get.keyspace(), get.key(), sequential)
                        : request,
                    responder);

    assertThatThrownBy(() -> LongStream.range(0, 10).forEach(seed -> run(seed, neverRedirects)))
        .hasMessageContaining("locked");
  }

  private void run(long seed, UnaryOperator<RequestHandler> door) {
    random = new SplittableRandom(seed);
    orders = 0;
    try (ClusterDriver started =
        ClusterDriver.start(SimulationOptions.defaults().shards(3).door(door), seed)) {
      cluster = started;
      // The controller spreads the leaders within this time.
      cluster.run(Duration.ofSeconds(20));
      Kv owner = cluster.client();
      owner.keyspace(STOCK).increment(PRODUCT, SUPPLY);
      owner.keyspace(ORDERS).put(utf8("sample"), PRODUCT);
      assertThat(shardOf(STOCK).group()).isNotEqualTo(shardOf(ORDERS).group());

      Kv busy = cluster.client();
      List<Kv> quiet = Stream.generate(cluster::client).limit(2).toList();
      for (int event = 0; event < EVENTS; event++) {
        // A new client has the current map, and an old one has what it has learned since.
        Kv fresh = cluster.client();
        checkOut(fresh);
        Runnable end = moveLeaderDuringARush(busy);
        cluster.run(Duration.ofMillis(random.nextInt(10_000)));
        checkOut(fresh);
        quiet.forEach(this::checkOut);
        end.run();
        cluster.run(Duration.ofSeconds(random.nextInt(2, 20)));
      }

      assertThat(Codec.int64().decode(owner.keyspace(STOCK).get(PRODUCT).orElseThrow().value()))
          .isEqualTo(SUPPLY - orders);
    }
  }

  /** The rush leaves locks on a leader that is cut off. Returns the task that ends the event. */
  private Runnable moveLeaderDuringARush(Kv busy) {
    isRushOver = false;
    IntStream.range(0, 8)
        .forEach(i ->
            cluster.thread(
                "customer",
                () -> {
                  while (!isRushOver) {
                    checkOut(busy);
                  }
                }));
    cluster.run(Duration.ofMillis(random.nextInt(20, 100)));
    String leader = Objects.requireNonNull(shardOf(STOCK).leader());
    Runnable end;
    if (random.nextInt(3) == 0) {
      cluster.setUp(new Request.Administer(Action.BEGIN_MAINTENANCE, leader, 0));
      cluster.until("the handover", () -> !leader.equals(shardOf(STOCK).leader()));
      end = () -> cluster.setUp(new Request.Administer(Action.END_MAINTENANCE, leader, 0));
    } else {
      cluster.cut(leader);
      end = cluster::heal;
    }
    isRushOver = true;
    cluster.join();
    return end;
  }

  private ShardMap.Shard shardOf(String keyspace) {
    ShardMap map = cluster.shardMap();
    return map.shard(map.keyspace(keyspace), PRODUCT);
  }

  private void checkOut(Kv kv) {
    Bytes order = utf8("order/" + orders++);
    kv.inTransaction(tx -> {
      if (tx.get(ORDERS, order).isEmpty() && tx.tryDecrement(STOCK, PRODUCT, 1)) {
        tx.put(ORDERS, order, PRODUCT);
      }
    });
  }
}
