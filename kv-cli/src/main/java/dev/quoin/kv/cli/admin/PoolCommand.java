package dev.quoin.kv.cli.admin;

import dev.quoin.kv.cli.command.NodeAdminCommand;
import dev.quoin.kv.cli.command.RowPrinter;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.ShardMap;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "pool",
    mixinStandardHelpOptions = true,
    description = {
      "Create and list pools.",
      "A pool is a set of shards that are spread over all nodes and share a replication mode. Use"
          + " 'kv keyspace create --pool' to create a keyspace in a pool."
    },
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {PoolCommand.Create.class, PoolCommand.ListAll.class})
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

    Create(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(KvClient client) throws IOException {
      if (shards != null && shards < 1) {
        throw new UsageException("--shards: " + shards + " (expected: at least 1)");
      }
      client.admin().createPool(name, PoolMode.of(mode), shards == null ? 0 : shards, engine);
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
      Map<String, String> fields = client.describe();
      RowPrinter rows = new RowPrinter(format, terminal(), "pool", "mode", "shards", "keyspaces");
      for (ShardMap.Pool pool : map.pools().values()) {
        PoolMode mode =
            fields.containsKey(PoolMode.FACT + pool.name()) ? PoolMode.EVENTUAL : PoolMode.RAFT;
        long keyspaces =
            map.keyspaces().values().stream()
                .filter(each -> each.pool().equals(pool.name()))
                .count();
        rows.add(pool.name(), mode, pool.shards().size(), keyspaces);
      }
      rows.end();
    }
  }
}
