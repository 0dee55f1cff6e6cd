package dev.quoin.kv.cli.command;

import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Mixin;

/** Base class of administrative commands that work on both local and remote stores. */
public abstract class StoreAdminCommand extends AdminCommand {
  @Mixin protected StoreOptions store = new StoreOptions();

  protected StoreAdminCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  protected final void run(Duration timeout) throws IOException {
    store.check();
    try (OpenStore opened = openStore(timeout)) {
      run(opened);
    }
  }

  protected OpenStore openStore(Duration timeout) {
    return store.open(terminal(), true, timeout);
  }

  protected abstract void run(OpenStore opened) throws IOException;
}
