package dev.quoin.kv.cli.admin;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.StoreAdminCommand;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.internal.status.StatusFacts;
import java.io.IOException;
import java.time.Duration;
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
      "With --data, compacts a local store that no other process has open.",
      "LMDB reuses the space, but its file does not shrink. In JSON, compacted lists the"
          + " nodes, if any."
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
    StatusFacts own = new StatusFacts(client.describe());
    boolean isCluster = own.epoch() >= 0;
    List<String> names =
        node != null
            ? List.of(node)
            : isCluster ? List.copyOf(client.admin().map().nodes().keySet()) : List.of(own.node());
    for (String name : names) {
      if (isCluster || node != null) {
        compact(name, () -> client.admin().compact(name), () -> client.admin().describe(name));
      } else {
        compact(name, () -> client.admin().compact(), client::describe);
      }
    }
    printer().result("OK", Map.of("compacted", String.join(",", names)));
  }

  private void compact(String name, Runnable request, Supplier<Map<String, String>> facts) {
    Duration uptime = new StatusFacts(facts.get()).uptime();
    request.run();
    long requestedNanos = System.nanoTime();
    Polling.await(
        terminal(),
        () -> {
          Duration elapsed = Duration.ofNanos(System.nanoTime() - requestedNanos);
          // Unlike their sum, the larger of the two is not sensitive to the drift between clocks.
          return progress(
              name, new StatusFacts(facts.get()), elapsed.compareTo(uptime) > 0 ? elapsed : uptime);
        });
  }

  /**
   * Returns null once the compaction has finished.
   *
   * @param minUptime how long the node has at least been running, unless it has restarted
   */
  static @Nullable String progress(String name, StatusFacts facts, Duration minUptime) {
    StatusFacts.Compaction compaction = facts.compaction();
    if (compaction.failure() != null) {
      throw KvException.notApplied(
          ErrorCode.IO_ERROR, "the compaction of node " + name + " " + compaction.failure());
    }
    if (compaction.isRunning()) {
      return "compacting " + name;
    }
    // A restarted node reports no compaction either. Its uptime is rounded down to seconds.
    if (facts.uptime().plusSeconds(1).compareTo(minUptime) < 0) {
      throw KvException.notApplied(
          ErrorCode.CANCELLED,
          "node %s restarted during its compaction; run kv compact again".formatted(name));
    }
    return null;
  }
}
