package dev.quoin.kv.cli.command;

import dev.quoin.kv.client.KvClient;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Mixin;

/** Base class of administrative commands that require a connection to a node. */
public abstract class NodeAdminCommand extends AdminCommand {
  @Mixin NodeOptions nodes = new NodeOptions();

  protected NodeAdminCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  protected final void run(Duration timeout) throws IOException {
    ShellStore shared = nodes.isUnset() ? terminal().store() : null;
    if (shared != null) {
      if (!(shared.open(true).kv() instanceof KvClient client)) {
        throw new UsageException(
            "this command needs a node, but the shell has a local store open; use --endpoints");
      }
      run(client);
      return;
    }
    try (KvClient client = nodes.client(timeout)) {
      run(client);
    }
  }

  protected abstract void run(KvClient client) throws IOException;
}
