package dev.quoin.kv.client.pool;

import dev.quoin.kv.KvException;
import dev.quoin.kv.client.call.Outage;
import dev.quoin.kv.spi.transport.Endpoint;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;

/**
 * Whether a node is lost, which it is from the failure of its last connection to its next response.
 * Unlike the circuit breaker, this does not depend on the number of calls. Logs each change.
 * Thread-safe.
 */
final class Reachability {
  private static final Logger LOG = System.getLogger(Reachability.class.getName());

  private final String client;
  private final Endpoint endpoint;
  private volatile @Nullable Outage outage;

  Reachability(String client, Endpoint endpoint) {
    this.client = client;
    this.endpoint = endpoint;
  }

  @Nullable Outage outage() {
    return outage;
  }

  synchronized void recordSilence(long sinceNanos, KvException cause) {
    if (outage == null) {
      outage = new Outage(sinceNanos, cause);
      LOG.log(
          Level.WARNING,
          "client %s cannot reach node %s, and keeps trying: %s"
              .formatted(client, endpoint, cause.getMessage()));
    }
  }

  synchronized void recordResponse() {
    if (outage != null) {
      outage = null;
      LOG.log(Level.INFO, "client %s reaches node %s again".formatted(client, endpoint));
    }
  }
}
