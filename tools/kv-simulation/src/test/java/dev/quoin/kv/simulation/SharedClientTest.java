package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.client.BatcherOptions;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.server.access.ForwardingResponder;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Threads that share a client with default settings, and a shard, do not pay for each other. */
@Tag("simulation")
class SharedClientTest {
  private static final int ROUND_TRIPS = 40;

  /** What reaches the nodes during a run. */
  private static final class Load {
    final Duration roundTrip;
    ClusterDriver cluster;
    boolean isRunning;
    int calls;
    int requests;
    long bytes;

    Load(int roundTripMillis) {
      this.roundTrip = Duration.ofMillis(roundTripMillis);
    }

    RequestHandler distant(RequestHandler node) {
      return (context, request, responder) -> {
        if (!isRunning) {
          node.handle(context, request, responder);
          return;
        }
        requests++;
        bytes += request.bytes();
        node.handle(
            context,
            request,
            new ForwardingResponder(responder) {
              @Override
              public void answer(Response response, boolean last) {
                cluster.after(roundTrip.toMillis(), () -> super.answer(response, last));
              }
            });
      };
    }

    Load run(UnaryOperator<KvClientBuilder> options, int threads, boolean writes) {
      try (ClusterDriver started =
          ClusterDriver.start(SimulationOptions.defaults().shards(1).door(this::distant), 1)) {
        cluster = started;
        KvClientBuilder builder =
            options.apply(cluster.builder(cluster.world().network().client()));
        Keyspace keyspace = builder.build().keyspace(Kv.DEFAULT_KEYSPACE);
        keyspace.put(utf8("first"), utf8("opens the session"));
        cluster.run(Duration.ofSeconds(1));
        isRunning = true;
        for (int i = 0; i < threads; i++) {
          Bytes key = utf8(String.format(Locale.ROOT, "key-%03d", i));
          SplittableRandom random = new SplittableRandom(i);
          cluster.thread("caller " + i, () -> call(keyspace, key, writes, random));
        }
        cluster.run(roundTrip.plusMillis(2).multipliedBy(ROUND_TRIPS));
        isRunning = false;
        cluster.join();
        return this;
      }
    }

    private void call(Keyspace keyspace, Bytes key, boolean writes, SplittableRandom random) {
      while (isRunning) {
        calls++;
        if (writes) {
          keyspace.put(key, key);
        } else {
          var _ = keyspace.get(key);
        }
        cluster.run(Duration.ofNanos(random.nextInt(400_000)));
      }
    }
  }

  private static Load unbatched(int roundTripMillis, int threads, boolean writes) {
    return new Load(roundTripMillis)
        .run(client -> client.batching(BatcherOptions.never()), threads, writes);
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "1, 8", "1, 32", "20, 1", "20, 8", "20, 32", "20, 50"})
  void dozensOfThreadsAreAsFastAsWithoutBatchingAndSendNoMore(int roundTripMillis, int threads) {
    for (boolean writes : new boolean[] {false, true}) {
      Load single = unbatched(roundTripMillis, threads, writes);
      Load usual = new Load(roundTripMillis).run(client -> client, threads, writes);

      assertThat(single.calls).isGreaterThan(threads * ROUND_TRIPS / 2);
      assertThat(usual.calls).isGreaterThanOrEqualTo(single.calls * 95 / 100);
      assertThat(usual.bytes * single.calls)
          .as("bytes for each call")
          .isLessThanOrEqualTo(single.bytes * usual.calls);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void hundredsOfThreadsFillBatches(boolean writes) {
    Load crowd = new Load(1).run(client -> client, 200, writes);

    assertThat(crowd.calls / crowd.requests).as("calls in a request").isGreaterThan(20);
  }

  @Test
  void clientRoutesAgainAfterARestartOfTheWholeCluster() {
    List<Long> epochs = new ArrayList<>();
    SimulationOptions recording =
        SimulationOptions.defaults()
            .door(node ->
                (context, request, responder) -> {
                  if (request instanceof Request.Put) {
                    epochs.add(context.mapEpoch());
                  }
                  node.handle(context, request, responder);
                });
    try (ClusterDriver cluster = ClusterDriver.start(recording, 1)) {
      Keyspace keyspace = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
      keyspace.put(utf8("key"), utf8("before"));
      cluster.nodes().forEach(cluster::kill);
      cluster.thread("writer", () -> keyspace.put(utf8("key"), utf8("during")));
      cluster.run(Duration.ofSeconds(3));
      cluster.nodes().forEach(cluster::restart);
      cluster.join();

      for (int i = 0; i < 3; i++) {
        cluster.run(Duration.ofSeconds(1));
        epochs.clear();
        keyspace.put(utf8("key"), utf8("after"));
      }
      assertThat(epochs)
          .as("0 marks a call that the node must forward")
          .isNotEmpty()
          .doesNotContain(0L);
    }
  }
}
