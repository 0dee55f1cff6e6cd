package dev.quoin.kv.cli;

import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.TerminalCommand;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.UnmatchedArgumentException;

@Command(name = "help", description = "Show help for a command, or list all commands.")
final class HelpCommand extends TerminalCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "COMMAND",
      description = "Command to describe. If omitted, lists all commands.")
  List<String> words = List.of();

  HelpCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  public Integer call() {
    CommandLine command = Main.configure(CommandTree.whole(terminal()), terminal());
    for (String word : words) {
      CommandLine next = command.getSubcommands().get(word);
      if (next == null) {
        throw new UnmatchedArgumentException(command, List.of(word));
      }
      command = next;
    }
    command.usage(terminal().out());
    return 0;
  }
}
