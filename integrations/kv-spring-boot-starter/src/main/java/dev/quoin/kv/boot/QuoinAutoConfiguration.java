package dev.quoin.kv.boot;

import dev.quoin.kv.Kv;
import dev.quoin.kv.member.KvMember;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggerConfiguration.ConfigurationScope;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Provides the {@link Kv} bean, its metrics, its health indicator and its readiness. */
@AutoConfiguration(before = ApplicationAvailabilityAutoConfiguration.class)
@EnableConfigurationProperties(QuoinProperties.class)
public final class QuoinAutoConfiguration {
  private static final String HEALTH_ENABLED =
      "${management.health.quoin.enabled:${management.health.defaults.enabled:true}}";

  private static final String RAFT_LOGGER = "io.microraft";

  QuoinAutoConfiguration() {}

  @Bean
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static ConfigurationPropertiesBindHandlerAdvisor quoinBindHandlers() {
    return parent -> new EmptyProperties(new DurationProperties(new ExtraProperties(parent)));
  }

  @Bean
  static ShutdownOrder quoinShutdownOrder(ConfigurableApplicationContext context) {
    return new ShutdownOrder(context);
  }

  @Bean
  static UnusedProperties quoinUnusedProperties(ConfigurableApplicationContext context) {
    return new UnusedProperties(context);
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnMissingBean(Kv.class)
  static class Store {
    @Bean
    StoreFactory.Opened quoinStore(
        QuoinProperties properties,
        ObjectProvider<QuoinConnectionDetails> details,
        ObjectProvider<StoreObserver> observer,
        ObjectProvider<SslBundles> bundles,
        ApplicationContext context) {
      MemberProperties member = MemberProperties.of(context.getEnvironment());
      QuoinConnectionDetails replacement = details.getIfAvailable();
      if (member.isSet() && replacement == null) {
        MemberProperties.checkPlaceholders(context.getEnvironment());
        context.getBeanProvider(LoggingSystem.class).ifAvailable(Store::quietenRaft);
      }
      return new StoreFactory(
              properties,
              member,
              ServeProperties.of(context.getEnvironment()),
              ExtraProperties.opener(properties, context.getEnvironment()),
              observer.getIfAvailable(() -> StoreObserver.NONE),
              QuoinBreakers.option(context),
              bundles.getIfAvailable(),
              context.getClassLoader())
          .open(replacement);
    }

    /** MicroRaft logs every vote, and warns of late messages, which are normal. */
    private static void quietenRaft(LoggingSystem logging) {
      LoggerConfiguration current = logging.getLoggerConfiguration(RAFT_LOGGER);
      if (current == null || current.getLevelConfiguration(ConfigurationScope.DIRECT) == null) {
        logging.setLogLevel(RAFT_LOGGER, LogLevel.ERROR);
      }
    }

    /** Closed through {@code store}, because other contexts may share an embedded store. */
    @Bean(destroyMethod = "")
    Kv kv(StoreFactory.Opened store) {
      return store.kv();
    }

    @Bean
    @Conditional(MemberIsSet.class)
    @ConditionalOnMissingBean(ApplicationAvailability.class)
    MemberAvailability applicationAvailability(StoreFactory.Opened store) {
      return new MemberAvailability(store.membership());
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "dev.quoin.kv.member.KvMember")
    @Conditional(MemberIsSet.class)
    static class Member {
      /** Closed through {@code store}. Absent if connection details have replaced the member. */
      @Bean(destroyMethod = "")
      @ConditionalOnMissingBean
      @Nullable KvMember kvMember(StoreFactory.Opened store) {
        Membership membership = store.membership();
        return membership == null ? null : (KvMember) membership.member();
      }
    }
  }

  static final class MemberIsSet implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return MemberProperties.of(context.getEnvironment()).isSet();
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "io.micrometer.core.instrument.MeterRegistry")
  static class Meters {
    @Bean
    QuoinMetrics quoinMetrics() {
      return new QuoinMetrics();
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(
      name = {"io.micrometer.core.instrument.MeterRegistry", "dev.quoin.kv.records.QueueMetrics"})
  static class QueueMeters {
    private QueueMeters() {}

    @Bean
    static ApplicationQueueMetrics quoinQueueMetrics(ObjectProvider<QuoinMetrics> metrics) {
      return new ApplicationQueueMetrics(metrics);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(HealthIndicator.class)
  @ConditionalOnExpression(HEALTH_ENABLED)
  static class HealthCheck {
    @Bean
    @ConditionalOnMissingBean(name = "quoinHealthIndicator")
    HealthIndicator quoinHealthIndicator(Kv kv, ObjectProvider<StoreFactory.Opened> store) {
      StoreFactory.Opened opened = store.getIfAvailable();
      Membership member = opened == null ? null : opened.membership();
      return () -> {
        StoreHealth health = StoreHealth.of(kv, member);
        return (health.isUp() ? Health.up() : Health.down()).withDetails(health.details()).build();
      };
    }
  }
}
