package dev.quoin.kv.boot;

import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.boot.lock.QuoinLockProvider;
import dev.quoin.kv.boot.lock.QuoinLockRegistry;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.integration.support.locks.LockRegistry;

/** Provides a lock registry for Spring Integration and a lock provider for ShedLock. */
@AutoConfiguration(after = QuoinAutoConfiguration.class)
@ConditionalOnBean(Kv.class)
public final class QuoinLockAutoConfiguration {
  QuoinLockAutoConfiguration() {}

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LockRegistry.class)
  static class Integration {
    @Bean(destroyMethod = "closeWhenReleased")
    @ConditionalOnMissingBean(LockRegistry.class)
    QuoinLockRegistry lockRegistry(Kv kv, QuoinProperties properties) {
      return new QuoinLockRegistry(kv, properties.lock().lease());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LockProvider.class)
  static class ShedLock {
    @Bean
    @ConditionalOnMissingBean(LockProvider.class)
    QuoinLockProvider lockProvider(Kv kv, QuoinProperties properties, Environment environment) {
      Keyspaces keyspaces = Keyspaces.of(kv, environment);
      String property = "quoin.lock.shedlock-keyspace";
      Keyspace keyspace = keyspaces.named(property, properties.lock().shedlockKeyspace());
      keyspaces.checkUnbounded(property, keyspace.name());
      return new QuoinLockProvider(keyspace);
    }
  }
}
