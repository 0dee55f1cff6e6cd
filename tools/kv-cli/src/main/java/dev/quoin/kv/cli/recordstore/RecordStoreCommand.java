package dev.quoin.kv.cli.recordstore;

import dev.quoin.kv.cli.command.Confirmation;
import dev.quoin.kv.cli.command.StoreAdminCommand;
import dev.quoin.kv.cli.command.Terminal;
import java.io.IOException;
import picocli.CommandLine.Mixin;

/** Base class of the commands that find their queue or table by name. */
abstract class RecordStoreCommand extends StoreAdminCommand {
  @Mixin Finder finder = new Finder();

  RecordStoreCommand(Terminal terminal) {
    super(terminal);
  }

  /** Throws unless the user agrees to a deletion. */
  final void confirm(String question) throws IOException {
    Confirmation.require(terminal(), question, "nothing was deleted");
  }

  /** Prints a line of the simple format, whose values carry their own labels. */
  final void printLine(String... values) {
    terminal().out().println(String.join("\t", values));
  }
}
