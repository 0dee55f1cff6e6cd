package dev.quoin.kv.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.core.export.KeyspaceDefinition;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RouteChangesTest {
  @ParameterizedTest
  @CsvSource({"users, true", "locks, false", "quoin.security, false"})
  void onlyKeyspacesOfTheApplicationAreSpread(String name, boolean isSpread) {
    KeyspaceRoute keyspace = new KeyspaceRoute(name, 2, "default", RouteRule.single(), 100, 100);
    KeyspaceDefinition changed =
        new RouteChanges(Map.of(RouteChanges.SINGLE_SHARD, RouteRule.whole()))
            .changed(new KeyspaceDefinition(keyspace, 0, Capacity.UNLIMITED), "default");

    assertThat(changed.route().rule()).isEqualTo(isSpread ? RouteRule.whole() : RouteRule.single());
    assertThat(RouteChanges.advice(List.of(keyspace)) != null)
        .as("advises another route")
        .isEqualTo(isSpread);
  }
}
