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

/** How a client is made and closed, and what is said to those who do it wrong. */
class LifecycleTest {
  private final ClientFixture world = new ClientFixture();

  private static KvException refusal(ThrowingCallable call) {
    KvException refusal = catchThrowableOfType(KvException.class, call);
    assertThat(refusal).isNotNull();
    assertThat(refusal.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(refusal.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    return refusal;
  }

  @Test
  void saysWhatIsMissing() {
    assertThat(refusal(() -> KvClient.builder().endpoints("a:1").build()))
        .hasMessageStartingWith("no transport is set; ");
    assertThat(refusal(() -> KvClient.builder().transport(world.transport).build()))
        .hasMessage("no endpoints are set; add at least one host:port, such as localhost:7400");
    assertThat(world.transport.closed).isFalse();
  }

  @Test
  void saysWhatIsWrong() {
    assertThat(refusal(() -> KvClient.builder().endpoints("localhost")))
        .hasMessage("endpoint: localhost (expected: host:port, such as localhost:7400)");
    assertThat(refusal(() -> KvClient.builder().endpoints("localhost:0")))
        .hasMessage("endpoint: localhost:0 (expected: a port from 1 to 65535)");
    assertThat(refusal(() -> KvClient.builder().endpoints("localhost:74000")))
        .hasMessageContaining("localhost:74000");
    assertThat(refusal(() -> KvClient.builder().timeout(Duration.ZERO)))
        .hasMessage("timeout: PT0S (expected: > 0)");
    assertThat(refusal(() -> PoolOptions.defaults().connections(3, 2)))
        .hasMessage("maxConnections: 2 (expected: >= 3)");
    assertThat(refusal(() -> PoolOptions.defaults().callsPerConnection(0)))
        .hasMessage("callsPerConnection: 0 (expected: >= 1)");
    assertThat(refusal(() -> PoolOptions.defaults().connectTimeout(Duration.ofSeconds(-1))))
        .hasMessage("connectTimeout: PT-1S (expected: > 0)");
    assertThat(
            refusal(
                () -> PoolOptions.defaults().pauses(Duration.ofSeconds(2), Duration.ofSeconds(1))))
        .hasMessage("firstPause: PT2S (expected: <= longestPause PT1S)");
    assertThat(refusal(() -> BreakerOptions.defaults().failurePercent(101)))
        .hasMessage("failurePercent: 101 (expected: <= 100)");
    assertThat(refusal(() -> BreakerOptions.defaults().calls(5, 10)))
        .hasMessage("window: 5 (expected: >= 10)");
    assertThat(refusal(() -> RetryOptions.defaults().attempts(0)))
        .hasMessage("attempts: 0 (expected: >= 1)");
    assertThat(refusal(() -> new BulkheadOptions(0, 0))).hasMessage("maxCalls: 0 (expected: >= 1)");
    assertThat(refusal(() -> BatcherOptions.defaults().sends(0)))
        .hasMessage("sends: 0 (expected: >= 1)");
    assertThat(refusal(() -> KvClient.builder().hedgeReadsAfter(Duration.ZERO)))
        .hasMessage("hedgeReadsAfter: PT0S (expected: > 0)");
  }

  @Test
  void aClosedClientSaysSo() {
    AsyncKeyspace keyspace = world.keyspace();
    world.client().close();
    world.client().close();
    CompletableFuture<?> read = keyspace.get(KEY);
    assertFailed(read, ErrorCode.CLOSED, Outcome.NOT_APPLIED);
    assertThat(ClientFixture.failure(read)).hasMessage("the client is closed");
    assertThat(world.transport.closed).isTrue();
    assertThat(world.client().status().callsUnderWay()).isZero();
  }

  @Test
  void aTransportThatIsToStayOpenStaysOpen() {
    world.builder.keepTransport();
    world.nodeAnswers();
    CompletableFuture<?> read = world.keyspace().get(KEY);
    world.pass(10);
    assertAnswered(read);
    world.client().close();
    assertThat(world.transport.closed).isFalse();
    assertThat(world.node.connections).allMatch(connection -> connection.closedByClient);
  }

  @Test
  void closingWaitsForCallsUnderWay() throws Exception {
    CompletableFuture<?> read = world.keyspace().get(KEY);
    world.pass(10);
    Thread closer = closing();
    CompletableFuture<?> late = world.keyspace().get(KEY);
    assertFailed(late, ErrorCode.CLOSED, Outcome.NOT_APPLIED);
    assertThat(world.transport.closed).isFalse();
    world.node.take().answer(Response.Found.NOTHING);
    closer.join(10_000);
    assertThat(closer.isAlive()).isFalse();
    assertAnswered(read);
    assertThat(world.transport.closed).isTrue();
  }

  @Test
  void afterItsPatienceWhatIsUnderWayEndsWithClosed() throws Exception {
    world.builder.closePatience(Duration.ofSeconds(3));
    CompletableFuture<?> read = world.keyspace().get(KEY);
    CompletableFuture<?> write = world.keyspace().put(KEY, VALUE);
    world.pass(10);
    CompletableFuture<?> paused = world.keyspace().get(KEY);
    world.pass(10);
    world.node.calls.get(2).fail(ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
    world.node.behaviour = call -> {};
    Thread closer = closing();
    world.pass(2_900);
    assertThat(closer.isAlive()).isTrue();
    world.pass(200);
    closer.join(10_000);
    assertThat(closer.isAlive()).isFalse();
    assertFailed(read, ErrorCode.CLOSED, Outcome.NOT_APPLIED);
    assertFailed(write, ErrorCode.CLOSED, Outcome.IN_DOUBT);
    assertFailed(paused, ErrorCode.CLOSED, Outcome.NOT_APPLIED);
    assertThat(world.transport.closed).isTrue();
  }

  /** Closes on another thread, and returns when no more calls are let in. */
  private Thread closing() {
    KvClient client = world.client();
    int tasks = world.time.waiting();
    Thread closer = new Thread(client::close, "closer");
    closer.start();
    while (world.time.waiting() == tasks) {
      Thread.onSpinWait();
    }
    return closer;
  }
}
