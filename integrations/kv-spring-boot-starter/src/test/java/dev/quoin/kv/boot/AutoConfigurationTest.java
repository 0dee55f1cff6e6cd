package dev.quoin.kv.boot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Scan;
import dev.quoin.kv.boot.cache.QuoinCacheManager;
import dev.quoin.kv.boot.session.QuoinSessionRepository;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.opener.StoreOpener;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.testkit.TestCluster;
import dev.quoin.kv.testkit.TestKv;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.session.SessionRepository;

final class AutoConfigurationTest {
  @TempDir Path directory;

  private final WebApplicationContextRunner runner =
      new WebApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  SslAutoConfiguration.class,
                  QuoinAutoConfiguration.class,
                  QuoinCacheAutoConfiguration.class,
                  QuoinLockAutoConfiguration.class,
                  QuoinSessionAutoConfiguration.class));

  record Book(String title) implements Serializable {}

  @Configuration(proxyBeanMethods = false)
  @EnableCaching
  @AutoConfigurationPackage
  static class Library {
    final AtomicInteger loads = new AtomicInteger();

    @Cacheable("books")
    public Book find(String title, int edition) {
      loads.incrementAndGet();
      return edition == 0 ? null : new Book(title);
    }

    public int loads() {
      return loads.get();
    }
  }

  private WebApplicationContextRunner embedded() {
    return runner.withPropertyValues("quoin.data=" + directory);
  }

  @Test
  void startupFailsIfTheKeyspaceOfTheSessionsOrOfShedLockHasACapacity() {
    embedded().run(context -> context.getBean(Kv.class).setCapacity("shop", Capacity.ofEntries(7)));
    for (String property : List.of("quoin.session.keyspace", "quoin.lock.shedlock-keyspace")) {
      embedded()
          .withPropertyValues(property + "=shop")
          .run(context ->
              assertThat(context)
                  .getFailure()
                  .hasStackTraceContaining(property + " must not be evicted"));
    }
  }

  @Test
  void settingTheDataDirectoryAutoConfiguresAnEmbeddedStoreAndItsSpringIntegrations() {
    embedded()
        .withUserConfiguration(Library.class)
        .withPropertyValues(
            "quoin.cache.ttls.books=864000",
            "quoin.cache.ttls.app/users.v2=5m",
            "quoin.cache.ttl=60",
            "server.servlet.session.timeout=90")
        .run(context -> {
          assertThat(context)
              .hasSingleBean(LockRegistry.class)
              .hasSingleBean(LockProvider.class)
              .hasBean("springSessionRepositoryFilter");
          MeterRegistry registry = new SimpleMeterRegistry();
          context.getBean(MeterBinder.class).bindTo(registry);
          assertThat(
                  Stream.of("app/users.v2", "other")
                      .map(context.getBean(QuoinProperties.class).cache()::ttlOf))
              .containsExactly(Duration.ofMinutes(5), Duration.ofMinutes(1));
          Library library = context.getBean(Library.class);
          for (int i = 0; i < 3; i++) {
            assertThat(library.find("Emma", 1)).isEqualTo(new Book("Emma"));
            assertThat(library.find("Emma", 0)).isNull();
          }
          assertThat(library.loads()).isEqualTo(2);
          Keyspace cache = context.getBean(EmbeddedKv.class).keyspace("cache");
          assertThat(cache.expiry(cache.scan(Scan.all()).entries().get(0).key()).orElseThrow())
              .isAfter(Instant.now().plus(Duration.ofDays(9)));
          assertThat(
                  registry.get("quoin.cache.gets").tag("result", "hit").functionCounter().count())
              .isEqualTo(4);
          assertThat(registry.get("quoin.storage.entries").gauge().value()).isPositive();
          assertThat(
                  context
                      .getBean(QuoinSessionRepository.class)
                      .createSession()
                      .getMaxInactiveInterval())
              .hasSeconds(90);
        });
  }

  @ConfigurationProperties("app")
  record AppProperties(Duration timeout) {}

  @EnableConfigurationProperties(AppProperties.class)
  static class App {}

  @Test
  void durationsWithFractionsOrUnitWordsAreAcceptedOnlyInQuoinSpringProperties() {
    embedded()
        .withPropertyValues(
            "quoin.timeout=${unset:1.5s }",
            "quoin.cache.ttl=1.5h",
            "quoin.cache.ttls.a=2 seconds",
            "quoin.cache.ttls.b=5M",
            "quoin.lock.lease=20 seconds")
        .run(context -> {
          QuoinProperties properties = context.getBean(QuoinProperties.class);
          assertThat(properties.timeout()).hasMillis(1500);
          assertThat(properties.cache().ttl()).hasMinutes(90);
          assertThat(properties.cache().ttlOf("a")).hasSeconds(2);
          assertThat(properties.cache().ttlOf("b")).hasMinutes(5);
          assertThat(properties.lock().lease()).hasSeconds(20);
        });
    for (String wrong : List.of("quoin.timeout=soon", "app.timeout=1.5s")) {
      embedded()
          .withUserConfiguration(App.class)
          .withPropertyValues(wrong)
          .run(context ->
              assertThat(context).getFailure().hasStackTraceContaining("not a valid duration"));
    }
  }

  @Test
  void springIntegrationBeansAreOmittedWhenDisabledOrTheirLibraryIsMissing() {
    embedded()
        .withClassLoader(
            new FilteredClassLoader(
                "org.springframework.session",
                "org.springframework.integration",
                "net.javacrumbs",
                "io.micrometer.core",
                "org.springframework.boot.health"))
        .run(context ->
            assertThat(context)
                .hasSingleBean(Kv.class)
                .doesNotHaveBean("sessionRepository")
                .doesNotHaveBean("lockRegistry")
                .doesNotHaveBean("lockProvider")
                .doesNotHaveBean("cacheManager")
                .doesNotHaveBean("quoinHealthIndicator"));
    embedded()
        .withUserConfiguration(Library.class)
        .withConfiguration(
            AutoConfigurations.of(
                org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration.class))
        .withPropertyValues("spring.cache.type=simple", "quoin.session.enabled=false")
        .run(context ->
            assertThat(context)
                .hasNotFailed()
                .doesNotHaveBean(QuoinCacheManager.class)
                .doesNotHaveBean(SessionRepository.class));
  }

  @Test
  void healthIndicatorIsUpUntilTheStoreIsClosed() {
    embedded()
        .run(context -> {
          var indicator = context.getBean(HealthIndicator.class);
          assertThat(indicator.health().getStatus().getCode()).isEqualTo("UP");
          context.getBean(Kv.class).close();
          assertThat(indicator.health().getStatus().getCode()).isEqualTo("DOWN");
        });
  }

  @Test
  @Tag("integration")
  void clusterHealthIsUpOnlyWhileAMajorityIsReachable(
      @TestKv(cluster = true) Kv kv, @TestKv TestCluster cluster) throws Exception {
    cluster.kill("n1");
    Awaits.until(() -> StoreHealth.of(kv).isUp());
    assertThat(StoreHealth.of(kv).details()).containsEntry("unreachableNodes", List.of("n1"));
    cluster.cut("n2");
    Awaits.until(() -> !StoreHealth.of(kv).isUp());
    cluster.kill("n2");
    assertThat(StoreHealth.of(kv).isUp()).isFalse();
  }

  private void assertExplained(String explanation, String... properties) {
    runner
        .withPropertyValues(properties)
        .run(context -> {
          FailureAnalysis analysis =
              new StartupFailureAnalyzer().analyze(context.getStartupFailure());
          assertThat(analysis).as("analysis of %s", context.getStartupFailure()).isNotNull();
          assertThat(analysis.getDescription() + " " + analysis.getAction()).contains(explanation);
        });
  }

  @Test
  void invalidSpringPropertiesFailStartupWithAMessageThatNamesTheProblem() {
    String data = "quoin.data=" + directory;
    String endpoints = "quoin.endpoints=127.0.0.1:" + FreePorts.next(1);
    assertExplained("Neither");
    assertExplained("Both", data, endpoints);
    assertExplained("without a scheme", "quoin.endpoints=http://localhost:7400");
    assertExplained("one of [mmap]", data, "quoin.engine=rocks");
    assertExplained("segment-byte", data, "quoin.engine-settings.segment-byte=1");
    assertExplained("quoin.session.keyspace", data, "quoin.session.keyspace=a b");
    assertExplained("quoin.password", endpoints, "quoin.username=a");
    assertExplained("user name is missing", endpoints, "quoin.password-file=a");
    assertExplained("missing.jwt", endpoints, "quoin.token-file=missing.jwt");
    assertExplained("spring.ssl.bundle", endpoints, "quoin.ssl.bundle=none");
    assertExplained("nodes are running", endpoints, "quoin.timeout=200ms");
    embedded()
        .withClassLoader(new FilteredClassLoader("org.springframework.boot.session"))
        .run(context -> assertThat(context).getFailure().hasMessageContaining("cookie.secure"));
    try (Kv other = new StoreOpener(name -> null).embed(directory, Map.of(), null).kv()) {
      assertExplained("its own quoin.data", data);
    }
    for (String wrong :
        List.of("quoin.endpoint=a:1", "quoin.cache.ttls.a=-1", "quoin.lock.lease=1ms")) {
      embedded()
          .withPropertyValues(wrong)
          .run(context ->
              assertThat(context)
                  .getFailure()
                  .rootCause()
                  .hasMessageContaining(wrong.substring(0, wrong.indexOf('='))));
    }
    runner
        .withPropertyValues(endpoints, "quoin.data=", "quoin.connect-at-startup=false")
        .run(context -> assertThat(context).hasSingleBean(KvClient.class));
  }

  @Test
  void springConnectsToAServerInsteadOfEmbeddingAStoreIfGivenAConnectionDetailsBean() {
    String settings =
        "quoin { store.data = \"%s\", listeners.main.endpoint = \"localhost:0\" }"
            .formatted(directory);
    try (Node node = Node.start(NodeConfig.parse(settings, "test", Map.of()))) {
      embedded()
          .withBean(
              QuoinConnectionDetails.class,
              () -> () -> List.of(node.endpoints().get("main").toString()))
          .run(context -> {
            MeterRegistry registry = new SimpleMeterRegistry();
            context.getBean(MeterBinder.class).bindTo(registry);
            assertThat(StoreHealth.of(context.getBean(KvClient.class)))
                .isEqualTo(new StoreHealth(true, Map.of("store", "standalone")));
            assertThat(registry.get("quoin.client.calls").timers())
                .anyMatch(timer -> timer.count() > 0);
          });
    }
  }

  @Test
  void theClientUsesTheBreakerRegistryOnlyIfAPropertyAsksForIt() {
    CircuitBreakerRegistry registry = CircuitBreakerRegistry.ofDefaults();
    String endpoint = "127.0.0.1:" + FreePorts.next(1);
    String property = "quoin.register-circuit-breakers=true";
    var client =
        runner.withPropertyValues("quoin.endpoints=" + endpoint, "quoin.connect-at-startup=false");
    var withBean = client.withBean(CircuitBreakerRegistry.class, () -> registry);

    withBean.run(context -> {
      assertThat(context).hasSingleBean(KvClient.class);
      assertThat(registry.getAllCircuitBreakers()).isEmpty();
    });
    withBean
        .withPropertyValues(property)
        .run(context -> assertThat(registry.find("quoin-kv-" + endpoint)).isPresent());
    assertThat(registry.getAllCircuitBreakers()).isEmpty();
    client
        .withPropertyValues(property)
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasMessageContaining("no unique CircuitBreakerRegistry"));
  }

  @Test
  void springConfigurationMetadataListsQuoinPropertiesWithDescriptions() throws IOException {
    assertThat(
            Files.readString(Path.of("target/classes/META-INF/spring-configuration-metadata.json")))
        .contains("quoin.endpoints", "quoin.cache.ttls", "Name of the SSL bundle");
  }

  @Test
  void emptyValueUnsetsAnEnumOrADuration() {
    runner
        .withPropertyValues("quoin.data=" + directory, "quoin.durability=", "quoin.timeout=")
        .run(context -> {
          QuoinProperties properties = context.getBean(QuoinProperties.class);
          assertThat(properties.durability()).hasToString("SYNC");
          assertThat(properties.timeout()).hasSeconds(10);
        });
  }
}
