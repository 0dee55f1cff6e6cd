package dev.quoin.kv.cli.command;

import dev.quoin.kv.Keyspace;
import java.io.IOException;
import java.time.Duration;

/** Base class of commands that open a store and operate on one keyspace. */
public abstract class StoreCommand extends KeyspaceOptionsCommand {
  protected StoreCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  protected final int run() throws IOException {
    check();
    try (OpenStore opened = open()) {
      Keyspace selected = opened.kv().keyspace(keyspace).withTimeout(timeout());
      return run(opened, selected);
    }
  }

  /** Returns the timeout for each request. */
  protected final Duration timeout() {
    return Duration.ofNanos((long) (timeoutSeconds * 1e9));
  }

  /** Validates the arguments before the store is opened or created. */
  protected void check() throws IOException {}

  protected OpenStore open() {
    return store.open(terminal(), requiresExistingStore());
  }

  /** Runs the command on the selected keyspace and returns its exit code. */
  protected abstract int run(OpenStore opened, Keyspace keyspace) throws IOException;

  /** Returns whether the command should fail, rather than create a store, if none exists. */
  protected boolean requiresExistingStore() {
    return true;
  }

  protected ResultPrinter printer() throws IOException {
    return ResultPrinter.of(format, terminal().out());
  }
}
