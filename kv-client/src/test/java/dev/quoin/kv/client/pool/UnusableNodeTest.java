package dev.quoin.kv.client.pool;

import static dev.quoin.kv.client.ClientFixture.assertAnswered;
import static dev.quoin.kv.client.ClientFixture.assertFailed;
import static dev.quoin.kv.client.ClientFixture.failure;
import static dev.quoin.kv.client.ClusterFixture.VALUE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.ClusterFixture;
import dev.quoin.kv.client.PoolOptions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes with which the handshake fails permanently, as it does with an untrusted certificate. */
class UnusableNodeTest {
  private final ClusterFixture cluster = new ClusterFixture();

  @BeforeEach
  void threeEndpoints() {
    cluster.builder.endpoints("n2:7400", "n3:7400");
  }

  private void rejects(String node, ErrorCode code) {
    cluster.node(node).connectFailure = KvException.notApplied(code, "bad handshake with " + node);
  }

  private CompletableFuture<?> call(boolean isWrite) {
    return isWrite
        ? cluster.keyspace().put(cluster.key(1), VALUE)
        : cluster.keyspace().get(cluster.key(1));
  }

  @ParameterizedTest
  @CsvSource({
    "n1, UNSUPPORTED, false",
    "n1, UNSUPPORTED, true",
    "n2, UNSUPPORTED, false",
    "n2, UNSUPPORTED, true",
    "n1, UNAUTHENTICATED, false",
    "n1, UNAUTHENTICATED, true",
    "n1, INVALID_ARGUMENT, false"
  })
  void firstCallSucceedsWhenOneNodeIsUnusable(String node, ErrorCode code, boolean isWrite) {
    rejects(node, code);
    CompletableFuture<?> call = call(isWrite);
    cluster.advanceMillis(1_000);
    assertAnswered(call);
  }

  @Test
  void clientRoutesByShardWhenItsFirstEndpointIsUnusable() {
    rejects("n1", ErrorCode.UNSUPPORTED);
    CompletableFuture<?> write = cluster.keyspace().put(cluster.key(3), VALUE);
    cluster.advanceMillis(50);
    assertAnswered(write);
    assertThat(cluster.onlyCallTo("n3").context.mapEpoch()).isEqualTo(cluster.epoch);
  }

  @Test
  void eventualWriteSucceedsWhenItsFirstReplicaIsUnusable() {
    cluster.poolTime = 1L << 40;
    cluster.publish();
    cluster.started();
    rejects("n3", ErrorCode.UNSUPPORTED);
    CompletableFuture<?> write = cluster.keyspace().put(cluster.key(3), VALUE);
    cluster.advanceMillis(50);
    assertAnswered(write);
    assertThat(cluster.node("n3").connects).isPositive();
  }

  @ParameterizedTest
  @CsvSource({"false, 1", "true, 1", "false, 0", "true, 0"})
  void callFailsPromptlyWithTheCauseWhenAllNodesAreUnusable(boolean isWrite, int minConnections) {
    cluster.builder.pool(PoolOptions.defaults().connections(minConnections, 4));
    cluster.members.forEach(node -> rejects(node, ErrorCode.UNSUPPORTED));
    CompletableFuture<?> call = call(isWrite);
    cluster.advanceMillis(200);
    assertFailed(call, ErrorCode.UNSUPPORTED, Outcome.NOT_APPLIED);
    assertThat(failure(call)).hasMessageContaining("bad handshake");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void wrongPasswordIsReportedPromptlyWhileOneNodeIsDown(boolean isWrite) {
    rejects("n1", ErrorCode.UNAUTHENTICATED);
    rejects("n2", ErrorCode.UNAUTHENTICATED);
    cluster.node("n3").die();
    CompletableFuture<?> call = call(isWrite);
    cluster.advanceMillis(1_000);
    assertFailed(call, ErrorCode.UNAUTHENTICATED, Outcome.NOT_APPLIED);
  }

  @ParameterizedTest
  @EnumSource(names = {"UNSUPPORTED", "UNAUTHENTICATED"})
  void rejectedHandshakesKeepTheirCodeHoweverOftenTheyRecur(ErrorCode code) {
    cluster.members.forEach(node -> rejects(node, code));
    for (int i = 0; i < 30; i++) {
      CompletableFuture<?> call = call(false);
      cluster.advanceMillis(1_000);
      assertFailed(call, code, Outcome.NOT_APPLIED);
    }
  }

  @Test
  void causeIsLoggedOnceWhileOtherNodesServeTheCalls() {
    String cause = "the certificate has expired";
    List<String> messages = new CopyOnWriteArrayList<>();
    Logger logger = Logger.getLogger(Pool.class.getName());
    logger.setFilter(record -> messages.add(new SimpleFormatter().formatMessage(record)));
    try {
      cluster.node("n1").connectFailure = KvException.notApplied(ErrorCode.UNSUPPORTED, cause);
      CompletableFuture<?> read = call(false);
      cluster.advanceMillis(10_000);
      assertAnswered(read);
    } finally {
      logger.setFilter(null);
    }
    assertThat(cluster.node("n1").connects).isGreaterThan(5);
    assertThat(messages)
        .filteredOn(message -> message.contains(cause))
        .containsExactly("cannot use n1:7400, trying other nodes: " + cause);
  }
}
