package dev.quoin.kv.client.pool;

import static dev.quoin.kv.client.ClientFixture.KEY;
import static dev.quoin.kv.client.ClientFixture.assertAnswered;
import static dev.quoin.kv.client.ClientFixture.assertFailed;
import static dev.quoin.kv.client.ClientFixture.ignore;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.ClientFixture;
import dev.quoin.kv.client.ClusterFixture;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreaker.State;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The circuit breakers in an application's registry. */
class BreakersTest {
  private final CircuitBreakerRegistry registry = CircuitBreakerRegistry.ofDefaults();

  private List<String> names() {
    return registry.getAllCircuitBreakers().stream().map(CircuitBreaker::getName).sorted().toList();
  }

  private ClientFixture connected() {
    ClientFixture fixture = new ClientFixture();
    fixture.builder.name("shop").breakerRegistry(registry);
    fixture.answerAllCalls();
    assertServed(fixture);
    return fixture;
  }

  private static void assertServed(ClientFixture fixture) {
    CompletableFuture<?> read = fixture.keyspace().get(KEY);
    fixture.advanceMillis(10);
    assertAnswered(read);
  }

  private CircuitBreaker breaker() {
    return registry.find("quoin-shop-one:7400").orElseThrow();
  }

  @Test
  void eachClientHasItsOwnBreakersWhichLeaveWithIt() {
    registry.circuitBreaker("payments");
    ClientFixture first = connected();
    connected();
    assertThat(names()).containsExactly("payments", "quoin-shop-2-one:7400", "quoin-shop-one:7400");
    first.client().close();
    assertThat(names()).containsExactly("payments", "quoin-shop-2-one:7400");
    connected();
    assertThat(names()).contains("quoin-shop-one:7400");
  }

  @Test
  void aBreakerLeavesWithItsNode() {
    ClusterFixture cluster = new ClusterFixture();
    cluster.builder.breakerRegistry(registry);
    cluster.started();
    assertThat(names()).hasSize(3);
    cluster.members.remove("n3");
    cluster.leaders.put(3L, "n1");
    cluster.epoch++;
    cluster.publish();
    cluster.node("n3").die();
    ignore(cluster.keyspace().get(cluster.key(3)));
    cluster.advanceMillis(1_000);
    assertThat(names()).containsExactly("quoin-default-n1:7400", "quoin-default-n2:7400");
  }

  @Test
  void theApplicationReceivesTheTransitions() {
    ClientFixture fixture = connected();
    List<State> states = new ArrayList<>();
    breaker()
        .getEventPublisher()
        .onStateTransition(event -> states.add(event.getStateTransition().getToState()));
    fixture.node.die();
    fixture.advanceMillis(20_000);
    fixture.node.restart();
    fixture.advanceMillis(2_000);
    assertThat(states).containsExactly(State.OPEN, State.HALF_OPEN, State.CLOSED);
  }

  @Test
  void callsThatFailAtOnceOpenTheBreakerAndCountAsNotPermitted() {
    ClientFixture fixture = connected();
    for (int i = 0; i < 50; i++) {
      assertServed(fixture);
    }
    fixture.node.die();
    var brief = fixture.withTimeout(Duration.ofSeconds(2));
    ignore(brief.get(KEY));
    fixture.advanceMillis(2_000);
    assertThat(breaker().getState()).isEqualTo(State.CLOSED);
    for (int i = 0; i < 30; i++) {
      assertThat(brief.get(KEY)).isCompletedExceptionally();
    }
    assertThat(breaker().getState()).isEqualTo(State.OPEN);
    assertThat(breaker().getMetrics().getNumberOfNotPermittedCalls()).isPositive();
  }

  @Test
  void aBreakerThatIsForcedOpenRejectsCallsUntilItIsReset() {
    ClientFixture fixture = connected();
    breaker().transitionToForcedOpenState();
    fixture.advanceMillis(60_000);
    assertFailed(fixture.keyspace().get(KEY), ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    assertThat(breaker().getMetrics().getNumberOfNotPermittedCalls()).isOne();
    breaker().reset();
    assertServed(fixture);
  }

  @Test
  void anEventConsumerThatThrowsFailsNoCall() {
    registry
        .getEventPublisher()
        .onEvent(event -> {
          throw new IllegalStateException("thrown by a consumer");
        });
    ClientFixture fixture = connected();
    fixture.client().close();
    assertThat(names()).isEmpty();
  }
}
