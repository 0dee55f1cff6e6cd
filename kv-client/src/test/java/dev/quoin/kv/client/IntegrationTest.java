package dev.quoin.kv.client;

import static dev.quoin.kv.client.ClientFixture.KEY;
import static dev.quoin.kv.client.ClientFixture.VALUE;
import static dev.quoin.kv.client.ClientFixture.assertAnswered;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.inject.Guice;
import com.google.inject.Injector;
import com.google.inject.Stage;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.call.Verbs;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.transport.ClientTransport;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What is there for those who use Micrometer or Guice. */
class IntegrationTest {
  private final ClientFixture world = new ClientFixture();
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

  private double gauge(String name, String... tags) {
    return registry.get("quoin.client." + name).tags(tags).gauge().value();
  }

  private double count(String name, String... tags) {
    return registry.get("quoin.client." + name).tags(tags).counter().count();
  }

  @Test
  void metersShowWhatTheClientDoes() {
    world
        .builder
        .listener(KvClientMetrics.in(registry))
        .pool(PoolOptions.defaults().connections(2, 2))
        .hedgeReadsAfter(Duration.ofMillis(50));
    CompletableFuture<?> read = world.keyspace().get(KEY);
    world.pass(10);
    assertThat(gauge("calls.active")).isEqualTo(1);
    assertThat(gauge("calls.waiting")).isZero();
    assertThat(gauge("pool.connections", "node", "one:7400")).isEqualTo(2);
    assertThat(gauge("pool.active", "node", "one:7400")).isEqualTo(1);
    assertThat(gauge("pool.waiting", "node", "one:7400")).isZero();
    assertThat(gauge("breaker.state", "state", "closed")).isEqualTo(1);
    assertThat(gauge("breaker.state", "state", "open")).isZero();
    world.node.take().fail(ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
    world.pass(30);
    world.pass(90);
    assertThat(count("retries", "verb", "get", "cause", "overloaded")).isEqualTo(1);
    assertThat(count("hedges", "verb", "get")).isEqualTo(1);
    assertThat(gauge("overloads", "node", "one:7400")).isEqualTo(1);
    ClientFixture.answer(world.node.calls.get(1));
    assertAnswered(read);
    assertThat(count("hedges.won", "verb", "get")).isEqualTo(1);
    assertThat(
            registry.get("quoin.client.calls").tags("verb", "get", "outcome", "ok").timer().count())
        .isEqualTo(1);
    assertThat(count("connects", "node", "one:7400")).isEqualTo(2);
    world.node.die();
    world.pass(1_000);
    assertThat(count("disconnects")).isEqualTo(2);
    assertThat(count("connects.failed")).isGreaterThan(1);
    world.node.comeBack();
    world.pass(1_000);
    assertThat(count("reconnects", "node", "one:7400")).isEqualTo(2);
  }

  /** Makes a client of a node of its own that has connected to it, with a listener. */
  private static ClientFixture connected(ClientListener listener) {
    ClientFixture world = new ClientFixture();
    world.builder.listener(listener);
    world.nodeAnswers();
    ClientFixture.ignored(world.keyspace().get(KEY));
    world.pass(10);
    return world;
  }

  @Test
  void gaugesGoWithTheirClientAndComeWithTheNext() {
    KvClientMetrics metrics = KvClientMetrics.in(registry);
    for (ClientListener listener : List.of(metrics, metrics, KvClientMetrics.in(registry))) {
      ClientFixture client = connected(listener);
      assertThat(gauge("pool.connections")).isEqualTo(1);
      client.client().close();
      assertThat(registry.find("quoin.client.pool.connections").gauge()).isNull();
      assertThat(registry.find("quoin.client.calls.active").gauge()).isNull();
    }
    assertThat(count("connects")).as("counters stay").isEqualTo(3);
  }

  @Test
  void aClientThatIsClosedLateLeavesTheGaugesOfTheNextOneAlone() {
    ClientFixture first = connected(KvClientMetrics.in(registry));
    ClientFixture second = connected(KvClientMetrics.in(registry));
    first.client().close();
    assertThat(gauge("pool.connections")).isEqualTo(1);
    second.client().close();
    assertThat(registry.getMeters()).noneMatch(Gauge.class::isInstance);
  }

  @Test
  void expiredSessionsAndFailuresAreCounted() {
    world.builder.listener(KvClientMetrics.in(registry));
    CompletableFuture<?> write = world.keyspace().put(KEY, VALUE);
    world.pass(10);
    for (int session = 0; session < 2; session++) {
      world.node.take().fail(ErrorCode.SESSION_EXPIRED, Outcome.IN_DOUBT);
      world.pass(10);
    }
    assertThat(write).isCompletedExceptionally();
    assertThat(count("sessions.expired")).isEqualTo(2);
    assertThat(
            registry
                .get("quoin.client.calls")
                .tags("verb", "put", "outcome", "session_expired")
                .timer()
                .count())
        .isEqualTo(1);
  }

  @Test
  void aVerbHasItsName() {
    assertThat(Verbs.of(new Request.Ping())).isEqualTo(Verb.PING);
    assertThat(Verbs.of(new Request.OpenSession(1))).isEqualTo(Verb.OPEN_SESSION);
    assertThat(Verbs.of(new Request.Many(List.of()))).isEqualTo(Verb.MANY);
  }

  @ParameterizedTest
  @EnumSource(
      value = Stage.class,
      names = {"DEVELOPMENT", "PRODUCTION"})
  void guiceHandsOutOneClientAndMakesItWhenItIsAskedFor(Stage stage) {
    AtomicInteger opened = new AtomicInteger();
    world.builder.listener(
        new ClientListener() {
          @Override
          public void opened(KvClient client) {
            opened.incrementAndGet();
          }
        });
    Injector injector =
        Guice.createInjector(
            stage,
            binder -> {
              binder.requireExplicitBindings();
              binder.disableCircularProxies();
              binder.install(new KvClientModule(world.builder));
            });
    assertThat(opened).hasValue(0);
    Kv kv = injector.getInstance(Kv.class);
    assertThat(kv).isSameAs(injector.getInstance(KvClient.class));
    assertThat(opened).hasValue(1);
    kv.close();
  }

  @Test
  void aClientWithoutATransportTakesTheOneOfTheInjector() {
    AtomicInteger made = new AtomicInteger();
    Injector injector =
        Guice.createInjector(
            Stage.PRODUCTION,
            new KvClientModule(KvClient.builder().endpoints(ClientFixture.NODE)),
            binder ->
                binder
                    .bind(ClientTransport.class)
                    .toProvider(
                        () -> {
                          made.incrementAndGet();
                          return world.transport;
                        }));
    assertThat(made).hasValue(0);
    injector.getInstance(Kv.class).close();
    assertThat(made).hasValue(1);
    assertThat(world.transport.closed).isTrue();
  }
}
