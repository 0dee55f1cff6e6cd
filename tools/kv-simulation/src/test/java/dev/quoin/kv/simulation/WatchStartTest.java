package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Watch;
import dev.quoin.kv.internal.watch.WatchToken;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests where a new or resumed watch of a cluster starts. */
@Tag("simulation")
class WatchStartTest {
  @Test
  void newWatchOmitsATransactionAcrossShardsThatHasReturned() {
    try (ClusterDriver cluster = ClusterOperations.start(3, 4)) {
      Kv kv = cluster.client();
      for (int round = 0; round < 10; round++) {
        kv.transact(tx -> {
          for (int i = 0; i < 16; i++) {
            tx.increment(Kv.DEFAULT_KEYSPACE, utf8("key-" + i), 1);
          }
          return null;
        });
        try (Watch watch = kv.keyspace(Kv.DEFAULT_KEYSPACE).watch(KeyRange.all())) {
          assertThat(watch.next(Duration.ofMillis(200))).isEmpty();
        }
      }
    }
  }

  @Test
  void watchResumesOnANodeThatDoesNotKnowItsKeyspaceYet() {
    try (ClusterDriver cluster = ClusterOperations.start(3, 1)) {
      cluster.cut("n3");
      Keyspace keyspace = cluster.connect(Set.of("n1", "n2")).keyspace("new");
      keyspace.put(utf8("a"), utf8("1"));
      Bytes token;
      try (Watch watch = keyspace.watch(KeyRange.all())) {
        token = WatchToken.parse(watch.token()).encode();
      }

      Request resume = new Request.Watch("new", KeyRange.all(), token, false, 0);
      CompletableFuture<Response> answer =
          cluster.node("n3").call(resume, Duration.ofSeconds(10), UnaryOperator.identity());
      cluster.heal();

      assertThat(cluster.await(answer)).isInstanceOf(Response.Changes.class);
    }
  }
}
