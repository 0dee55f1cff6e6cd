package dev.quoin.kv.consensus.cluster.membership;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.catalog.CatalogCommand.Bootstrap;
import dev.quoin.kv.consensus.catalog.CatalogCommand.CreateKeyspace;
import dev.quoin.kv.consensus.catalog.CatalogCommand.CreatePool;
import dev.quoin.kv.consensus.catalog.CatalogCommand.NewNode;
import dev.quoin.kv.consensus.catalog.FeatureLevel;
import dev.quoin.kv.consensus.cluster.ClusterOptions;
import dev.quoin.kv.consensus.cluster.ClusterOptions.First;
import dev.quoin.kv.consensus.placement.PlacedGroup;
import dev.quoin.kv.consensus.placement.Placement;
import dev.quoin.kv.core.operation.CommandCodec;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The first entry of the catalog, which whoever leads it first proposes. */
public final class Bootstrapping {
  private Bootstrapping() {}

  /**
   * Returns the command that makes the cluster which was agreed on.
   *
   * @param others what the other founders last said of themselves, as far as they are there
   */
  public static Bytes command(
      Founding founding, ClusterOptions options, String engine, Map<String, NodeHeartbeat> others) {
    List<NewNode> nodes = new ArrayList<>();
    List<String> ids = new ArrayList<>();
    founding
        .disks()
        .forEach(
            (name, disk) -> {
              Endpoint at = options.founders().get(name);
              Map<String, Endpoint> endpoints =
                  at == null ? Map.of() : Map.of(NodeAddresses.PEER, at);
              NodeHeartbeat greeting = others.get(name);
              int level =
                  name.equals(options.node())
                      ? FeatureLevel.LATEST
                      : greeting == null ? FeatureLevel.FIRST : greeting.featureLevel();
              nodes.add(new NewNode(name, disk, level, endpoints));
              ids.add(name + "#1");
            });
    First first = options.first();
    List<PlacedGroup> groups = new ArrayList<>();
    for (long group = 1; group <= first.shards(); group++) {
      groups.add(new PlacedGroup(group, First.NAME, List.of()));
    }
    List<List<String>> shards =
        Placement.place(groups, ids, Placement.COPIES).stream().map(PlacedGroup::replicas).toList();
    return new Bootstrap(
            founding.clusterId(),
            nodes,
            founding.catalog(),
            new CreatePool(First.NAME, engine, shards),
            new CreateKeyspace(
                First.NAME,
                First.NAME,
                RouteRule.tag(),
                CommandCodec.MAX_KEY_BYTES,
                first.valueLimitBytes()))
        .encode();
  }
}
