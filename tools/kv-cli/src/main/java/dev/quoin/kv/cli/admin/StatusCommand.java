package dev.quoin.kv.cli.admin;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.command.NodeAdminCommand;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.client.ClusterAdmin;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.spi.message.ClusterStatus;
import dev.quoin.kv.spi.routing.ShardMap;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;

@Command(
    name = "status",
    description = {
      "Show the status of a cluster or a standalone node.",
      "For a cluster, shows how full each node is, the leader of each group and the lag of each replica. Use -w"
          + " table for one row per replica.",
      "Exits with 3 if the cluster has no majority.",
      "In JSON, memory and disk are objects with usedBytes, limitBytes, percent and state."
          + " The state is ok, low from 80 percent, or full. A node that keeps no index on the"
          + " heap has no field for memory, and the table shows a hyphen.",
      "Warns 14 days before a certificate expires. This command and the alerts cover every"
          + " certificate in a node's TLS and JWKS files, even an unused CA, but not those of"
          + " clients or the JVM's trust store."
    })
public final class StatusCommand extends NodeAdminCommand {
  StatusCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  protected void run(KvClient client) throws IOException {
    ClusterAdmin admin = client.admin();
    ShardMap map;
    try {
      map = admin.map();
    } catch (KvException e) {
      if (!e.isUnsupportedOperation()) {
        throw e;
      }
      printStandalone(client.describe());
      return;
    }
    ClusterStatus status = ClusterStatus.of(map, admin.replicas());
    NodeReports reports = NodeReports.collect(admin, status);
    new ClusterStatusReport(status, reports, terminal()).print(format);
    checkMajority(status, reports);
  }

  private static void checkMajority(ClusterStatus status, NodeReports reports) {
    List<String> members =
        status.map().nodes().keySet().stream()
            .filter(node -> !reports.state(node).equals(NodeReports.JOINING))
            .toList();
    long silent = members.stream().filter(status.silent()::contains).count();
    ClusterStatus.Group catalog = status.groups().get(CatalogState.CATALOG_GROUP);
    boolean hasLeader = catalog != null && catalog.leader() != null;
    // With one of three or more nodes down, a missing leader just means an election.
    boolean isElection = silent < 2 && 2 * silent < members.size();
    if (2 * silent > members.size() || !(hasLeader || isElection)) {
      throw KvException.notApplied(
          ErrorCode.UNAVAILABLE,
          "no majority: %s of %s nodes are not responding; see entry 3 of docs/guides/operations.md"
              .formatted(silent, members.size()));
    }
  }

  private void printStandalone(Map<String, String> fields) throws IOException {
    StringBuilder text = new StringBuilder();
    fields.forEach((name, value) -> text.append(name).append(": ").append(value).append('\n'));
    printer().result(text.toString().strip(), new LinkedHashMap<>(fields));
  }
}
