package dev.quoin.kv.cluster.membership;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.ClusterOptions;
import dev.quoin.kv.cluster.ClusterOptions.InitialLayout;
import dev.quoin.kv.cluster.catalog.CatalogCommand.Bootstrap;
import dev.quoin.kv.cluster.catalog.CatalogCommand.CreateKeyspace;
import dev.quoin.kv.cluster.catalog.CatalogCommand.CreatePool;
import dev.quoin.kv.cluster.catalog.CatalogCommand.NewNode;
import dev.quoin.kv.cluster.catalog.Levels;
import dev.quoin.kv.cluster.placement.PlacedGroup;
import dev.quoin.kv.cluster.placement.Placement;
import dev.quoin.kv.cluster.placement.Topology;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Builds the first command of the catalog, which the catalog's first leader proposes. */
public final class CatalogBootstrap {
  private CatalogBootstrap() {}

  /**
   * Returns the encoded command that creates the cluster described by {@code founding}.
   *
   * @param others the latest heartbeats of the other founders; a founder without one is assumed to
   *     support only the first feature level
   */
  public static Bytes command(
      FoundingRecord founding,
      ClusterOptions options,
      String engine,
      Map<String, NodeHeartbeat> others) {
    List<NewNode> nodes = new ArrayList<>();
    List<String> ids = new ArrayList<>();
    founding
        .disks()
        .forEach((name, disk) -> {
          Endpoint at = options.founders().get(name);
          Map<String, Endpoint> endpoints = at == null ? Map.of() : Map.of(NodeAddresses.PEER, at);
          NodeHeartbeat heartbeat = others.get(name);
          int level =
              name.equals(options.node())
                  ? Feature.LATEST_LEVEL
                  : heartbeat == null ? Feature.MIN_LEVEL : heartbeat.featureLevel();
          nodes.add(new NewNode(name, disk, level, endpoints));
          ids.add(name + "#1");
        });
    int lowestLevel = nodes.stream().mapToInt(NewNode::featureLevel).min().orElseThrow();
    InitialLayout first = options.first();
    List<PlacedGroup> groups = new ArrayList<>();
    for (long group = 1; group <= first.shards(); group++) {
      groups.add(new PlacedGroup(group, InitialLayout.NAME, List.of()));
    }
    List<List<String>> shards =
        Placement.place(groups, Topology.of(ids, Placement.COPIES)).stream()
            .map(PlacedGroup::replicas)
            .toList();
    return new Bootstrap(
            founding.clusterId(),
            nodes,
            founding.catalog(),
            new CreatePool(InitialLayout.NAME, engine, shards),
            new CreateKeyspace(
                InitialLayout.NAME,
                InitialLayout.NAME,
                RouteRule.tag(),
                Levels.keyLimit(first.limits(), lowestLevel),
                first.limits().valueBytes()))
        .encode();
  }
}
