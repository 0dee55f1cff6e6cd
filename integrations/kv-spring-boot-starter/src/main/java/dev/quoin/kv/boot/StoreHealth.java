package dev.quoin.kv.boot;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.spi.message.ClusterStatus;
import dev.quoin.kv.spi.routing.ShardMap;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The result of a health check, which is independent of the version of Spring Boot. */
record StoreHealth(boolean isUp, Map<String, Object> details) {
  /**
   * By default, the client leaves a node that accepts no connection for one second, and reports
   * that attempt as UNAVAILABLE. This timeout must leave time to try another node afterwards, or
   * one paused node would look like an outage.
   */
  private static final Duration RECONNECT_TIMEOUT = Duration.ofMillis(1500);

  /** A member that cannot serve is down at once, because asking its cluster would time out. */
  static StoreHealth of(Kv kv, @Nullable Membership member) {
    if (member == null) {
      return of(kv);
    }
    String problem = member.problem().get().orElse(null);
    StoreHealth cluster =
        problem == null ? of(kv) : new StoreHealth(false, Map.of("error", problem));
    Map<String, Object> details = new TreeMap<>(cluster.details);
    details.put("member", member.name());
    return new StoreHealth(cluster.isUp, details);
  }

  static StoreHealth of(Kv kv) {
    try {
      if (kv instanceof KvClient client) {
        return of(client);
      }
      var _ = kv.keyspace(Kv.DEFAULT_KEYSPACE).get(Bytes.utf8("health"));
      return new StoreHealth(true, Map.of("store", "embedded"));
    } catch (KvException e) {
      return new StoreHealth(false, Map.of("error", e.code() + ": " + e.getMessage()));
    }
  }

  private static StoreHealth of(KvClient client) {
    ShardMap map;
    try {
      map = map(client);
    } catch (KvException e) {
      if (e.isUnsupportedOperation()) {
        return new StoreHealth(true, Map.of("store", "standalone"));
      }
      throw e;
    }
    ClusterStatus status = ClusterStatus.of(map, client.admin().replicas());
    List<Long> unavailable =
        status.servingGroups().stream()
            .filter(group -> !isAvailable(group))
            .map(ClusterStatus.Group::number)
            .toList();
    return new StoreHealth(
        unavailable.isEmpty() && !map.pools().isEmpty(),
        Map.of(
            "store",
            "cluster",
            "nodes",
            map.nodes().size(),
            "unreachableNodes",
            status.silent(),
            "unavailableGroups",
            unavailable));
  }

  /**
   * Does not wait for stopped nodes to restart. A node that is only slow gets the client's whole
   * timeout, so that one paused node does not take the application out of service.
   */
  private static ShardMap map(KvClient client) {
    if (client.keyspace(Kv.DEFAULT_KEYSPACE).timeout().compareTo(RECONNECT_TIMEOUT) > 0) {
      try {
        return client.admin().withTimeout(RECONNECT_TIMEOUT).map();
      } catch (KvException e) {
        if (e.code() == ErrorCode.UNAVAILABLE || !e.code().isRetryable()) {
          throw e;
        }
      }
    }
    return client.admin().map();
  }

  private static boolean isAvailable(ClusterStatus.Group group) {
    long reporting = group.members().stream().filter(group.replicas()::containsKey).count();
    return 2 * reporting > group.members().size() && group.leader() != null;
  }
}
