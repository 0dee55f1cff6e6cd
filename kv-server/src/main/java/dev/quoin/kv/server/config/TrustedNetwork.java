package dev.quoin.kv.server.config;

import dev.quoin.kv.spi.internal.annotation.Internal;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Carries {@code quoin.cluster.peer.trusted-network} in a {@link ClusterConfig}. That record cannot
 * gain components, so the setting is recognized by the identity of its peer endpoint, as {@link
 * DefaultValues} does for defaults. Thread-safe.
 */
@Internal
public final class TrustedNetwork {
  /** Bounded by the number of peer endpoints that this process has configured. */
  private static final Map<Endpoint, Endpoint> INSTANCES = new ConcurrentHashMap<>();

  private TrustedNetwork() {}

  /** Returns the instance that marks an endpoint as one on a trusted network. */
  static Endpoint mark(Endpoint listen) {
    return INSTANCES.computeIfAbsent(listen, first -> new Endpoint(first.host(), first.port()));
  }

  /** Returns whether the setting is true. */
  @SuppressWarnings("ReferenceEquality")
  public static boolean isDeclared(ClusterConfig cluster) {
    return INSTANCES.get(cluster.listen()) == cluster.listen();
  }
}
