package dev.quoin.kv.cli;

import dev.quoin.kv.cli.backup.RestoreCommand;
import dev.quoin.kv.cli.command.FailureReport;
import dev.quoin.kv.cli.command.KeyspaceOptionsCommand;
import dev.quoin.kv.cli.command.ShellStore;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.cli.shell.InteractiveInput;
import dev.quoin.kv.cli.shell.ShellInput;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code kv shell}: runs a sequence of commands against one open store. */
@Command(
    name = "shell",
    description = {
      "Run commands interactively or from a script.",
      "Enter commands without the leading 'kv'. They share one open store or connection. When"
          + " reading from a file or a pipe, the shell stops at the first failed command and exits"
          + " with its code.",
      "Each command inherits the shell's --data, --endpoints, --keyspace, --timeout and"
          + " -w, except that restore does not inherit --keyspace. Quoting and comments follow"
          + " the rules of a POSIX shell, but nothing is expanded. watch, dev, server, lock,"
          + " bench and torture cannot run inside the shell.",
      "On a terminal, the shell has Tab completion. It saves its history in ~/.kv_history,"
          + " except for lines that start with a space."
    })
final class ShellCommand extends KeyspaceOptionsCommand {
  /**
   * Commands that cannot run in a shell, because they take over the process until it is stopped.
   */
  private static final Set<String> UNSUPPORTED =
      Set.of("shell", "watch", "dev", "server", "lock", "bench", "torture");

  private static final Set<String> INHERITED = Set.of("--keyspace", "--timeout", "-w");

  @Option(
      names = "--keep-going",
      description = "Continue after a failed command, and exit with the code of the first failure.")
  boolean keepGoing;

  @Spec @Nullable CommandSpec spec;

  ShellCommand(Terminal terminal) {
    super(terminal);
    store.allowReadOnly();
  }

  @Override
  protected int run() throws IOException {
    try (ShellStore shared = new ShellStore(store, terminal())) {
      if (!store.isMissing()) {
        shared.open(true);
      }
      return run(shared);
    }
  }

  private int run(ShellStore shared) throws IOException {
    Terminal inside = terminal().with(shared);
    boolean interactive = Terminal.isInteractive();
    int failure = 0;
    try (ShellInput input =
        interactive
            ? InteractiveInput.ofProcess(
                CommandTree.whole().getCommandSpec(), () -> shared.open(true).kv())
            : ShellInput.of(terminal().in())) {
      for (List<String> words = input.next(); words != null; words = input.next()) {
        if (words.isEmpty()) {
          continue;
        }
        if (words.get(0).equals("exit") || words.get(0).equals("quit")) {
          break;
        }
        int code =
            UNSUPPORTED.contains(words.get(0))
                ? reject(words.get(0))
                : Main.run(inside, this::inherited, words.toArray(String[]::new));
        failure = failure == 0 ? code : failure;
        if (code != 0 && !input.location().isEmpty()) {
          terminal().err().println("kv: " + input.location() + " ended with exit code " + code);
        }
        if (code != 0 && !interactive && !keepGoing) {
          break;
        }
      }
    }
    // An interactive user has already seen the failures, so exit with 0.
    return interactive ? 0 : failure;
  }

  /**
   * Returns the value that an option of a command inherits from the shell, or null for the
   * command's own default. Only options that the user gave to the shell are inherited.
   */
  private @Nullable String inherited(ArgSpec argument) {
    if (!(argument instanceof OptionSpec option) || !INHERITED.contains(option.longestName())) {
      return null;
    }
    // In restore, --keyspace narrows what is restored instead of naming the current keyspace.
    if (option.longestName().equals("--keyspace")
        && option.command().userObject() instanceof RestoreCommand) {
      return null;
    }
    OptionSpec given =
        Objects.requireNonNull(spec)
            .commandLine()
            .getParseResult()
            .matchedOption(option.longestName());
    return given == null ? null : given.stringValues().get(0);
  }

  private int reject(String commandName) {
    return FailureReport.print(
        new UsageException(
            commandName + " cannot run inside 'kv shell'; run it in a separate terminal"),
        terminal());
  }
}
