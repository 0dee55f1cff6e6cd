package dev.quoin.kv.redis;

import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import java.time.Duration;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** The Redis clients that Spring supports, configured as in the guide. */
enum Driver {
  LETTUCE,
  JEDIS;

  record Connections(RedisConnectionFactory factory, Runnable destroy) implements AutoCloseable {
    @Override
    public void close() {
      destroy.run();
    }
  }

  Connections connect(Servers servers, boolean inClusterMode) {
    var first = new RedisStandaloneConfiguration(Servers.HOST, servers.ports().get(0));
    var all =
        new RedisClusterConfiguration(
            servers.ports().stream().map(port -> Servers.HOST + ":" + port).toList());
    if (this == JEDIS) {
      var factory =
          inClusterMode ? new JedisConnectionFactory(all) : new JedisConnectionFactory(first);
      factory.afterPropertiesSet();
      return new Connections(factory, factory::destroy);
    }
    var factory =
        inClusterMode
            ? new LettuceConnectionFactory(all, refreshing())
            : new LettuceConnectionFactory(first);
    factory.afterPropertiesSet();
    return new Connections(factory, factory::destroy);
  }

  private static LettuceClientConfiguration refreshing() {
    var refresh =
        ClusterTopologyRefreshOptions.builder()
            .enablePeriodicRefresh(Duration.ofSeconds(2))
            .build();
    return LettuceClientConfiguration.builder()
        .commandTimeout(Duration.ofSeconds(5))
        .clientOptions(ClusterClientOptions.builder().topologyRefreshOptions(refresh).build())
        .build();
  }
}
