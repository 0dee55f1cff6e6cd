package dev.quoin.kv.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.internal.store.Decoders;
import dev.quoin.kv.internal.wire.SnapshotToken;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.tck.internal.ForwardingStore;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("simulation")
class SnapshotRenewalTest {
  private static final int SHARDS = 3;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final ClusterDriver cluster =
      ClusterDriver.start(SimulationOptions.defaults().shards(SHARDS), 1);
  private final KvClient client = cluster.connect();

  @AfterEach
  void close() {
    cluster.close();
  }

  private Response send(Request request) {
    return cluster.await(
        ForwardingStore.behind(client).submit(request, TIMEOUT.toNanos(), Decoders.RESPONSE));
  }

  private Bytes open() {
    var parts = List.of(new Request.OpenSnapshot.Part(Kv.DEFAULT_KEYSPACE, KeyRange.all()));
    return ((Response.SnapshotOpened) send(new Request.OpenSnapshot(parts, 3_600_000))).snapshot();
  }

  private int heldParts() {
    return cluster.nodes().stream()
        .mapToInt(node -> Objects.requireNonNull(cluster.node(node).cluster()).snapshots())
        .sum();
  }

  @Test
  void everyShardEndsItsPartSoonAfterTheLastRenewal() {
    Bytes snapshot = open();
    for (int i = 0; i < 4; i++) {
      send(SnapshotToken.renewal(snapshot));
      cluster.run(Duration.ofSeconds(10));
    }
    assertThat(heldParts()).isEqualTo(SHARDS);

    cluster.run(Duration.ofSeconds(7));

    assertThat(heldParts()).isZero();
  }

  @Test
  void snapshotThatIsNeverRenewedLastsForItsLifetime() {
    Bytes snapshot = open();

    cluster.run(Duration.ofSeconds(40));

    Request count = new Request.Count(Kv.DEFAULT_KEYSPACE, KeyRange.all());
    assertThat(send(new Request.ReadSnapshot(snapshot, count))).isEqualTo(new Response.Counted(0));
  }

  @Test
  void readThatIsTooLargeSaysSoAndLeavesTheSnapshotOpen() {
    Keyspace keyspace = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
    List<Bytes> keys = IntStream.range(0, 17).mapToObj(i -> Bytes.utf8("{one}" + i)).toList();
    keys.forEach(key -> keyspace.put(key, Bytes.copyOf(new byte[1 << 20])));
    Bytes snapshot = open();
    Request all = new Request.GetAll(Kv.DEFAULT_KEYSPACE, keys, ReadOptions.DEFAULT);

    assertThatThrownBy(() -> send(new Request.ReadSnapshot(snapshot, all)))
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.TOO_LARGE));

    assertThat(heldParts()).isEqualTo(SHARDS);
  }

  @Test
  void pauseOfTheNodesDoesNotCountAsSilence() {
    send(SnapshotToken.renewal(open()));
    cluster.run(Duration.ofSeconds(1));

    cluster.nodes().forEach(cluster::pause);
    cluster.run(Duration.ofSeconds(30));
    cluster.nodes().forEach(cluster::resume);
    cluster.run(Duration.ofSeconds(2));

    assertThat(heldParts()).isEqualTo(SHARDS);
  }
}
