package dev.quoin.kv.cli.command;

import dev.quoin.kv.cluster.recovery.RouteChanges;
import dev.quoin.kv.spi.routing.RouteRule;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Option;

/** The option that changes the route rules of the keyspaces that a command copies. */
public final class RouteOption {
  @Option(
      names = "--route",
      paramLabel = "[KEYSPACE=]RULE",
      split = ",",
      description =
          "New route rule of a keyspace: whole, tag, prefix:LENGTH, tuple or single. Without a name, of"
              + " all keyspaces that have the rule single, except locks and quoin.security."
              + " May be repeated.")
  List<String> routes = List.of();

  /** Parses the option's values. */
  public RouteChanges changes() {
    Map<String, RouteRule> rules = new TreeMap<>();
    for (String route : routes) {
      int equals = route.indexOf('=');
      String name = equals < 0 ? RouteChanges.SINGLE_SHARD : route.substring(0, equals);
      if (rules.put(name, RouteRule.parse(route.substring(equals + 1))) != null) {
        throw new UsageException(
            "--route: %s (expected: one rule for each keyspace)"
                .formatted(String.join(",", routes)));
      }
    }
    return new RouteChanges(rules);
  }
}
