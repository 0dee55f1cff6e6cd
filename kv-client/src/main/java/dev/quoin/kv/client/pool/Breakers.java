package dev.quoin.kv.client.pool;

import dev.quoin.kv.client.BreakerOptions;
import dev.quoin.kv.client.naming.ClientNames;
import dev.quoin.kv.spi.event.ListenerGuard;
import dev.quoin.kv.spi.transport.Endpoint;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig.SlidingWindowType;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Creates the circuit breakers of one client, in the application's registry if it has one. */
public final class Breakers {
  private static final Duration NEVER = Duration.ofDays(365);

  final BreakerOptions options;
  private final String client;
  private final CircuitBreakerConfig config;

  /** The registry calls the application's event consumers. */
  private final ListenerGuard guard;

  private volatile @Nullable CircuitBreakerRegistry registry;

  public Breakers(
      String client, BreakerOptions options, @Nullable CircuitBreakerRegistry registry) {
    this.client = registry == null ? client : ClientNames.claim(registry, client);
    this.options = options;
    this.registry = registry;
    this.guard = new ListenerGuard(registry == null ? this : registry);
    this.config =
        CircuitBreakerConfig.custom()
            // Not the lock-free window, which links a new node for each call. Once one node is in
            // the old generation, every later one survives, and the application's GC pauses grow.
            .slidingWindow(options.window(), options.minimumCalls(), SlidingWindowType.COUNT_BASED)
            .failureRateThreshold(options.failurePercent())
            .slowCallDurationThreshold(NEVER)
            .waitDurationInOpenState(NEVER)
            .permittedNumberOfCallsInHalfOpenState(options.probes())
            .writableStackTraceEnabled(false)
            .build();
  }

  /** Returns the name of the client, which is unique in the registry. */
  public String client() {
    return client;
  }

  CircuitBreaker create(Endpoint endpoint) {
    // No tags: Prometheus drops a meter whose tags differ from those of the application's breakers.
    String name = "quoin-" + client + "-" + endpoint;
    CircuitBreakerRegistry shared = registry;
    if (shared == null) {
      return CircuitBreaker.of(name, config);
    }
    guard.tell(() -> shared.circuitBreaker(name, config));
    return shared.find(name).orElseGet(() -> CircuitBreaker.of(name, config));
  }

  void remove(CircuitBreaker breaker) {
    CircuitBreakerRegistry shared = registry;
    if (shared != null) {
      guard.tell(() -> shared.remove(breaker.getName()));
    }
  }

  /** Frees the name for another client, once all breakers have been removed. */
  public void close() {
    CircuitBreakerRegistry shared = registry;
    registry = null;
    if (shared != null) {
      ClientNames.release(shared, client);
    }
  }
}
