package dev.quoin.kv.cli.admin;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.command.NodeAdminCommand;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.RowPrinter;
import dev.quoin.kv.cli.command.StoreAdminCommand;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "keyspace",
    mixinStandardHelpOptions = true,
    description = {
      "Create, list and drop keyspaces.",
      "Writing to a keyspace that does not exist also creates it. In a cluster, such a keyspace is"
          + " confined to one shard."
    },
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      KeyspaceCommand.Create.class,
      KeyspaceCommand.ListAll.class,
      KeyspaceCommand.Drop.class
    })
public final class KeyspaceCommand {
  @Command(
      name = "create",
      description = {
        "Create a keyspace.",
        "The route rule selects the part of a key that determines its shard, and cannot be"
            + " changed later. All keys in a batch must have the same route."
      })
  static final class Create extends NodeAdminCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the keyspace.")
    String name = "";

    @Option(
        names = "--pool",
        paramLabel = "NAME",
        defaultValue = "",
        description = "Pool that stores the keyspace (default: the first pool).")
    String pool = "";

    @Option(
        names = "--route",
        paramLabel = "RULE",
        defaultValue = "whole",
        description =
            "Routing rule: whole (the entire key), tag (the part between { and }), prefix:LENGTH,"
                + " or single (all keys in one shard) (default: ${DEFAULT-VALUE}).")
    String route = "whole";

    Create(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(KvClient client) throws IOException {
      RouteRule rule = RouteRule.parse(route);
      client.admin().createKeyspace(name, pool, rule);
      printer().result("OK", Map.of("created", name));
    }
  }

  @Command(name = "list", description = "List keyspaces.")
  static final class ListAll extends StoreAdminCommand {
    ListAll(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(OpenStore opened) throws IOException {
      Map<String, ShardMap.KeyspaceRoute> routes = routes(opened.kv());
      if (routes == null) {
        RowPrinter rows = new RowPrinter(format, terminal(), "keyspace");
        for (String name : opened.kv().keyspaces()) {
          rows.add(name);
        }
        rows.end();
        return;
      }
      RowPrinter rows = new RowPrinter(format, terminal(), "keyspace", "pool", "route");
      for (ShardMap.KeyspaceRoute each : routes.values()) {
        rows.add(each.name(), each.pool(), each.rule());
      }
      rows.end();
    }

    /** Returns the routes by keyspace name, or null if the store is not a cluster. */
    private static @Nullable Map<String, ShardMap.KeyspaceRoute> routes(Kv kv) {
      if (!(kv instanceof KvClient client)) {
        return null;
      }
      try {
        return client.admin().map().keyspaces();
      } catch (KvException e) {
        if (e.code() != ErrorCode.UNSUPPORTED) {
          throw e;
        }
        return null;
      }
    }
  }

  @Command(name = "drop", description = "Drop a keyspace and delete all its entries.")
  static final class Drop extends StoreAdminCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the keyspace.")
    String name = "";

    Drop(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(OpenStore opened) throws IOException {
      if (opened.embedded() != null) {
        opened.embedded().dropKeyspace(name);
      } else {
        ((KvClient) opened.kv()).admin().dropKeyspace(name);
      }
      printer().result("OK", Map.of("dropped", name));
    }
  }
}
