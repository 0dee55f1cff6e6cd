package dev.quoin.kv.cli;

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

/** {@code kv shell}: commands one after the other, on one store that stays open. */
@Command(
    name = "shell",
    description = {
      "Takes commands one after the other, on one store or connection that stays open: all others of"
          + " 'kv', without the 'kv'. From a file or a pipe it stops at the first that fails, with"
          + " its exit code."
    },
    sortOptions = false)
final class ShellCommand extends KeyspaceOptionsCommand {
  /** What runs until it is stopped, and takes its process with it. */
  private static final Set<String> ALONE =
      Set.of("shell", "watch", "dev", "server", "lock", "bench", "torture");

  private static final Set<String> INHERITED = Set.of("--keyspace", "--timeout", "-w");

  @Option(
      names = "--keep-going",
      description = "Goes on after a command that fails; the exit code is that of the first.")
  boolean keepGoing;

  @Spec @Nullable CommandSpec spec;

  ShellCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  int run() throws IOException {
    try (ShellStore shared = new ShellStore(store, terminal())) {
      if (!store.isMissing()) {
        shared.open(true);
      }
      return run(shared);
    }
  }

  private int run(ShellStore shared) throws IOException {
    Terminal inside = terminal().with(shared);
    boolean typed = Terminal.isTyped();
    int failure = 0;
    try (ShellInput input =
        typed
            ? TypedInput.ofProcess(() -> shared.open(true).kv())
            : ShellInput.of(terminal().in())) {
      for (List<String> words = input.next(); words != null; words = input.next()) {
        if (words.isEmpty()) {
          continue;
        }
        if (words.get(0).equals("exit") || words.get(0).equals("quit")) {
          break;
        }
        int code =
            ALONE.contains(words.get(0))
                ? refuse(words.get(0))
                : Main.run(inside, this::inherited, words.toArray(String[]::new));
        failure = failure == 0 ? code : failure;
        if (code != 0 && !input.place().isEmpty()) {
          terminal().err().println("kv: " + input.place() + " ended with exit code " + code);
        }
        if (code != 0 && !typed && !keepGoing) {
          break;
        }
      }
    }
    // Whoever typed has seen what failed.
    return typed ? 0 : failure;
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
        && !(option.command().userObject() instanceof KeyspaceOptionsCommand)) {
      return null;
    }
    OptionSpec given =
        Objects.requireNonNull(spec)
            .commandLine()
            .getParseResult()
            .matchedOption(option.longestName());
    return given == null ? null : given.stringValues().get(0);
  }

  private int refuse(String verb) {
    return Failures.report(
        new UsageException(verb + " does not run in a shell (expected: a terminal of its own)"),
        terminal());
  }
}
