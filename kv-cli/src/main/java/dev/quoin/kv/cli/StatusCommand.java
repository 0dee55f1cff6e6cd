package dev.quoin.kv.cli;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.ClusterAdmin;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.spi.message.ClusterStatus;
import dev.quoin.kv.spi.routing.ShardMap;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code kv status}: how a cluster is doing, or what a node says that is its own store. */
@Command(
    name = "status",
    description = {
      "Shows the nodes of a cluster, who leads which group, and how far each replica is; with"
          + " -w table a line for each replica. Of a node that is its own store: what it says.",
      "Exits with 3 if the cluster has no majority."
    },
    sortOptions = false)
final class StatusCommand extends NodeAdminCommand {
  StatusCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  void run(KvClient client) throws IOException {
    ClusterAdmin admin = client.admin();
    ShardMap map;
    try {
      map = admin.map();
    } catch (KvException e) {
      if (e.code() != ErrorCode.UNSUPPORTED) {
        throw e;
      }
      alone(client.describe());
      return;
    }
    ClusterStatus status = ClusterStatus.of(map, admin.replicas());
    NodeViews views = NodeViews.ask(admin, status);
    new ClusterStatusReport(status, views, terminal()).print(form);
    checkMajority(status, views);
  }

  private static void checkMajority(ClusterStatus status, NodeViews views) {
    List<String> members =
        status.map().nodes().keySet().stream()
            .filter(node -> !views.state(node).equals(NodeViews.JOINING))
            .toList();
    long silent = members.stream().filter(status.silent()::contains).count();
    ClusterStatus.Group catalog = status.groups().get(CatalogState.CATALOG_GROUP);
    boolean isLed = catalog != null && catalog.leader() != null;
    // With one silent node of three or more, a missing leader is only an election.
    boolean isElection = silent < 2 && 2 * silent < members.size();
    if (2 * silent > members.size() || !(isLed || isElection)) {
      throw KvException.notApplied(
          ErrorCode.UNAVAILABLE,
          "no majority: %s of %s nodes do not answer; see entry 3 of docs/operations.md"
              .formatted(silent, members.size()));
    }
  }

  private void alone(Map<String, String> facts) throws IOException {
    StringBuilder text = new StringBuilder();
    facts.forEach((name, value) -> text.append(name).append(": ").append(value).append('\n'));
    answers().done(text.toString().strip(), new LinkedHashMap<>(facts));
  }
}
