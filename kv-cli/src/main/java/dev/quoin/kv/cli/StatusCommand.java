package dev.quoin.kv.cli;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.ClusterAdmin;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.server.backup.NodeBackups;
import dev.quoin.kv.spi.message.ClusterStatus;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.ShardMap;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code kv status}: how a cluster is doing, or what a node says that is its own store. */
@Command(
    name = "status",
    description = {
      "Shows the nodes of a cluster, who leads which group, and how far each replica is; with"
          + " -w table a line for each replica. Of a node that is its own store: what it says."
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
    new ClusterStatusReport(ClusterStatus.of(map, admin.replicas()), terminal()).print(form);
    if (form != OutputForm.JSON) {
      nodeViews(admin, map);
    }
  }

  /** Each node sees an eventual pool in its own way, and only one knows of the backups. */
  private void nodeViews(ClusterAdmin admin, ShardMap map) throws IOException {
    Map<String, String> said = new LinkedHashMap<>();
    for (String node : map.nodes().keySet()) {
      try {
        admin
            .describe(node)
            .forEach(
                (name, fact) -> {
                  if (name.startsWith(PoolMode.FACT)) {
                    String pool = name.substring(PoolMode.FACT.length());
                    said.put("pool %s, as %s sees it".formatted(pool, node), fact);
                  } else if (name.startsWith(NodeBackups.FACT)) {
                    said.put("%s (%s)".formatted(name.replace('_', ' '), node), fact);
                  }
                });
      } catch (KvException e) {
        // One that does not answer is told of above.
      }
    }
    if (!said.isEmpty()) {
      terminal().out().println();
      said.forEach((what, fact) -> terminal().out().println(what + ": " + fact));
    }
  }

  private void alone(Map<String, String> facts) throws IOException {
    StringBuilder text = new StringBuilder();
    facts.forEach((name, value) -> text.append(name).append(": ").append(value).append('\n'));
    answers().done(text.toString().strip(), new LinkedHashMap<>(facts));
  }
}
