package dev.quoin.kv.cli.admin;

import dev.quoin.kv.cli.command.NodeAdminCommand;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.client.KvClient;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;

@Command(
    name = "upgrade",
    mixinStandardHelpOptions = true,
    description = "Check and finish a rolling upgrade.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {UpgradeCheckCommand.class, UpgradeCommand.Finish.class})
public final class UpgradeCommand {
  @Command(
      name = "finish",
      description = {
        "Enable the features of the new release.",
        "All nodes must run the new release. Afterwards, nodes with an older release cannot join."
      })
  static final class Finish extends NodeAdminCommand {
    Finish(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(KvClient client) throws IOException {
      client.admin().finishUpgrade();
      printer().result("OK", Map.of("finished", true));
    }
  }
}
