package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Watch;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.internal.watch.WatchStream;
import dev.quoin.kv.internal.watch.WatchToken;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.FutureResponder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The streams that a node pushes to its clients, as for gRPC and RESP, during outages. */
@Tag("simulation")
class WatchStreamTest {
  private static final String KEYSPACE = Kv.DEFAULT_KEYSPACE;

  private static final class Stream {
    final CompletableFuture<Response> end = new CompletableFuture<>();
    final List<Bytes> keys = new ArrayList<>();
    String token = "";

    Stream(ClusterDriver cluster, String node, Bytes from) {
      var time = cluster.world().time();
      RequestHandler handler =
          (context, request, responder) -> {
            Duration timeout = Duration.ofNanos(context.deadlineNanos() - time.nanos());
            var _ =
                cluster
                    .node(node)
                    .call(request, timeout, UnaryOperator.identity())
                    .whenComplete((response, failure) -> {
                      if (failure == null) {
                        responder.answer(response, true);
                      } else {
                        responder.fail((KvException) Futures.unwrap(failure));
                      }
                    });
          };
      WatchStream.start(
          handler,
          new FutureResponder(end),
          new Request.Watch(KEYSPACE, KeyRange.all(), from, false, 0),
          new Platform(
              time, time, cluster.world().random().split()::nextLong, Platform.system().files()),
          (changes, reached) -> {
            changes.forEach(change -> keys.add(change.key()));
            token = reached;
          });
      cluster.until("the stream to begin", () -> !token.isEmpty());
    }
  }

  private static ClusterDriver start(int nodes) {
    return ClusterDriver.start(
        SimulationOptions.defaults().nodes(nodes).shards(4), Seeds.next("a simulated cluster"));
  }

  /** Two nodes of five keep a majority of some shards, and answer each other's polls for others. */
  @ParameterizedTest
  @CsvSource({"3, 1", "5, 2"})
  void streamOfANodeInAMinorityEndsAndResumesOnAnotherNode(int nodes, int minority) {
    try (ClusterDriver cluster = start(nodes)) {
      List<String> names = cluster.nodes();
      Stream stream = new Stream(cluster, names.get(0), Bytes.EMPTY);

      cluster.split(Set.copyOf(names.subList(0, minority)));
      cluster.run(Duration.ofSeconds(35));

      assertThat(stream.end.handle((none, failure) -> ((KvException) failure).code()))
          .isCompletedWithValue(ErrorCode.UNAVAILABLE);
      cluster.heal();
      cluster.client().keyspace(KEYSPACE).put(utf8("missed"), utf8("v"));
      Stream resumed =
          new Stream(cluster, names.get(nodes - 1), WatchToken.parse(stream.token).encode());
      cluster.until("the missed change", () -> resumed.keys.contains(utf8("missed")));
    }
  }

  @Test
  void streamOutlastsShortOutages() {
    try (ClusterDriver cluster = start(3)) {
      Keyspace keyspace = cluster.client().keyspace(KEYSPACE);
      Stream stream = new Stream(cluster, cluster.nodes().get(0), Bytes.EMPTY);
      List<Bytes> written = new ArrayList<>();

      for (int i = 0; i < 6; i++) {
        cluster.cut(cluster.nodes().get(i % 3));
        cluster.run(Duration.ofSeconds(4));
        cluster.heal();
        written.add(utf8("key" + i));
        keyspace.put(written.get(i), utf8("v"));
        cluster.run(Duration.ofSeconds(7));
      }

      assertThat(stream.end).isNotDone();
      assertThat(stream.keys).isEqualTo(written);
    }
  }

  @ParameterizedTest
  @CsvSource({"3, 1", "5, 2"})
  void watchOfAClientLeavesANodeInAMinority(int nodes, int minority) {
    try (ClusterDriver cluster = start(nodes)) {
      Keyspace keyspace = cluster.client().keyspace(KEYSPACE);
      try (Watch watch = keyspace.watch(KeyRange.all())) {
        cluster.split(Set.copyOf(cluster.nodes().subList(nodes - minority, nodes)));
        cluster.run(Duration.ofSeconds(5));

        for (int i = 0; i < 8; i++) {
          keyspace.put(utf8("key" + i), utf8("v"));
          assertThat(watch.next(Duration.ofSeconds(5)).map(Change::key)).contains(utf8("key" + i));
        }
      }
    }
  }
}
