package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A thousand buyers want the last hundred seats, and the leader of the counter's shard fails. */
@Tag("simulation")
class LastSeatsTest {
  private static final String NAME = "concert";
  private static final Bytes SEATS = utf8("seats");
  private static final int THREADS = 20;
  private static final int BUYERS = 1_000;

  private final ClusterDriver cluster = ClusterOperations.start(3, 3);
  private int attempts;
  private int sold;

  @AfterEach
  void close() {
    cluster.close();
  }

  private boolean buy(Kv kv, String buyer) {
    return kv.transact(tx -> {
      attempts++;
      boolean isFree = tx.tryDecrement(NAME, SEATS, 1);
      if (isFree) {
        tx.put(NAME, utf8("ticket/" + buyer), SEATS);
      }
      return isFree;
    });
  }

  private void sellOut(RouteRule rule) {
    cluster.createKeyspace(NAME, "", rule);
    Kv office = cluster.client();
    office.keyspace(NAME).increment(SEATS, 100);
    for (int thread = 0; thread < THREADS; thread++) {
      Kv kv = cluster.client();
      String name = "buyer" + thread;
      cluster.thread(
          name,
          () -> {
            for (int i = 0; i < BUYERS / THREADS; i++) {
              if (buy(kv, name + "-" + i)) {
                sold++;
              }
            }
          });
    }
    cluster.until("the first sales", () -> sold >= 30);
    assertThat(sold).isLessThan(100);
    ShardMap map = cluster.shardMap();
    cluster.kill(map.shard(map.keyspace(NAME), SEATS).leader());
    cluster.join();

    assertThat(sold).isEqualTo(100);
    assertThat(office.keyspace(NAME).count(KeyRange.prefix(utf8("ticket/")))).isEqualTo(100);
    assertThat(office.keyspace(NAME).increment(SEATS, 0)).isZero();
  }

  @Test
  void oneShardSellsEachSeatOnceWithFewConflicts() {
    sellOut(RouteRule.single());
    assertThat(attempts).isLessThan(BUYERS * 11 / 10);
  }

  @Test
  void severalShardsSellEachSeatOnce() {
    sellOut(RouteRule.whole());
  }

  @Test
  void buyersWhoFindTheSeatsGoneDoNotTakeTurns() {
    cluster.createKeyspace(NAME, "", RouteRule.single());
    Kv kv = cluster.client();
    kv.keyspace(NAME).increment(SEATS, 2);
    assertThat(buy(kv, "first")).isTrue();
    long began = cluster.world().time().nanos();

    for (int thread = 0; thread < THREADS; thread++) {
      cluster.thread(
          "buyer" + thread,
          () ->
              kv.inTransaction(tx -> {
                attempts++;
                var _ = tx.tryDecrement(NAME, SEATS, 1);
                cluster.run(Duration.ofMillis(100));
              }));
    }
    cluster.join();

    assertThat(attempts).isEqualTo(2 * THREADS);
    assertThat(Duration.ofNanos(cluster.world().time().nanos() - began))
        .isLessThan(Duration.ofMillis(400));
  }

  @Test
  void buyersTakeTurnsAtACounterThatHoversNearZero() {
    cluster.createKeyspace(NAME, "", RouteRule.single());
    Kv kv = cluster.client();
    kv.keyspace(NAME).increment(SEATS, 1);
    int[] calls = new int[1];

    for (int thread = 0; thread < THREADS; thread++) {
      Bytes log = utf8("log" + thread);
      cluster.thread(
          "borrower",
          () -> {
            for (; calls[0] < 300; calls[0]++) {
              boolean hasSeat =
                  kv.transact(tx -> {
                    attempts++;
                    tx.put(NAME, log, SEATS);
                    return tx.tryDecrement(NAME, SEATS, 1);
                  });
              if (hasSeat) {
                kv.keyspace(NAME).increment(SEATS, 1);
              }
            }
          });
    }
    cluster.join();

    assertThat(attempts).isLessThan(3 * calls[0]);
  }
}
