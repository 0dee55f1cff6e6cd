package dev.quoin.kv.cli;

import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Mixin;

/** Base class of administrative commands that work on both local and remote stores. */
abstract class StoreAdminCommand extends AdminCommand {
  @Mixin StoreOptions store = new StoreOptions();

  StoreAdminCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  final void run(Duration timeout) throws IOException {
    store.check();
    try (OpenStore opened = store.openExisting(terminal(), timeout)) {
      run(opened);
    }
  }

  /** Runs the command on the open store. */
  abstract void run(OpenStore opened) throws IOException;
}
