package dev.quoin.kv.client.pool;

import static dev.quoin.kv.client.ClientFixture.KEY;
import static dev.quoin.kv.client.ClientFixture.assertAnswered;
import static dev.quoin.kv.client.ClientFixture.assertFailed;
import static dev.quoin.kv.client.ClientFixture.failure;
import static dev.quoin.kv.client.ClientFixture.ignore;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.client.BreakerOptions;
import dev.quoin.kv.client.BreakerState;
import dev.quoin.kv.client.ClientFixture;
import dev.quoin.kv.client.PoolOptions;
import dev.quoin.kv.client.RetryOptions;
import dev.quoin.kv.client.ScriptedNode;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.tck.internal.ForwardingStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

class BreakerTest {
  private final ClientFixture fixture = new ClientFixture();

  @BeforeEach
  void oneAttemptPerCall() {
    fixture.builder.retry(RetryOptions.never());
  }

  private BreakerState state() {
    return fixture.client().status().nodes().get(0).breaker();
  }

  private CompletableFuture<?> get() {
    CompletableFuture<?> read = fixture.keyspace().get(KEY);
    fixture.advanceMillis(5);
    return read;
  }

  private void nodeFails(ErrorCode code) {
    fixture.node.behaviour = call -> call.fail(code, Outcome.NOT_APPLIED);
  }

  enum Kind {
    GET,
    PUT,
    SCAN,
    WATCH
  }

  private CompletableFuture<?> call(Kind kind, AsyncKeyspace keyspace, int number) {
    Bytes key = Bytes.utf8("k" + number);
    return switch (kind) {
      case GET -> keyspace.get(key);
      case PUT -> keyspace.put(key, key);
      case SCAN -> keyspace.scan(Scan.all());
      case WATCH ->
          ForwardingStore.behind(fixture.client())
              .newWatch(Duration.ofSeconds(10).toNanos())
              .ask(new Request.Watch("users", KeyRange.prefix(key), Bytes.EMPTY, false, 0));
    };
  }

