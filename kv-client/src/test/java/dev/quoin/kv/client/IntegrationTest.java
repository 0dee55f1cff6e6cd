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

/** The Micrometer and Guice integrations. */
class IntegrationTest {
  private final ClientFixture fixture = new ClientFixture();
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

  private double gauge(String name, String... tags) {
    return registry.get("quoin.client." + name).tags(tags).gauge().value();
  }

  private double count(String name, String... tags) {
    return registry.get("quoin.client." + name).tags(tags).counter().count();
  }

  @Test
  void clientMetricsCountCallsRetriesHedgedReadsAndConnections() {
    fixture
        .builder
        .listener(KvClientMetrics.in(registry))
        .pool(PoolOptions.defaults().connections(2, 2))
        .hedgeReadsAfter(Duration.ofMillis(50));
    CompletableFuture<?> read = fixture.keyspace().get(KEY);
    fixture.advanceMillis(10);
    assertThat(gauge("calls.active")).isEqualTo(1);
    assertThat(gauge("calls.waiting")).isZero();
    assertThat(gauge("pool.connections", "node", "one:7400")).isEqualTo(2);
    assertThat(gauge("pool.active", "node", "one:7400")).isEqualTo(1);
    assertThat(gauge("pool.waiting", "node", "one:7400")).isZero();
    assertThat(gauge("breaker.state", "state", "closed")).isEqualTo(1);
    assertThat(gauge("breaker.state", "state", "open")).isZero();
    fixture.node.take().fail(ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
    fixture.advanceMillis(30);
    fixture.advanceMillis(90);
    assertThat(count("retries", "verb", "get", "cause", "overloaded")).isEqualTo(1);
    assertThat(count("hedges", "verb", "get")).isEqualTo(1);
    assertThat(gauge("overloads", "node", "one:7400")).isEqualTo(1);
    ClientFixture.answer(fixture.node.calls.get(1));
    assertAnswered(read);
    assertThat(count("hedges.won", "verb", "get")).isEqualTo(1);
    assertThat(
            registry.get("quoin.client.calls").tags("verb", "get", "outcome", "ok").timer().count())
        .isEqualTo(1);
    assertThat(count("connects", "node", "one:7400")).isEqualTo(2);
    fixture.node.die();
    fixture.advanceMillis(1_000);
    assertThat(count("disconnects")).isEqualTo(2);
    assertThat(count("connects.failed")).isGreaterThan(1);
    fixture.node.restart();
    fixture.advanceMillis(1_000);
    assertThat(count("reconnects", "node", "one:7400")).isEqualTo(2);
  }

  /** Returns a client with this listener, connected to its own node. */
  private static ClientFixture connected(ClientListener listener) {
    ClientFixture fixture = new ClientFixture();
    fixture.builder.listener(listener);
    fixture.answerAllCalls();
    ClientFixture.ignore(fixture.keyspace().get(KEY));
    fixture.advanceMillis(10);
    return fixture;
  }

  @Test
  void gaugesAreRemovedOnCloseAndRegisteredAgainByTheNextClient() {
    KvClientMetrics metrics = KvClientMetrics.in(registry);
    for (ClientListener listener : List.of(metrics, metrics, KvClientMetrics.in(registry))) {
      ClientFixture client = connected(listener);
      assertThat(gauge("pool.connections")).isEqualTo(1);
      client.client().close();
      assertThat(registry.find("quoin.client.pool.connections").gauge()).isNull();
      assertThat(registry.find("quoin.client.calls.active").gauge()).isNull();
    }
    assertThat(count("connects")).as("counters outlive their clients").isEqualTo(3);
  }

  @Test
  void closingAClientKeepsTheGaugesOfANewerClientInTheSameMeterRegistry() {
    ClientFixture first = connected(KvClientMetrics.in(registry));
    ClientFixture second = connected(KvClientMetrics.in(registry));
    first.client().close();
    assertThat(gauge("pool.connections")).isEqualTo(1);
    second.client().close();
    assertThat(registry.getMeters()).noneMatch(Gauge.class::isInstance);
  }

  @Test
  void clientsThatShareARegistryAndAListenerHaveTheirOwnMeters() {
    KvClientMetrics metrics = KvClientMetrics.in(registry);
    ClientFixture lasting = connected(metrics);
    ClientFixture brief = connected(metrics);
    assertThat(gauge("pool.connections", "client", "default-2")).isEqualTo(1);
    brief.client().close();
    lasting.node.breakConnections();
    lasting.advanceMillis(10);
    assertThat(gauge("pool.connections", "client", "default")).isEqualTo(1);
    assertThat(count("reconnects", "client", "default")).isEqualTo(1);
    assertThat(count("connects", "client", "default-2")).isEqualTo(1);
    assertThat(registry.find("quoin.client.calls.active").gauges()).hasSize(1);
  }

  @Test
  void clientMetricsCountExpiredSessionsAndTheResultingFailedCall() {
    fixture.builder.listener(KvClientMetrics.in(registry));
    CompletableFuture<?> write = fixture.keyspace().put(KEY, VALUE);
    fixture.advanceMillis(10);
    for (int session = 0; session < 5; session++) {
      fixture.node.take().fail(ErrorCode.SESSION_EXPIRED, Outcome.IN_DOUBT);
      fixture.advanceMillis(10);
    }
    assertThat(write).isCompletedExceptionally();
    assertThat(count("sessions.expired")).isEqualTo(5);
    assertThat(
            registry
                .get("quoin.client.calls")
                .tags("verb", "put", "outcome", "session_expired")
                .timer()
                .count())
        .isEqualTo(1);
  }

  @Test
  void eachRequestTypeMapsToTheOperationNameReportedToClientListeners() {
    assertThat(Verbs.of(new Request.Ping())).isEqualTo(Verb.PING);
    assertThat(Verbs.of(new Request.OpenSession(1))).isEqualTo(Verb.OPEN_SESSION);
    assertThat(Verbs.of(new Request.Many(List.of()))).isEqualTo(Verb.MANY);
  }

  @ParameterizedTest
  @EnumSource(
      value = Stage.class,
      names = {"DEVELOPMENT", "PRODUCTION"})
  void guiceModuleCreatesOneClientLazily(Stage stage) {
    AtomicInteger opened = new AtomicInteger();
    fixture.builder.listener(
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
              binder.install(new KvClientModule(fixture.builder));
            });
    assertThat(opened).hasValue(0);
    Kv kv = injector.getInstance(Kv.class);
    assertThat(kv).isSameAs(injector.getInstance(KvClient.class));
    assertThat(opened).hasValue(1);
    kv.close();
  }

  @Test
  void guiceModuleUsesTheBoundTransportWhenTheBuilderHasNone() {
    AtomicInteger created = new AtomicInteger();
    Injector injector =
        Guice.createInjector(
            Stage.PRODUCTION,
            new KvClientModule(KvClient.builder().endpoints(ClientFixture.NODE)),
            binder ->
                binder
                    .bind(ClientTransport.class)
                    .toProvider(() -> {
                      created.incrementAndGet();
                      return fixture.transport;
                    }));
    assertThat(created).hasValue(0);
    injector.getInstance(Kv.class).close();
    assertThat(created).hasValue(1);
    assertThat(fixture.transport.closed).isTrue();
  }
}
