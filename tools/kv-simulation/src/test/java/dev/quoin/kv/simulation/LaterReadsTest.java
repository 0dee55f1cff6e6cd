package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Kv;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.internal.ForwardingStore;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The reads of a transaction after its first, for which the leader does not consult a majority. */
@Tag("simulation")
class LaterReadsTest {
  private static final String NAME = Kv.DEFAULT_KEYSPACE;
  private static final List<Bytes> KEYS =
      IntStream.range(0, 12).mapToObj(i -> utf8("k" + i)).toList();

  /** For each get or batch of gets that has reached a node, whether it was flagged as validated. */
  private final List<Boolean> flags = new ArrayList<>();

  private final List<Request> reads = new ArrayList<>();
  private ClusterDriver cluster;
  private Kv kv;
  private Kv rival;
  private int attempts;

  /**
   * Whether nodes answer later reads as a leader does that has not yet learned of its successor.
   */
  private boolean isUnaware;

  private void start(int shards) {
    SimulationOptions options =
        SimulationOptions.defaults()
            .shards(shards)
            .door(node ->
                (context, request, responder) -> {
                  if (request instanceof Request.Get || request instanceof Request.GetAll) {
                    flags.add(context.isValidated());
                    reads.add(request);
                  }
                  node.handle(
                      context,
                      isUnaware && context.isValidated() ? sequential(request) : request,
                      responder);
                });
    cluster = ClusterDriver.start(options, Seeds.next("a simulated cluster"));
    // The controller spreads the leaders within this time.
    cluster.run(Duration.ofSeconds(20));
    kv = cluster.client();
    rival = cluster.client();
    KEYS.forEach(key -> kv.keyspace(NAME).increment(key, 0));
  }

  private static Request sequential(Request read) {
    Request.Get get = (Request.Get) read;
    return new Request.Get(get.keyspace(), get.key(), ReadOptions.of(Consistency.SEQUENTIAL));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private static long read(Transaction tx, Bytes key) {
    return Codec.int64().decode(tx.get(NAME, key).orElseThrow().value());
  }

  @Test
  void onlyTheLaterReadsOfTheFirstAttemptSkipTheQuorumRound() {
    start(1);
    flags.clear();

    kv.inTransaction(tx -> {
      KEYS.subList(0, 2).forEach(key -> read(tx, key));
      if (attempts++ == 0) {
        rival.keyspace(NAME).increment(KEYS.get(1), 1);
      }
    });

    assertThat(flags).containsExactly(false, true, false, false);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void batchSkipsTheQuorumRoundOnlyIfACommitValidatesEachGet(boolean hasPlainGet) {
    start(1);
    AsyncKeyspace validated = ForwardingStore.decorate(kv.keyspace(NAME), Store::validated).async();
    AsyncKeyspace other = hasPlainGet ? kv.keyspace(NAME).async() : validated;
    List<Bytes> keys = IntStream.range(0, 200).mapToObj(i -> utf8("k" + i)).toList();
    Bytes middle = keys.get(150);

    keys.stream()
        .map(key -> (key.equals(middle) ? other : validated).get(key))
        .toList()
        .forEach(cluster::await);

    int batch =
        IntStream.range(0, reads.size())
            .filter(i -> reads.get(i) instanceof Request.GetAll all && all.keys().contains(middle))
            .findFirst()
            .orElseThrow();
    assertThat(flags.get(batch)).isEqualTo(!hasPlainGet);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void functionRunsOnceAndSeesTheWriteThatAnotherClientHasJustMade(int shards) {
    start(shards);

    for (long round = 1; round <= 40; round++) {
      long expected = round;
      rival.inTransaction(tx -> KEYS.forEach(key -> tx.increment(NAME, key, 1)));
      kv.inTransaction(tx -> {
        attempts++;
        assertThat(KEYS.subList(0, 6)).allMatch(key -> read(tx, key) == expected);
        assertThat(tx.getAll(NAME, KEYS).values())
            .allMatch(entry -> Codec.int64().decode(entry.value()) == expected);
      });
    }

    assertThat(attempts).isEqualTo(40);
  }

  /** What a function does with a counter that is 0 on a deposed leader, and really 1. */
  enum Use {
    RETURNS,
    THROWS,
    DECREMENTS,
    COPIES
  }

  @ParameterizedTest
  @EnumSource
  void readFromADeposedLeaderCostsOneAttempt(Use use) {
    isUnaware = true;
    readAfterALeaderWasDeposed(use);
    assertThat(attempts).isEqualTo(2);
  }

  @Test
  void leaderThatHasSteppedDownRedirectsALaterRead() {
    readAfterALeaderWasDeposed(Use.RETURNS);
    assertThat(attempts).isEqualTo(1);
  }

  private void readAfterALeaderWasDeposed(Use use) {
    start(3);
    Bytes stale = KEYS.get(0);
    String deposed = leaderOf(stale);
    Bytes first =
        KEYS.stream().filter(key -> !leaderOf(key).equals(deposed)).findFirst().orElseThrow();
    cluster.split(Set.of(deposed));
    rival.keyspace(NAME).increment(stale, 1);

    boolean isCurrent =
        kv.transact(tx -> {
          attempts++;
          assertThat(read(tx, first)).isZero();
          if (use == Use.DECREMENTS) {
            return tx.tryDecrement(NAME, stale, 1);
          }
          long value = read(tx, stale);
          if (use == Use.THROWS && value == 0) {
            throw new IllegalStateException("the counter is stale");
          } else if (use == Use.COPIES) {
            tx.increment(NAME, first, value);
          }
          return value == 1;
        });

    assertThat(isCurrent).isTrue();
  }

  private String leaderOf(Bytes key) {
    ShardMap map = cluster.shardMap();
    return Objects.requireNonNull(map.shard(map.keyspace(NAME), key).leader());
  }
}
