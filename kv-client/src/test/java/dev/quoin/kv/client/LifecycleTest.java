package dev.quoin.kv.client;

import static dev.quoin.kv.client.ClientFixture.KEY;
import static dev.quoin.kv.client.ClientFixture.VALUE;
import static dev.quoin.kv.client.ClientFixture.assertAnswered;
import static dev.quoin.kv.client.ClientFixture.assertFailed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Building and closing a client, and the messages for invalid options. */
class LifecycleTest {
  private final ClientFixture fixture = new ClientFixture();

  private static KvException rejection(ThrowingCallable call) {
    KvException rejection = catchThrowableOfType(KvException.class, call);
    assertThat(rejection).isNotNull();
    assertThat(rejection.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(rejection.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    return rejection;
  }

  @Test
  void clientBuilderFailsWithoutATransportOrEndpoints() {
    assertThat(rejection(() -> KvClient.builder().endpoints("a:1").build()))
        .hasMessageStartingWith("no transport is set; ");
    assertThat(rejection(() -> KvClient.builder().transport(fixture.transport).build()))
        .hasMessage("no endpoints are set; add at least one host:port, such as localhost:7400");
    assertThat(fixture.transport.closed).isFalse();
  }

  @Test
  void clientRejectsInvalidOptionsWithAMessageStatingWhatIsAllowed() {
    assertThat(rejection(() -> KvClient.builder().endpoints("localhost")))
        .hasMessage("endpoint: localhost (expected: host:port, such as localhost:7400)");
    assertThat(rejection(() -> KvClient.builder().endpoints("localhost:0")))
        .hasMessage("endpoint: localhost:0 (expected: a port from 1 to 65535)");
    assertThat(rejection(() -> KvClient.builder().endpoints("localhost:74000")))
        .hasMessageContaining("localhost:74000");
    assertThat(rejection(() -> KvClient.builder().timeout(Duration.ZERO)))
        .hasMessage("timeout: PT0S (expected: > 0)");
    assertThat(rejection(() -> PoolOptions.defaults().connections(3, 2)))
        .hasMessage("maxConnections: 2 (expected: >= 3)");
    assertThat(rejection(() -> PoolOptions.defaults().callsPerConnection(0)))
        .hasMessage("callsPerConnection: 0 (expected: >= 1)");
    assertThat(rejection(() -> PoolOptions.defaults().connectTimeout(Duration.ofSeconds(-1))))
        .hasMessage("connectTimeout: PT-1S (expected: > 0)");
    assertThat(
            rejection(
                () -> PoolOptions.defaults().pauses(Duration.ofSeconds(2), Duration.ofSeconds(1))))
        .hasMessage("firstPause: PT2S (expected: <= longestPause PT1S)");
    assertThat(rejection(() -> BreakerOptions.defaults().failurePercent(101)))
        .hasMessage("failurePercent: 101 (expected: <= 100)");
    assertThat(rejection(() -> BreakerOptions.defaults().calls(5, 10)))
        .hasMessage("window: 5 (expected: >= 10)");
    assertThat(rejection(() -> RetryOptions.defaults().attempts(0)))
        .hasMessage("attempts: 0 (expected: >= 1)");
    assertThat(rejection(() -> new BulkheadOptions(0, 0)))
        .hasMessage("maxCalls: 0 (expected: >= 1)");
    assertThat(rejection(() -> BatcherOptions.defaults().sends(0)))
        .hasMessage("sends: 0 (expected: >= 1)");
    assertThat(rejection(() -> KvClient.builder().hedgeReadsAfter(Duration.ZERO)))
        .hasMessage("hedgeReadsAfter: PT0S (expected: > 0)");
  }

  @Test
  void callsOnAClosedClientFailWithAClientClosedError() {
    AsyncKeyspace keyspace = fixture.keyspace();
    fixture.client().close();
    fixture.client().close();
    CompletableFuture<?> read = keyspace.get(KEY);
    assertFailed(read, ErrorCode.CLOSED, Outcome.NOT_APPLIED);
    assertThat(ClientFixture.failure(read)).hasMessage("the client is closed");
    assertThat(fixture.transport.closed).isTrue();
    assertThat(fixture.client().status().callsInFlight()).isZero();
  }

  @Test
  void closingAClientLeavesASharedTransportOpen() {
    fixture.builder.keepTransport();
    fixture.answerAllCalls();
    CompletableFuture<?> read = fixture.keyspace().get(KEY);
    fixture.advanceMillis(10);
    assertAnswered(read);
    fixture.client().close();
    assertThat(fixture.transport.closed).isFalse();
    assertThat(fixture.node.connections).allMatch(connection -> connection.closedByClient);
  }

  @Test
  void closeWaitsForInFlightCallsAndRejectsNewOnes() throws Exception {
    CompletableFuture<?> read = fixture.keyspace().get(KEY);
    fixture.advanceMillis(10);
    Thread closer = startClosing();
    CompletableFuture<?> late = fixture.keyspace().get(KEY);
    assertFailed(late, ErrorCode.CLOSED, Outcome.NOT_APPLIED);
    assertThat(fixture.transport.closed).isFalse();
    fixture.node.take().answer(Response.Found.NOTHING);
    fixture.advanceMillis(1);
    closer.join(10_000);
    assertThat(closer.isAlive()).isFalse();
    assertAnswered(read);
    assertThat(fixture.transport.closed).isTrue();
  }

  @Test
  void closingTheClientFailsCallsStillInFlightAfterTheGracePeriod() throws Exception {
    fixture.builder.closeTimeout(Duration.ofSeconds(3));
    CompletableFuture<?> read = fixture.keyspace().get(KEY);
    CompletableFuture<?> write = fixture.keyspace().put(KEY, VALUE);
    fixture.advanceMillis(10);
    CompletableFuture<?> paused = fixture.keyspace().get(KEY);
    fixture.advanceMillis(10);
    fixture.node.calls.get(2).fail(ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
    fixture.node.behaviour = call -> {};
    Thread closer = startClosing();
    fixture.advanceMillis(2_900);
    assertThat(closer.isAlive()).isTrue();
    fixture.advanceMillis(200);
    closer.join(10_000);
    assertThat(closer.isAlive()).isFalse();
    assertFailed(read, ErrorCode.CLOSED, Outcome.NOT_APPLIED);
    assertFailed(write, ErrorCode.CLOSED, Outcome.IN_DOUBT);
    assertFailed(paused, ErrorCode.CLOSED, Outcome.NOT_APPLIED);
    assertThat(fixture.transport.closed).isTrue();
  }

  /** Closes the client on another thread, and returns once it rejects new calls. */
  private Thread startClosing() {
    KvClient client = fixture.client();
    int tasks = fixture.time.waiting();
    Thread closer = new Thread(client::close, "closer");
    closer.start();
    while (fixture.time.waiting() == tasks) {
      Thread.onSpinWait();
    }
    return closer;
  }
}
