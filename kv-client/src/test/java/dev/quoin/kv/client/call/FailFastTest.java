package dev.quoin.kv.client.call;

import static dev.quoin.kv.client.ClientFixture.KEY;
import static dev.quoin.kv.client.ClientFixture.VALUE;
import static dev.quoin.kv.client.ClientFixture.assertAnswered;
import static dev.quoin.kv.client.ClientFixture.assertFailed;
import static dev.quoin.kv.client.ClientFixture.ignore;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.BreakerOptions;
import dev.quoin.kv.client.ClientFixture;
import dev.quoin.kv.client.ClusterFixture;
import dev.quoin.kv.client.PoolOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FailFastTest {
  private final ClientFixture fixture = new ClientFixture();

  private void assertServed() {
    fixture.answerAllCalls();
    CompletableFuture<?> write = fixture.keyspace().put(KEY, VALUE);
    fixture.advanceMillis(50);
    assertAnswered(write);
  }

  private void timeOut(long millis) {
    CompletableFuture<?> read = fixture.withTimeout(Duration.ofMillis(millis)).get(KEY);
    fixture.advanceMillis(millis - 501);
    assertThat(read).isNotDone();
    while (!read.isDone()) {
      fixture.advanceMillis(1);
    }
    assertThat(read).isCompletedExceptionally();
  }

  private void assertFailsAtOnce() {
    assertFailed(fixture.keyspace().put(KEY, VALUE), ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void afterTheFirstTimeoutCallsFailAtOnceUntilAProbeFindsTheNode(int minConnections) {
    fixture.builder.pool(PoolOptions.defaults().connections(minConnections, 4));
    assertServed();
    fixture.node.die();
    timeOut(10_000);
    assertFailsAtOnce();
    fixture.advanceMillis(3_600_000);
    assertFailsAtOnce();

    fixture.node.restart();
    fixture.advanceMillis(1_500);
    assertServed();

    fixture.node.die();
    timeOut(10_000);
  }

  @Test
  void clientThatDoesNotFailFastIsServedAsSoonAsTheNodeIsBack() {
    fixture.builder.failFast(false);
    assertServed();
    fixture.node.die();
    timeOut(10_000);
    timeOut(10_000);

    fixture.node.restart();
    CompletableFuture<?> write = fixture.keyspace().put(KEY, VALUE);
    fixture.advanceMillis(3_000);
    assertAnswered(write);
  }

  private void retryUntilServed(CompletableFuture<Boolean> served) {
    ignore(
        fixture
            .client()
            .keyspace("users")
            .async()
            .get(KEY)
            .whenComplete((entry, failure) -> {
              if (failure == null) {
                served.complete(true);
              } else {
                retryUntilServed(served);
              }
            }));
  }

  @Test
  void aContinuationThatRetriesWithoutAPauseOutlastsTheOutage() {
    assertServed();
    fixture.node.die();
    CompletableFuture<Boolean> served = new CompletableFuture<>();
    retryUntilServed(served);
    fixture.advanceMillis(15_000);
    fixture.node.restart();
    fixture.advanceMillis(1_500);
    assertAnswered(served);
  }

  @Test
  void aPausedNodeIsAnOutageToo() {
    assertServed();
    fixture.node.behaviour = call -> {};
    fixture.node.answersPings = false;
    fixture.node.ignoresConnects = true;
    timeOut(10_000);
    assertFailsAtOnce();
  }

  @Test
  void aShortTimeoutKeepsNoOtherCallFromRidingOutARestart() {
    assertServed();
    fixture.node.die();
    timeOut(2_000);
    assertThat(fixture.withTimeout(Duration.ofSeconds(2)).get(KEY)).isCompletedExceptionally();
    CompletableFuture<?> patient = fixture.keyspace().put(KEY, VALUE);
    fixture.advanceMillis(5_000);
    fixture.node.restart();
    fixture.advanceMillis(2_500);
    assertAnswered(patient);
  }

  @Test
  void aCallThatBeganBeforeTheOutageDoesNotMakeItSeemLonger() {
    CompletableFuture<?> early = fixture.keyspace().get(KEY);
    fixture.advanceMillis(4_000);
    fixture.node.die();
    fixture.advanceMillis(6_000);
    assertThat(early).isCompletedExceptionally();
    assertThat(fixture.keyspace().get(KEY)).isNotDone();
  }

  @Test
  void aSlowCallOnAHealthyNodeIsNoOutage() {
    timeOut(10_000);
    assertServed();
  }

  @Test
  void aNodeThatReturnsAndRejectsTheLoginIsNoOutage() {
    fixture.node.die();
    timeOut(10_000);
    fixture.node.connectFailure =
        KvException.notApplied(ErrorCode.UNAUTHENTICATED, "wrong password");
    fixture.advanceMillis(2_000);
    CompletableFuture<?> read = fixture.keyspace().get(KEY);
    fixture.advanceMillis(50);
    assertFailed(read, ErrorCode.UNAUTHENTICATED, Outcome.NOT_APPLIED);
  }

  @Test
  void aCallFailsAtOnceIfEveryBreakerStaysOpenBeyondItsDeadline() {
    fixture.builder.breaker(BreakerOptions.defaults().recovery(Duration.ofMinutes(2), 2));
    fixture.node.die();
    timeOut(600);
    fixture.advanceMillis(15_000);
    assertFailsAtOnce();
    assertThat(fixture.withTimeout(Duration.ofMinutes(3)).get(KEY)).isNotDone();
  }

  @Test
  void anyNodeEndsTheOutageOfACluster() {
    ClusterFixture cluster = new ClusterFixture().started();
    cluster.members.forEach(name -> cluster.node(name).die());
    ignore(cluster.keyspace().get(KEY));
    cluster.advanceMillis(10_000);
    CompletableFuture<?> refused = cluster.keyspace().get(KEY);
    cluster.advanceMillis(1);
    assertFailed(refused, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);

    cluster.node("n3").restart();
    cluster.advanceMillis(1_500);
    CompletableFuture<?> read = cluster.keyspace().get(cluster.key(3));
    cluster.advanceMillis(200);
    assertAnswered(read);
  }

  @Test
  void theLogHasOneLineWhenANodeIsLostAndOneWhenItReturns() {
    Logger log = Logger.getLogger("dev.quoin.kv.client.pool.Reachability");
    List<String> lines = new CopyOnWriteArrayList<>();
    log.setFilter(record -> lines.add(record.getLevel() + " " + record.getMessage()));
    try {
      fixture.builder.name("logged");
      assertServed();
      fixture.node.calls.clear();
      fixture.node.behaviour = call -> {};
      ignore(fixture.keyspace().get(KEY));
      fixture.advanceMillis(5);
      fixture.node.drain();
      fixture.node.die();
      fixture.advanceMillis(100);
      ClientFixture.answer(fixture.node.take());
      fixture.advanceMillis(60_000);
      fixture.node.restart();
      fixture.advanceMillis(60_000);
      fixture.client().close();
      fixture.advanceMillis(60_000);
    } finally {
      log.setFilter(null);
    }
    assertThat(lines)
        .filteredOn(line -> line.contains("logged"))
        .containsExactly(
            "WARNING client logged cannot reach node one:7400, and keeps trying: one:7400: connection refused",
            "INFO client logged reaches node one:7400 again");
  }
}
