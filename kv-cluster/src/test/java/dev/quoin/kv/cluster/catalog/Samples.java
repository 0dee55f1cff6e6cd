package dev.quoin.kv.cluster.catalog;

import dev.quoin.kv.cluster.catalog.CatalogCommand.Bootstrap;
import dev.quoin.kv.cluster.catalog.CatalogCommand.CreateKeyspace;
import dev.quoin.kv.cluster.catalog.CatalogCommand.CreatePool;
import dev.quoin.kv.cluster.catalog.CatalogCommand.NewNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RegisterNode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Sample catalogs and commands. */
final class Samples {
  static final int LEVEL = 1;

  private Samples() {}

  static Map<String, Endpoint> endpoints(String node) {
    return Map.of("native", new Endpoint(node, 7400), "peer", new Endpoint(node, 7500));
  }

  static Bootstrap bootstrap(int nodes, int shards) {
    List<NewNode> first = new ArrayList<>();
    List<String> ids = new ArrayList<>();
    for (int i = 1; i <= nodes; i++) {
      first.add(new NewNode("n" + i, i, LEVEL, endpoints("n" + i)));
      ids.add("n" + i + "#1");
    }
    List<List<String>> replicas = new ArrayList<>();
    for (int i = 0; i < shards; i++) {
      replicas.add(ids.subList(0, Math.min(3, nodes)));
    }
    return new Bootstrap(
        "sample",
        first,
        ids.subList(0, Math.min(3, nodes)),
        new CreatePool("main", "mmap", replicas),
        keyspace("default"));
  }

  static CreateKeyspace keyspace(String name) {
    return new CreateKeyspace(name, "main", RouteRule.tag(), 480, 1 << 20);
  }

  static RegisterNode register(String name, int incarnation, long disk) {
    return new RegisterNode(name, incarnation, disk, LEVEL, endpoints(name));
  }

  /** A catalog of three nodes and two shards. */
  static Catalog catalog() {
    Catalog catalog = new Catalog();
    execute(catalog, bootstrap(3, 2));
    return catalog;
  }

  static CatalogResult execute(Catalog catalog, CatalogCommand command) {
    return CatalogResult.decode(catalog.apply(catalog.appliedIndex() + 1, command.encode()));
  }

  /** Applies a command that must be accepted, and returns the number in its result. */
  static long accepted(Catalog catalog, CatalogCommand command) {
    CatalogResult result = execute(catalog, command);
    if (result instanceof CatalogResult.Accepted accepted) {
      return accepted.number();
    }
    throw new AssertionError(command + ": " + result);
  }
}
