package dev.quoin.kv.cli.command;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Base class of commands that use a {@link Terminal}. Each concrete subclass needs a constructor
 * that takes only the terminal, which is called reflectively.
 */
@Command(sortOptions = false)
public abstract class TerminalCommand {
  private final Terminal terminal;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help message and exit.")
  boolean help;

  protected TerminalCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  protected final Terminal terminal() {
    return terminal;
  }
}
