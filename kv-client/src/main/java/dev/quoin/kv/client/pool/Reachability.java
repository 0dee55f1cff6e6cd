package dev.quoin.kv.client.pool;

import dev.quoin.kv.KvException;
import dev.quoin.kv.client.call.Outage;
import dev.quoin.kv.spi.transport.Endpoint;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Whether a node is lost, which it is from its first silence to its next response. Unlike the
 * circuit breaker, this does not depend on the number of calls. Logs each change. Thread-safe.
 */
final class Reachability {
  private static final Logger LOG = System.getLogger(Reachability.class.getName());

  private final String client;
  private final Endpoint endpoint;
  private final AtomicReference<@Nullable Outage> outage = new AtomicReference<>();

  Reachability(String client, Endpoint endpoint) {
    this.client = client;
    this.endpoint = endpoint;
  }

  @Nullable Outage outage() {
    return outage.get();
  }

  void recordSilence(long sinceNanos, KvException cause) {
    if (outage.get() == null && outage.compareAndSet(null, new Outage(sinceNanos, cause))) {
      LOG.log(
          Level.WARNING,
          "client %s cannot reach node %s, and keeps trying: %s"
              .formatted(client, endpoint, cause.getMessage()));
    }
  }

  void recordResponse() {
    if (outage.get() != null && outage.getAndSet(null) != null) {
      LOG.log(Level.INFO, "client %s reaches node %s again".formatted(client, endpoint));
    }
  }
}
