package dev.quoin.kv.simulation.workload;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.simulation.ClusterOperations;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("simulation")
class EventualDamageTest {
  private static final Bytes KEY = utf8("cart");
  private static final Bytes VALUE = utf8("precious");

  private final ClusterDriver cluster = ClusterOperations.start(3, 1);
  private final Keyspace keyspace = cluster.client().keyspace(EventualPool.FAST);

  @BeforeEach
  void damageOneReplica() {
    ClusterOperations.createEventualPool(cluster);
    cluster.run(Duration.ofSeconds(1));
    keyspace.put(KEY, VALUE);
    cluster.run(Duration.ofSeconds(1));
    assertThat(cluster.node("n1").changeStored(VALUE.toUtf8())).isPositive();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private Bytes readThroughDamagedNode() {
    Request get = new Request.Get(EventualPool.FAST, KEY, ReadOptions.DEFAULT);
    Response response =
        cluster.await(
            cluster.node("n1").call(get, Duration.ofSeconds(5), UnaryOperator.identity()));
    Entry entry = ((Response.Found) response).entry();
    return Objects.requireNonNull(entry).value();
  }

  @Test
  void readRepairsTheEntryFromTheOtherReplicas() {
    assertThat(readThroughDamagedNode()).isEqualTo(VALUE);

    cluster.node("n2").kill();
    cluster.node("n3").kill();
    assertThat(readThroughDamagedNode()).isEqualTo(VALUE);
  }

  @Test
  void scrubReportsTheDamageAndHasItRepairedWithoutARead() {
    Cluster damaged = Objects.requireNonNull(cluster.node("n1").cluster());
    cluster.until("the scrub to report", () -> !damaged.findings().isEmpty());
    cluster.until("the next scrub to find nothing", () -> damaged.findings().isEmpty());

    cluster.node("n2").kill();
    cluster.node("n3").kill();
    assertThat(readThroughDamagedNode()).isEqualTo(VALUE);
  }
}
