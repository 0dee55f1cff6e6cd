package dev.quoin.kv.cli.server;

import dev.quoin.kv.cli.command.Engines;
import dev.quoin.kv.cli.command.HintPrinter;
import dev.quoin.kv.cli.command.RouteOption;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.TerminalCommand;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.spi.routing.RouteRule;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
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
        "Create the data directory of a cluster's first node from an existing store.",
        "The store must not be in use, and is not modified. Afterwards, start the node by running"
            + " 'kv server' with the same configuration."
      })
  static final class Create extends TerminalCommand implements Callable<Integer> {
    @Option(
        names = "--from",
        paramLabel = "DIR",
        required = true,
        description = "Directory of the existing store.")
    Path from = Path.of("");

    @Option(
        names = "--config",
        paramLabel = "FILE",
        required = true,
        description =
            "Configuration file of the node. Its quoin.store.data directory must be empty.")
    Path config = Path.of("");

    @Mixin RouteOption route = new RouteOption();

    Create(Terminal terminal) {
      super(terminal);
    }

    @Override
    public Integer call() throws Exception {
      Map<String, RouteRule> routes = route.changes().rules();
      NodeSettings settings = ServerCommand.read(config);
      NodeConfig node = settings.config();
      Engines.check(node.store().engine());
      List<String> keyspaces =
          Node.builder()
              .settings(settings)
              .storageListener(new HintPrinter(terminal()))
              .createFrom(from, routes);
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
      return 0;
    }
  }
}
