package dev.quoin.kv.cli.command;

import org.jspecify.annotations.Nullable;

/**
 * The store that a shell keeps open across commands. A local store that does not exist yet is
 * created by the first command that writes. Not thread-safe.
 */
public final class ShellStore implements AutoCloseable {
  private final StoreOptions options;
  private final Terminal terminal;
  private @Nullable OpenStore opened;

  public ShellStore(StoreOptions options, Terminal terminal) {
    this.options = options;
    this.terminal = terminal;
  }

  /** Returns the shared store, opening it on first use. Closing the result has no effect. */
  public OpenStore open(boolean mustExist) {
    if (opened == null) {
      opened = options.open(terminal, mustExist);
    }
    return opened.shared();
  }

  @Override
  public void close() {
    if (opened != null) {
      opened.close();
    }
  }
}
