package dev.quoin.kv.boot;

import dev.quoin.kv.client.KvClientBuilder;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import java.util.function.Consumer;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;

/**
 * Puts the client's circuit breakers into the application's registry. That needs a property,
 * because the application's alerts may treat any open breaker as an outage.
 */
final class QuoinBreakers {
  static final String PROPERTY = "quoin.register-circuit-breakers";

  private QuoinBreakers() {}

  static Consumer<KvClientBuilder> option(ApplicationContext context) {
    if (!Binder.get(context.getEnvironment())
        .bind(PROPERTY, Boolean.class)
        .orElseGet(() -> false)) {
      return client -> {};
    }
    CircuitBreakerRegistry registry =
        context.getBeanProvider(CircuitBreakerRegistry.class).getIfUnique();
    if (registry == null) {
      throw new StartupException(
          PROPERTY + " is true, but there is no unique CircuitBreakerRegistry bean.",
          "Add Resilience4j's Spring Boot starter, mark one registry as primary, or remove the property.",
          null);
    }
    return client -> client.breakerRegistry(registry);
  }
}
