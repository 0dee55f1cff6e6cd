package dev.quoin.kv.cli.admin;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Usage;
import dev.quoin.kv.cli.command.Definitions;
import dev.quoin.kv.cli.command.NodeAdminCommand;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.RowPrinter;
import dev.quoin.kv.cli.command.StoreAdminCommand;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.cli.data.CountCommand;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.export.KeyspaceDefinition;
import dev.quoin.kv.internal.status.Facts;
import dev.quoin.kv.internal.status.StatusFacts;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "keyspace",
    mixinStandardHelpOptions = true,
    description = {
      "Create, list and drop keyspaces, and limit their size.",
      "Writing to a keyspace that does not exist also creates it. In a cluster, such a keyspace is"
          + " confined to one shard."
    },
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      KeyspaceCommand.Create.class,
      KeyspaceCommand.ListAll.class,
      KeyspaceCommand.Drop.class,
      KeyspaceCommand.Quota.class,
      CapacityCommand.class,
      LimitsCommand.class
    })
public final class KeyspaceCommand {
  private static final Pattern SIZE =
      Pattern.compile("(\\d{1,15}(?:\\.\\d{1,3})?) ?(?:([kmgt])(i?)(b?)|b?)");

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
        defaultValue = "tag",
        description =
            "Routing rule: whole (the entire key), tag (the part between { and }, or else the entire key), prefix:LENGTH, tuple (the first component of a tuple key),"
                + " or single (all keys in one shard) (default: ${DEFAULT-VALUE}).")
    String route = "";

    Create(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(KvClient client) throws IOException {
      client.admin().createKeyspace(name, pool, RouteRule.parse(route));
      printer().result("OK", Map.of("created", name));
    }
  }

  @Command(name = "list", description = "List keyspaces.")
  static final class ListAll extends StoreAdminCommand {
    @Option(names = "--long", description = "Show the pool, route, quota and capacity of each.")
    boolean detailed;

    @Option(
        names = "--sizes",
        description =
            "Show the number of entries in each, and the size of their keys and values. The store reads all entries for this.")
    boolean withSizes;

    ListAll(Terminal terminal) {
      super(terminal);
      store.useReadOnly();
    }

    @Override
    protected void run(OpenStore opened) throws IOException {
      if (detailed && withSizes) {
        throw new UsageException("give either --long or --sizes");
      } else if (detailed) {
        printDefinitions(opened);
        return;
      } else if (withSizes) {
        printSizes(opened);
        return;
      }
      ShardMap map = Definitions.clusterMap(opened.kv());
      if (map == null) {
        RowPrinter rows = new RowPrinter(format, terminal(), "keyspace");
        for (String name : opened.kv().keyspaces()) {
          rows.add(name);
        }
        rows.end();
        return;
      }
      RowPrinter rows = new RowPrinter(format, terminal(), "keyspace", "pool", "route");
      for (ShardMap.KeyspaceRoute each : map.keyspaces().values()) {
        rows.add(each.name(), each.pool(), each.rule());
      }
      rows.end();
    }

    private void printSizes(OpenStore opened) throws IOException {
      RowPrinter rows = new RowPrinter(format, terminal(), "keyspace", "entries", "bytes");
      for (String name : Definitions.knownKeyspaces(opened.kv())) {
        try {
          Usage usage = CountCommand.usage(opened.kv().keyspace(name), KeyRange.all());
          rows.add(name, usage.entries(), usage.bytes());
        } catch (KvException e) {
          if (e.code() != ErrorCode.FORBIDDEN) {
            throw e;
          }
          rows.add(name, "forbidden", "forbidden");
        }
      }
      rows.end();
    }

    private void printDefinitions(OpenStore opened) throws IOException {
      Definitions definitions = new Definitions(opened);
      RowPrinter rows =
          new RowPrinter(
              format,
              terminal(),
              "keyspace",
              "pool",
              "route",
              "quota",
              "capacityEntries",
              "capacityBytes");
      for (String name : Definitions.knownKeyspaces(opened.kv())) {
        Definitions.Visible each = definitions.of(name);
        rows.add(
            name,
            Objects.requireNonNullElse(each.pool(), "none"),
            Objects.toString(each.rule(), "unknown"),
            each.quotaBytes() == KeyspaceDefinition.NO_QUOTA ? "none" : each.quotaBytes(),
            CapacityCommand.limit(each.capacity().entries()),
            CapacityCommand.limit(each.capacity().bytes()));
      }
      rows.end();
    }
  }

  @Command(
      name = "drop",
      description = {
        "Drop a keyspace and delete all its entries.",
        "quoin.security cannot be dropped while it has entries, and Redis's FLUSHALL skips"
            + " it. To remove all users and roles for good, disable authentication, delete its"
            + " entries, and then drop it."
      })
  static final class Drop extends StoreAdminCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the keyspace.")
    String name = "";

    Drop(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(OpenStore opened) throws IOException {
      if (opened.embedded() != null) {
        if (!opened.kv().keyspaces().contains(name)) {
          throw KvException.notApplied(ErrorCode.NOT_FOUND, "keyspace " + name + " does not exist");
        }
        opened.kv().dropKeyspace(name);
      } else {
        ((KvClient) opened.kv()).admin().dropKeyspace(name);
      }
      printer().result("OK", Map.of("dropped", name));
    }
  }

  @Command(
      name = "quota",
      description = {
        "Show or set the limit on the size of a keyspace in a cluster.",
        "Above it, writes that add data fail, while reads and deletes still work."
      })
  static final class Quota extends NodeAdminCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the keyspace.")
    String name = "";

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "SIZE",
        description =
            "Total size of the keys and values, such as 500MiB or 20GB, or 'none'. Without it, shows the quota and the last measured size.")
    @Nullable String size;

    Quota(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(KvClient client) throws IOException {
      if (size != null) {
        long bytes = size.equals("none") ? 0 : bytes("size", size);
        client.admin().setQuota(name, bytes);
        printer().result("OK", Map.of("keyspace", name, "quota", bytes));
        return;
      }
      client.admin().map().keyspace(name);
      StatusFacts facts = CatalogFacts.of(client);
      RowPrinter rows = new RowPrinter(format, terminal(), "keyspace", "quota", "size");
      rows.add(
          name,
          Objects.requireNonNullElse(facts.number(Facts.QUOTA + name), "none"),
          Objects.requireNonNullElse(facts.number(Facts.SIZE + name), "unknown"));
      rows.end();
    }
  }

  /** Like {@link #size}, but throws a UsageException unless the size is positive. */
  static long bytes(String name, String text) {
    long bytes = size(text);
    if (bytes < 1 || bytes >= Long.MAX_VALUE / 2) {
      throw new UsageException(
          name + ": " + text + " (expected: a positive size such as 500MiB or 20GB, or none)");
    }
    return bytes;
  }

  /**
   * Parses a size as the configuration does: kB and MB are decimal, while K, Ki and KiB are binary.
   * Returns 0 for other text.
   */
  static long size(String text) {
    Matcher parts = SIZE.matcher(text.toLowerCase(Locale.ROOT));
    double bytes = parts.matches() ? Double.parseDouble(parts.group(1)) : 0;
    if (bytes > 0 && parts.group(2) != null) {
      boolean isDecimal = parts.group(3).isEmpty() && !parts.group(4).isEmpty();
      bytes *= Math.pow(isDecimal ? 1000 : 1024, "kmgt".indexOf(parts.group(2)) + 1);
    }
    return (long) bytes;
  }
}
