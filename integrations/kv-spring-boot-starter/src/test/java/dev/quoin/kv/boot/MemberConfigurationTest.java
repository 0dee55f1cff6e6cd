package dev.quoin.kv.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.Kv;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.member.KvMember;
import dev.quoin.kv.member.MemberState;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.FreePorts;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.cache.CacheManager;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;

@Tag("integration")
final class MemberConfigurationTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir Path directory;

  private final int port = FreePorts.next(4);
  private final String members =
      "a=127.0.0.1:%s/%s,b=127.0.0.1:%s/%s".formatted(port, port + 1, port + 2, port + 3);

  private WebApplicationContextRunner member() {
    return new WebApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(
                ApplicationAvailabilityAutoConfiguration.class,
                CacheAutoConfiguration.class,
                QuoinAutoConfiguration.class,
                QuoinCacheAutoConfiguration.class,
                QuoinJCacheAutoConfiguration.class,
                QuoinLockAutoConfiguration.class,
                QuoinSessionAutoConfiguration.class))
        .withPropertyValues(
            "quoin.member.name=a",
            "quoin.member.data=" + directory.resolve("a"),
            "quoin.member.members=" + members);
  }

  private KvMember otherMember() {
    return KvMember.builder().name("b").directory(directory.resolve("b")).members(members).start();
  }

  private static <S extends Session> void saveSession(SessionRepository<S> sessions) {
    sessions.save(sessions.createSession());
  }

  private static void assertSpread(KvClient kv, String... keyspaces) {
    var routes = kv.admin().map().keyspaces();
    assertThat(keyspaces).allMatch(name -> routes.get(name).rule().equals(RouteRule.whole()));
  }

  @Test
  void memberIsABeanAndItsNodeHasMetrics() {
    member()
        .run(context -> {
          MeterRegistry registry = new SimpleMeterRegistry();
          context.getBean(QuoinMetrics.class).bindTo(registry);
          KvMember member = context.getBean(KvMember.class);

          assertThat(member.kv()).isSameAs(context.getBean(Kv.class));
          assertThat(member.state()).isEqualTo(MemberState.STARTING);
          assertThat(registry.get("quoin.server.connections").tag("node", "a").gauge().value())
              .isNotNaN();
          assertThat(registry.get("quoin.raft.replicas").tag("node", "a").gauge().value()).isZero();
        });
  }

  @Test
  void applicationStartsAloneAndIsReadyAndHealthyOnlyWithItsCluster() {
    member()
        .withUserConfiguration(AutoConfigurationTest.Library.class)
        .withPropertyValues("quoin.cache.ttls.books=1h")
        .run(context -> {
          AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
          ApplicationAvailability availability = context.getBean(ApplicationAvailability.class);
          KvClient kv = context.getBean(KvClient.class);
          Membership member = context.getBean(StoreFactory.Opened.class).membership();
          assertThat(availability.getReadinessState()).isEqualTo(ReadinessState.REFUSING_TRAFFIC);
          assertThat(StoreHealth.of(kv, member).isUp()).isFalse();

          try (KvMember other = otherMember()) {
            other.awaitCluster(TIMEOUT);
            await().atMost(TIMEOUT).until(() -> StoreHealth.of(kv, member).isUp());
            assertThat(StoreHealth.of(kv, member).details()).containsEntry("member", "a");
            assertThat(availability.getReadinessState())
                .isEqualTo(ReadinessState.ACCEPTING_TRAFFIC);
            context.getBean(AutoConfigurationTest.Library.class).find("Emma", 1);
            saveSession((SessionRepository<?>) context.getBean(SessionRepository.class));
            assertSpread(kv, "cache", "sessions");
            await().atMost(TIMEOUT).until(() -> kv.capacity("cache").equals(CacheCapacity.DEFAULT));
          }
          await()
              .atMost(TIMEOUT)
              .until(() -> availability.getReadinessState() == ReadinessState.REFUSING_TRAFFIC);
        });
  }

  @Test
  void jcacheStartsWithoutTheClusterAndGetsItsCapacityLater() {
    member()
        .withUserConfiguration(AutoConfigurationTest.Library.class)
        .withPropertyValues(
            "spring.cache.type=jcache",
            "spring.cache.cache-names=books",
            "quoin.bounded-caches=books",
            "quoin.max-entries=500")
        .run(context -> {
          KvClient kv = context.getBean(KvClient.class);
          try (KvMember other = otherMember()) {
            other.awaitCluster(TIMEOUT);
            context.getBean(CacheManager.class).getCache("books").put("a", "b");
            assertSpread(kv, "jcache-bounded");
            await()
                .atMost(TIMEOUT)
                .until(() -> kv.capacity("jcache-bounded").equals(Capacity.ofEntries(500)));
          }
        });
  }

  /** With two members, the release needs this member's node. */
  @Test
  void shutdownReleasesTheLocksBeforeTheNodeStops() {
    WebApplicationContextRunner application = member().withPropertyValues("quoin.lock.lease=1h");
    try (KvMember other = otherMember()) {
      for (int start = 0; start < 2; start++) {
        application.run(context -> {
          other.awaitCluster(TIMEOUT);
          assertThat(context.getBean(LockRegistry.class).obtain("job").tryLock()).isTrue();
        });
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          quoin.data=elsewhere                | Both quoin.member and quoin.data
          quoin.endpoints=127.0.0.1:7400      | Both quoin.member and quoin.endpoints
          quoin.engine=rocks                  | Both quoin.member and quoin.engine
          quoin.ssl.bundle=web                | Both quoin.member and quoin.ssl.bundle
          quoin.member.name=                  | but quoin.member.name is not
          quoin.member.name=c                 | c, is not in the member list [a, b]
          quoin.member.members=a,b            | quoin.member.members is invalid
          quoin.member.memory=lots            | quoin.member.memory is invalid
          quoin.member.memory=1MiB            | from 32 MiB
          quoin.member.tls.ca=ca.pem          | but quoin.member.tls.certificate is not
          quoin.member.settings.backup.too=x  | did you mean quoin.backup.to
          quoin.member.settings.node.name=b   | follows from the member's name
          quoin.member.bind=0.0.0.0           | set quoin.security.enabled
          quoin.member.nmae=a                 | quoin.member.nmae
          quoin.username=ann                  | incomplete or ambiguous
          """)
  void wrongPropertyStopsTheApplicationWithItsCause(String property, String cause) {
    member()
        .withPropertyValues(property)
        .run(context -> assertThat(context).getFailure().hasStackTraceContaining(cause));
    assertThat(directory).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "name",
        "data",
        "members",
        "bind",
        "memory",
        "tls.key",
        "settings.security.administrator.password"
      })
  void unresolvedPlaceholderStopsTheApplicationWithoutShowingTheValue(String property) {
    member()
        .withPropertyValues(
            "quoin.member." + property + "=" + directory + "/sesame${NOT_SET_ANYWHERE}")
        .run(context -> {
          assertThat(context).hasFailed();
          StringWriter trace = new StringWriter();
          context.getStartupFailure().printStackTrace(new PrintWriter(trace));
          assertThat(trace.toString())
              .contains("quoin.member." + property + " has a placeholder")
              .doesNotContain("sesame");
        });
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void placeholdersWithAValueOrADefaultAreResolved() {
    member()
        .withPropertyValues(
            "home=" + directory, "quoin.member.data=${home}/${NOT_SET_ANYWHERE:default}")
        .run(context -> assertThat(context).hasNotFailed());
    assertThat(directory.resolve("default")).isDirectory();
  }

  @Test
  void memberPropertiesWithoutTheModuleNameTheDependency() {
    member()
        .withClassLoader(new FilteredClassLoader(KvMember.class))
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasStackTraceContaining("kv-member is not on the class path"));
  }

  @Test
  void emptyMemberPropertiesLeaveAnEmbeddedStore() {
    member()
        .withPropertyValues(
            "quoin.member.name=",
            "quoin.member.data=",
            "quoin.member.members=",
            "quoin.data=" + directory)
        .run(
            context -> assertThat(context).hasSingleBean(Kv.class).doesNotHaveBean(KvClient.class));
  }
}
