package dev.quoin.kv.cli.admin;

import dev.quoin.kv.cli.command.NodeAdminCommand;
import dev.quoin.kv.cli.command.RowPrinter;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.internal.status.Facts;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "move",
    mixinStandardHelpOptions = true,
    description = {
      "List, cancel and resume the moves of replicas.",
      "The cluster moves replicas by itself, to balance the nodes and zones and to replace those of a node that stays down."
    },
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {MoveCommand.ListAll.class, MoveCommand.Cancel.class, MoveCommand.Resume.class})
public final class MoveCommand {
  @Command(name = "list", description = "List the moves in progress.")
  static final class ListAll extends NodeAdminCommand {
    ListAll(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(KvClient client) throws IOException {
      RowPrinter rows = new RowPrinter(format, terminal(), "group", "step");
      for (Map.Entry<String, String> move :
          CatalogFacts.of(client).withPrefix(Facts.MOVE).entrySet()) {
        rows.add(Long.parseLong(move.getKey()), move.getValue());
      }
      rows.end();
    }
  }

  @Command(
      name = "cancel",
      description = {
        "Cancel a move that is still copying.",
        "The group's replicas are then neither moved nor repaired until 'kv move resume'."
      })
  static final class Cancel extends NodeAdminCommand {
    @Parameters(index = "0", paramLabel = "GROUP", description = "Number of the group.")
    long group;

    Cancel(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(KvClient client) throws IOException {
      client.admin().cancelMove(group);
      printer().result("OK", Map.of("cancelled", group));
    }
  }

  @Command(name = "resume", description = "Let the replicas of all groups move again.")
  static final class Resume extends NodeAdminCommand {
    Resume(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(KvClient client) throws IOException {
      client.admin().resumeMoves();
      printer().result("OK", Map.of("resumed", true));
    }
  }
}
