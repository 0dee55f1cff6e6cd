package dev.quoin.kv.cli.admin;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.command.NodeAdminCommand;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.UpgradeStatus;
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
        "All nodes must respond, and run the new release. Afterwards, nodes with an older release cannot join."
      })
  static final class Finish extends NodeAdminCommand {
    Finish(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(KvClient client) throws IOException {
      // A node that is down may be in the middle of a rollback, and could then never join again.
      UpgradeStatus status = UpgradeStatus.of(client.admin());
      if (!status.canFinish()) {
        throw KvException.notApplied(
            ErrorCode.CONDITION_FAILED,
            "the upgrade cannot be finished: %s; start or upgrade those nodes, and wait with 'kv upgrade check --for finish --wait 5m'"
                .formatted(String.join("; ", status.finishObstacles())));
      }
      client.admin().finishUpgrade();
      printer().result("OK", Map.of("finished", true));
    }
  }
}
