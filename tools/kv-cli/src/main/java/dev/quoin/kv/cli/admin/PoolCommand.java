package dev.quoin.kv.cli.admin;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.command.NodeAdminCommand;
import dev.quoin.kv.cli.command.RowPrinter;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.cluster.placement.Placement;
import dev.quoin.kv.cluster.recovery.RouteChanges;
import dev.quoin.kv.internal.status.Facts;
import dev.quoin.kv.internal.status.StatusFacts;
import dev.quoin.kv.spi.message.ClusterStatus;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.ShardMap;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "pool",
    mixinStandardHelpOptions = true,
    description = {
      "Create, list and split pools.",
      "A pool is a set of shards that are spread over all nodes and share a replication mode. Use"
          + " 'kv keyspace create --pool' to create a keyspace in a pool."
    },
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {PoolCommand.Create.class, PoolCommand.ListAll.class, PoolCommand.Split.class})
public final class PoolCommand {
  @Command(name = "create", description = "Create a pool.")
  static final class Create extends NodeAdminCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the pool.")
    String name = "";

    @Option(
        names = "--mode",
        paramLabel = "MODE",
        defaultValue = "raft",
        description =
            "Replication mode: raft (writes are ordered and committed by a majority) or eventual"
                + " (any replica accepts writes, and the last write wins) (default:"
                + " ${DEFAULT-VALUE}).")
    String mode = "raft";

    @Option(
        names = "--shards",
        paramLabel = "N",
        description = "Number of shards (default: the same as the first pool).")
    @Nullable Integer shards;

    @Option(
        names = "--engine",
        paramLabel = "ENGINE",
        defaultValue = "",
        description =
            "Storage engine of the replicas. Must be the engine of the nodes, which is the"
                + " default.")
    String engine = "";

    @Option(
        names = "--replicas",
        paramLabel = "N",
        defaultValue = "3",
        description =
            "Replicas of each shard: 3, or in raft mode 5, which tolerates the loss of two nodes (default: ${DEFAULT-VALUE}).")
    int replicas = ClusterStatus.COPIES;

    Create(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(KvClient client) throws IOException {
      if (shards != null && shards < 1) {
        throw new UsageException("--shards: " + shards + " (expected: at least 1)");
      }
      if (replicas == ClusterStatus.COPIES) {
        client.admin().createPool(name, PoolMode.of(mode), shards == null ? 0 : shards, engine);
      } else if (replicas == Placement.MAX_COPIES && PoolMode.of(mode) == PoolMode.RAFT) {
        if (!engine.isEmpty() && !engine.equals(client.describe().get("engine"))) {
          throw new UsageException("--engine: " + engine + " (expected: the engine of the nodes)");
        }
        client.admin().createPool(name, shards == null ? 0 : shards, replicas);
      } else {
        throw new UsageException("--replicas: " + replicas + " (expected: 3, or 5 in raft mode)");
      }
      printer().result("OK", Map.of("created", name));
    }
  }

  @Command(name = "list", description = "List pools.")
  static final class ListAll extends NodeAdminCommand {
    ListAll(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(KvClient client) throws IOException {
      ShardMap map = client.admin().map();
      StatusFacts facts = new StatusFacts(client.describe());
      RowPrinter rows = new RowPrinter(format, terminal(), "pool", "mode", "shards", "keyspaces");
      for (ShardMap.Pool pool : map.pools().values()) {
        PoolMode mode = facts.isEventual(pool.name()) ? PoolMode.EVENTUAL : PoolMode.RAFT;
        long keyspaces =
            map.keyspaces().values().stream()
                .filter(each -> each.pool().equals(pool.name()))
                .count();
        rows.add(pool.name(), mode, pool.shards().size(), keyspaces);
      }
      rows.end();
    }
  }

  @Command(
      name = "split",
      description = {
        "Double the number of shards of a pool in raft mode, while it keeps serving.",
        "Copies all of the pool's data, and shows the progress. The split continues if this command is interrupted.",
        "Bulk writes may slow down. A split does not end while the writes are faster than"
            + " it copies them, as with an uninterrupted load of values above 2 MiB. 'kv status'"
            + " and the log call it overdue once that has lasted longer than its scan, and at"
            + " least 30 seconds.",
        "The old shards are kept for five minutes. They are neither moved nor repaired, so"
            + " a drain waits for them. Afterwards, a watch that resumes from before the split"
            + " fails with HISTORY_GONE. The next backup copies the pool in full."
      })
  static final class Split extends NodeAdminCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the pool.")
    String name = "";

    @Option(
        names = "--cancel",
        description = "Cancel the pool's split. This is possible until its new shards serve.")
    boolean cancel;

    @Option(names = "--no-wait", description = "Return as soon as the split has started.")
    boolean noWait;

    @Option(
        names = "--to",
        paramLabel = "N",
        description =
            "The number of shards after the split. Makes the command safe to repeat: it does nothing if the pool has them.")
    @Nullable Integer to;

    Split(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(KvClient client) throws IOException {
      if (cancel) {
        client.admin().cancelSplit(name);
        printer().result("OK", Map.of("cancelled", name));
        return;
      }
      int before = shards(client);
      if (to != null && to != before && to != 2 * before) {
        throw new UsageException(
            "--to: %s (expected: %s, because a split doubles the pool's %s shards)"
                .formatted(to, 2 * before, before));
      }
      if (to != null && to == before) {
        printer()
            .result(
                "pool %s already has %s shards".formatted(name, before),
                Map.of("pool", name, "shards", before));
        return;
      }
      client.admin().splitPool(name, before);
      String confined =
          RouteChanges.advice(
              client.admin().map().keyspaces().values().stream()
                  .filter(keyspace -> keyspace.pool().equals(name))
                  .toList());
      if (confined != null) {
        terminal().err().println("kv: " + confined);
      }
      if (!noWait) {
        Polling.await(terminal(), () -> progress(client, before));
      }
      printer()
          .result(
              "pool %s %s %s shards"
                  .formatted(name, noWait ? "is splitting into" : "now has", 2 * before),
              Map.of("pool", name, "shards", 2 * before));
    }

    private int shards(KvClient client) {
      ShardMap.Pool pool = client.admin().map().pools().get(name);
      if (pool == null) {
        throw KvException.notApplied(
            ErrorCode.NOT_FOUND, "pool " + name + " does not exist; see kv pool list");
      }
      return pool.shards().size();
    }

    private @Nullable String progress(KvClient client, int before) {
      StatusFacts catalog = CatalogFacts.of(client);
      ShardMap map = client.admin().map();
      if (Objects.requireNonNull(map.pools().get(name)).shards().size() > before) {
        return null;
      }
      // Only facts and a map of the same epoch prove that the split has ended without a cutover.
      if (!catalog.isSplitting(name) && catalog.epoch() == map.epoch()) {
        throw KvException.notApplied(
            ErrorCode.CANCELLED,
            "the split of pool %s was cancelled, by an operator or because a node ran short of memory or disk space; see kv status"
                .formatted(name));
      }
      return catalog.withPrefix(Facts.SPLIT).getOrDefault(name, "splitting");
    }
  }
}
