package dev.quoin.kv.cli.recordstore;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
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

  /** Throws unless the user agrees. The end of the input means no. */
  final void confirm(String question) throws IOException {
    if (!Confirmation.ask(terminal(), question)) {
      throw KvException.notApplied(
          ErrorCode.CONDITION_FAILED, "nothing was deleted; answer yes or use --yes to proceed");
    }
  }

  /** Prints a line of the simple format, whose values carry their own labels. */
  final void printLine(String... values) {
    terminal().out().println(String.join("\t", values));
  }
}