  private List<CompletableFuture<?>> calls(Kind kind, int count, long timeoutMillis) {
    List<CompletableFuture<?>> calls = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      calls.add(call(kind, fixture.withTimeout(Duration.ofMillis(timeoutMillis)), i));
    }
    return calls;
  }

  /** Opens the connection and the session, and fills the breaker's window with successes. */
  private void warmUp() {
    fixture.answerAllCalls();
    List<CompletableFuture<?>> writes = calls(Kind.PUT, 50, 10_000);
    fixture.advanceMillis(20);
    writes.forEach(ClientFixture::assertAnswered);
    fixture.node.behaviour = call -> {};
    fixture.node.calls.clear();
  }

  private void nodeHangs() {
    fixture.node.answersPings = false;
    fixture.node.ignoresConnects = true;
  }

  private void nodeDiesUnderLoad() {
    warmUp();
    calls(Kind.GET, 50, 10_000);
    fixture.advanceMillis(5);
    fixture.node.die();
  }

  static Stream<Arguments> kindsAndCodes() {
    return Stream.of(Kind.values())
        .flatMap(kind -> Stream.of(ErrorCode.values()).map(code -> Arguments.of(kind, code)));
  }

  @ParameterizedTest
  @MethodSource("kindsAndCodes")
  void noErrorResponseCountsAgainstTheNode(Kind kind, ErrorCode code) {
    fixture.builder.breaker(BreakerOptions.defaults().calls(1, 1));
    warmUp();
    nodeFails(code);
    List<CompletableFuture<?>> calls = calls(kind, 30, 1_000);
    fixture.advanceMillis(3_000);
    assertThat(fixture.node.calls).hasSizeGreaterThanOrEqualTo(30);
    assertThat(calls).allMatch(CompletableFuture::isCompletedExceptionally);
    assertThat(fixture.listener.count("breaker OPEN")).isZero();
  }

  static Stream<Arguments> kindsAndTimeouts() {
    return Stream.of(Kind.values())
        .flatMap(kind -> Stream.of(1, 50, 400, 5_000).map(millis -> Arguments.of(kind, millis)));
  }

  @ParameterizedTest
  @MethodSource("kindsAndTimeouts")
  void noTimeoutCountsAgainstANodeThatAnswersPings(Kind kind, int timeoutMillis) {
    fixture.builder.breaker(BreakerOptions.defaults().calls(1, 1));
    warmUp();
    List<CompletableFuture<?>> slow = calls(kind, 50, timeoutMillis);
    fixture.advanceMillis(11_000);
    assertThat(slow).allMatch(call -> failure(call).code() == ErrorCode.DEADLINE_EXCEEDED);
    assertThat(fixture.listener.count("breaker OPEN")).isZero();
    assertThat(fixture.node.connects).isOne();
  }

  @ParameterizedTest
  @CsvSource({
    "GET, 50, 300",
    "PUT, 50, 300",
    "SCAN, 50, 300",
    "GET, 800, 800",
    "GET, 10000, 1500",
    "PUT, 10000, 1500",
    "WATCH, 10000, 10250"
  })
  void hungNodeOpensTheBreaker(Kind kind, int timeoutMillis, int withinMillis) {
    warmUp();
    nodeHangs();
    calls(kind, 25, timeoutMillis);
    fixture.advanceMillis(withinMillis);
    assertThat(state()).isEqualTo(BreakerState.OPEN);
  }

  @Test
  void timeoutsDoNotCountWhileOtherCallsAreAnsweredAndPingsAreStuck() {
    fixture.builder.breaker(BreakerOptions.defaults().calls(1, 1));
    warmUp();
    fixture.node.answersPings = false;
    fixture.node.behaviour =
        call -> {
          if (call.request instanceof Request.Get) {
            ClientFixture.answer(call);
          }
        };
    for (int i = 0; i < 50; i++) {
      calls(Kind.SCAN, 5, 20);
      assertAnswered(get());
      fixture.advanceMillis(100);
    }
    assertThat(fixture.node.connects).isOne();
  }

  @Test
  void refusedExtraConnectionsDoNotCountWhileAnotherConnectionWorks() {
    fixture.builder.pool(PoolOptions.defaults().connections(2, 2));
    fixture.builder.breaker(BreakerOptions.defaults().calls(1, 1));
    warmUp();
    fixture.node.connectFailure = KvException.notApplied(ErrorCode.UNAVAILABLE, "refused");
    fixture.node.connections.get(0).close();
    fixture.advanceMillis(30_000);
    assertThat(fixture.node.connects).isGreaterThan(20);
    assertThat(fixture.listener.count("breaker OPEN")).isZero();
  }

  @ParameterizedTest
  @EnumSource
  void failedConnectionAttemptsCountOnlyIfTheNodeDidNotRespond(ErrorCode code) {
    fixture.node.connectFailure = KvException.notApplied(code, "no connection");
    ignore(get());
    fixture.advanceMillis(10_000);
    boolean isSilent = code == ErrorCode.UNAVAILABLE || code == ErrorCode.DEADLINE_EXCEEDED;
    assertThat(state()).isEqualTo(isSilent ? BreakerState.OPEN : BreakerState.CLOSED);
  }

  @Test
  void responsesAfterAShortOutageDoNotOpenTheBreaker() {
    fixture.node.die();
    ignore(get());
    while (fixture.node.connects < 8) {
      fixture.advanceMillis(10);
    }
    fixture.node.restart();
    fixture.answerAllCalls();
    fixture.advanceMillis(1_100);
    for (int i = 0; i < 10; i++) {
      assertAnswered(get());
    }
    assertThat(fixture.listener.events).isEmpty();
  }

  @Test
  void nodeThatDiesUnderLoadOpensTheBreakerAtOnceWhichThenRejectsCalls() {
    nodeDiesUnderLoad();
    assertThat(state()).isEqualTo(BreakerState.OPEN);
    CompletableFuture<?> rejected = fixture.keyspace().get(KEY);
    assertFailed(rejected, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    assertThat(failure(rejected))
        .hasMessageContaining("the circuit breaker for one:7400 is open after repeated failures")
        .hasRootCauseMessage("the connection broke");
  }

  @Test
  void halfOpenBreakerReopensOnAFailureAndClosesWithoutCallsOnceTheNodeIsBack() {
    nodeDiesUnderLoad();
    fixture.advanceMillis(501);
    ignore(get());
    fixture.advanceMillis(1_100);
    assertThat(state()).isEqualTo(BreakerState.OPEN);
    fixture.node.restart();
    fixture.advanceMillis(1_100);
    assertThat(fixture.listener.events)
        .containsExactly(
            "breaker OPEN",
            "breaker HALF_OPEN",
            "breaker OPEN",
            "breaker HALF_OPEN",
            "breaker CLOSED");
  }

  @Test
  void breakerStaysOpenForItsConfiguredTimeAlthoughTheNodeIsBack() {
    fixture.builder.breaker(BreakerOptions.defaults().recovery(Duration.ofSeconds(5), 2));
    nodeDiesUnderLoad();
    fixture.node.restart();
    fixture.advanceMillis(4_900);
    assertThat(state()).isEqualTo(BreakerState.OPEN);
    fixture.advanceMillis(400);
    assertThat(state()).isEqualTo(BreakerState.CLOSED);
  }

  @Test
  void halfOpenBreakerLetsOnlyItsProbesWaitForAHungNode() {
    warmUp();
    nodeHangs();
    calls(Kind.GET, 50, 10_000);
    fixture.advanceMillis(2_100);
    List<CompletableFuture<?>> reads = calls(Kind.GET, 10, 10_000);
    assertThat(state()).isEqualTo(BreakerState.HALF_OPEN);
    assertThat(reads).filteredOn(read -> !read.isDone()).hasSize(2);
  }

  @ParameterizedTest
  @EnumSource(names = {"WATCH", "SCAN"})
  void slowCallsDoNotKeepTheBreakerHalfOpen(Kind kind) {
    fixture.builder.pool(PoolOptions.defaults().connections(0, 1));
    nodeDiesUnderLoad();
    fixture.node.restart();
    fixture.advanceMillis(501);
    List<CompletableFuture<?>> slow = calls(kind, 2, 10_000);
    fixture.advanceMillis(5);
    assertThat(slow).noneMatch(CompletableFuture::isDone);
    assertThat(state()).isEqualTo(BreakerState.CLOSED);
  }

  @Test
  void rejectedConditionalWritesDoNotOpenTheCircuitBreaker() {
    fixture.node.behaviour = call -> call.answer(new Response.ConditionFailed(new Version(9, 0)));
    for (int i = 0; i < 50; i++) {
      CompletableFuture<?> write = fixture.keyspace().putIfAbsent(KEY, KEY);
      fixture.advanceMillis(5);
      assertAnswered(write);
    }
    assertThat(state()).isEqualTo(BreakerState.CLOSED);
  }

  @Test
  void overloadErrorsAreCountedButDoNotOpenTheCircuitBreaker() {
    nodeFails(ErrorCode.OVERLOADED);
    for (int i = 0; i < 50; i++) {
      assertFailed(get(), ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
    }
    assertThat(state()).isEqualTo(BreakerState.CLOSED);
    assertThat(fixture.client().status().nodes().get(0).overloads()).isEqualTo(50);
  }

  @Test
  void callsAvoidADeadNodeAndReturnAfterRecovery() {
    ScriptedNode two = fixture.transport.node("two:7400");
    ScriptedNode three = fixture.transport.node("three:7400");
    fixture.builder.endpoints("two:7400", "three:7400").retry(RetryOptions.defaults());
    fixture.node.die();
    two.behaviour = ClientFixture::answer;
    three.behaviour = ClientFixture::answer;
    for (int i = 0; i < 60; i++) {
      CompletableFuture<?> read = get();
      fixture.advanceMillis(50);
      assertAnswered(read);
    }
    assertThat(fixture.node.calls).isEmpty();
    assertThat(two.calls).hasSizeGreaterThan(10);
    assertThat(three.calls).hasSizeGreaterThan(10);
    fixture.node.restart();
    fixture.answerAllCalls();
    fixture.advanceMillis(2_000);
    for (int i = 0; i < 60; i++) {
      ignore(get());
    }
    assertThat(fixture.node.calls).as("calls to the recovered node").isNotEmpty();
  }

  @Test
  void callsPreferANodeThatIsNotOverloaded() {
    ScriptedNode two = fixture.transport.node("two:7400");
    fixture.builder.endpoints("two:7400").retry(RetryOptions.defaults());
    nodeFails(ErrorCode.OVERLOADED);
    two.behaviour = ClientFixture::answer;
    for (int i = 0; i < 20; i++) {
      CompletableFuture<?> read = get();
      fixture.advanceMillis(20);
      assertAnswered(read);
    }
    assertThat(fixture.node.calls).hasSizeLessThan(6);
  }
}
