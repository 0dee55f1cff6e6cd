package dev.quoin.kv.cli;

import dev.quoin.kv.client.KvClient;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code kv upgrade}: how a cluster goes over to a new release. */
@Command(
    name = "upgrade",
    mixinStandardHelpOptions = true,
    description = "Checks and finishes an upgrade that replaces the nodes one at a time.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {UpgradeCheckCommand.class, UpgradeCommand.Finish.class})
final class UpgradeCommand {
  /** {@code kv upgrade finish}. */
  @Command(
      name = "finish",
      description = {
        "Has the cluster use what only its newest nodes understand, when all of them run the new"
            + " release. No older node can join any more."
      },
      sortOptions = false)
  static final class Finish extends NodeAdminCommand {
    Finish(Terminal terminal) {
      super(terminal);
    }

    @Override
    void run(KvClient client) throws IOException {
      client.admin().finishUpgrade();
      answers().done("OK", Map.of("finished", true));
    }
  }
}
