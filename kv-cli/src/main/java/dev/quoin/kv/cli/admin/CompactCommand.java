package dev.quoin.kv.cli.admin;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.StoreAdminCommand;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.spi.message.ClusterStatus;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "compact",
    description = {
      "Reclaim the disk space of deleted and overwritten entries now.",
      "Compacts one node at a time, and waits until it is done. The nodes keep serving.",
      "With --data, compacts a local store that no other process has open."
    })
public final class CompactCommand extends StoreAdminCommand {
  @Option(
      names = "--node",
      paramLabel = "NAME",
      description = "Compact only this node of a cluster (default: all nodes).")
  @Nullable String node;

  CompactCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  protected void run(OpenStore opened) throws IOException {
    EmbeddedKv local = opened.embedded();
    if (local == null) {
      compactNodes((KvClient) opened.kv());
      return;
    }
    if (node != null) {
      throw new UsageException("--node requires a cluster; omit it to compact a local store");
    }
    local.compact();
    // The field lists the names of nodes, and a local store has none.
    printer().result("OK", Map.of("compacted", ""));
  }

  private void compactNodes(KvClient client) throws IOException {
    Map<String, String> own = client.describe();
    boolean isCluster = own.containsKey("epoch");
    List<String> names =
        node != null
            ? List.of(node)
            : isCluster
                ? List.copyOf(client.admin().map().nodes().keySet())
                : List.of(own.getOrDefault("node", ""));
    for (String name : names) {
      if (isCluster || node != null) {
        client.admin().compact(name);
        await(name, () -> client.admin().describe(name));
      } else {
        client.admin().compact();
        await(name, client::describe);
      }
    }
    printer().result("OK", Map.of("compacted", String.join(",", names)));
  }

  private void await(String name, Supplier<Map<String, String>> facts) {
    Polling.await(
        terminal(),
        () -> {
          String state = facts.get().get(ClusterStatus.COMPACTION_FACT);
          if (state != null && !state.equals("running")) {
            throw KvException.notApplied(
                ErrorCode.IO_ERROR, "the compaction of node " + name + " " + state);
          }
          return state == null ? null : "compacting " + name;
        });
  }
}
