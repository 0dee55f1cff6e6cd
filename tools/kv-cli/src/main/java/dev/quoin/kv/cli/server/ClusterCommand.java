package dev.quoin.kv.cli.server;

import dev.quoin.kv.cli.command.Engines;
import dev.quoin.kv.cli.command.HintPrinter;
import dev.quoin.kv.cli.command.LostLeases;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.RouteOption;
import dev.quoin.kv.cli.command.StoreOptions;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.TerminalCommand;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.cluster.ClusterOptions;
import dev.quoin.kv.cluster.recovery.NodeStorage;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.StoreExport;
import dev.quoin.kv.core.export.Image;
import dev.quoin.kv.core.export.StoreImage;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.backup.NewDirectory;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.spi.routing.RouteRule;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "cluster",
    mixinStandardHelpOptions = true,
    description = "Create a cluster from an existing store.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = ClusterCommand.Create.class)
public final class ClusterCommand {
  @Command(
      name = "create",
      description = {
        "Create the data directories of a new cluster from an existing store.",
        "With --config, creates that of the first node; start it by running 'kv server' with the same"
            + " configuration. With --nodes and --data, creates one for each node or member. The store"
            + " must not be in use, and is not modified."
      })
  static final class Create extends TerminalCommand implements Callable<Integer> {
    private static final int MAX_SHARDS = 4096;

    @Option(
        names = "--from",
        paramLabel = "DIR",
        required = true,
        description = "Directory of the existing store.")
    Path from = Path.of("");

    @Option(
        names = "--config",
        paramLabel = "FILE",
        description =
            "Configuration file of the node. Its quoin.store.data directory must be empty.")
    @Nullable Path config;

    @Option(
        names = "--nodes",
        paramLabel = "NAME",
        split = ",",
        description = "Names of all nodes or members, instead of --config.")
    @Nullable List<String> nodes;

    @Option(
        names = "--data",
        paramLabel = "DIR",
        description = "New directory that gets one subdirectory for each of --nodes.")
    @Nullable Path data;

    @Option(
        names = "--shards",
        paramLabel = "N",
        description = "With --nodes, the number of shards (default: 3).")
    @Nullable Integer shards;

    @Mixin RouteOption route = new RouteOption();

    Create(Terminal terminal) {
      super(terminal);
    }

    @Override
    public Integer call() throws Exception {
      if (config != null && nodes == null && data == null && shards == null) {
        createFirst(config);
      } else if (config == null && nodes != null && data != null) {
        createAll(nodes, data);
      } else {
        throw new UsageException("use either --config, or both --nodes and --data");
      }
      return 0;
    }

    private void createAll(List<String> names, Path parent) {
      int count = shards == null ? 3 : shards;
      if (count < 1 || count > MAX_SHARDS) {
        throw new UsageException("--shards: %s (expected: 1 to %s)".formatted(count, MAX_SHARDS));
      }
      if (parent.toAbsolutePath().normalize().startsWith(from.toAbsolutePath().normalize())) {
        throw new UsageException("--data must be outside the directory of the store");
      }
      StoreOptions source = new StoreOptions();
      source.data = from;
      source.useReadOnly();
      try (OpenStore opened = source.open(terminal(), true);
          StoreExport frozen = StoreExport.frozen((EmbeddedKv) opened.kv())) {
        Image image =
            route
                .changes()
                .applyTo(new StoreImage(frozen, names, ClusterOptions.InitialLayout.NAME, count));
        NodeStorage storage = Engines.storage(image.layout().engine(), Map.of());
        try (NewDirectory target = new NewDirectory(storage.platform().files(), parent)) {
          target.fill(image, names, storage);
          target.keep();
        }
        LostLeases.printStep(terminal());
        terminal()
            .out()
            .printf(
                "created %s with keyspaces %s; start each node or member with its directory and engine %s%n",
                names.stream()
                    .map(name -> parent.resolve(name).toString())
                    .collect(Collectors.joining(", ")),
                String.join(", ", image.layout().routes().keySet()),
                storage.engine().name());
      }
    }

    private void createFirst(Path config) throws NoSuchFileException {
      Map<String, RouteRule> routes = route.changes().rules();
      NodeSettings settings = ServerCommand.read(config);
      NodeConfig node = settings.config();
      Engines.check(node.store().engine());
      List<String> keyspaces =
          Node.builder()
              .settings(settings)
              .storageListener(new HintPrinter(terminal()))
              .createFrom(from, routes);
      LostLeases.printStep(terminal());
      terminal()
          .out()
          .println(
              "created %s with keyspaces %s; start it with: %s server --config %s"
                  .formatted(
                      node.name(), String.join(", ", keyspaces), Terminal.commandName(), config));
      terminal()
          .err()
          .println(
              routes.isEmpty()
                  ? "kv: keyspaces with the route single will stay on one shard; to let them spread, empty the new directory and add --route"
                  : "kv: the keyspaces start on one shard; spread them with: kv pool split store");
    }
  }
}
