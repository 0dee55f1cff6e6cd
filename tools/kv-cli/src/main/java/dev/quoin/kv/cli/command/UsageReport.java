package dev.quoin.kv.cli.command;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Prints what is wrong with a command line, and suggests what the user may have meant. */
public final class UsageReport {
  /** Maps familiar Redis and shell commands to their {@code kv} equivalents. */
  private static final Map<String, String> SYNONYMS =
      Map.of(
          "set", "put", "delete", "del", "rm", "del", "remove", "del", "keys", "scan", "list",
          "scan", "ls", "scan", "import", "load", "export", "dump", "dbsize", "count");

  /** Options with which other tools name a server. */
  private static final Set<String> ADDRESS_OPTIONS =
      Set.of("--host", "--port", "--server", "--url");

  private UsageReport() {}

  /** Prints the error to standard error, and returns the exit code. */
  public static int print(ParameterException failure, String[] arguments) {
    CommandLine command = failure.getCommandLine();
    String misplaced = misplacedOption(failure);
    command
        .getErr()
        .println(
            FailureReport.withCommandName(
                "kv: "
                    + (misplaced != null
                        ? "write the option " + misplaced + " after the command, not before it"
                        : describe(failure) + suggestion(failure))
                    + "; see '"
                    + command.getCommandSpec().qualifiedName()
                    + " --help'"));
    return ExitCodes.USAGE;
  }

  /** Returns the option of a subcommand that was written before that command's name, or null. */
  private static @Nullable String misplacedOption(ParameterException failure) {
    if (!(failure instanceof UnmatchedArgumentException unmatched)) {
      return null;
    }
    String option = unmatched.getUnmatched().get(0).replaceFirst("=.*", "");
    return subcommandHas(failure.getCommandLine(), option) ? option : null;
  }

  private static boolean subcommandHas(CommandLine command, String option) {
    return command.getSubcommands().values().stream()
        .anyMatch(sub ->
            sub.getCommandSpec().optionsMap().containsKey(option) || subcommandHas(sub, option));
  }

  private static String describe(ParameterException failure) {
    if (!(failure instanceof UnmatchedArgumentException unmatched)) {
      return FailureReport.oneLine(String.valueOf(failure.getMessage()));
    }
    String first = unmatched.getUnmatched().get(0);
    if (unmatched.isUnknownOption()) {
      return "unknown option: " + first;
    }
    if (failure.getCommandLine().getCommandSpec().optionsMap().containsKey("--prefix")) {
      return "unexpected argument: %1$s (to select keys that start with it, use --prefix %1$s)"
          .formatted(first);
    }
    return failure.getCommandLine().getSubcommands().isEmpty()
        ? "unexpected argument: " + first + " (quote a value that contains spaces)"
        : "unknown command: " + first;
  }

  private static String suggestion(ParameterException failure) {
    CommandLine command = failure.getCommandLine();
    List<String> left =
        failure instanceof UnmatchedArgumentException unmatched
            ? unmatched.getUnmatched()
            : command.getUnmatchedArguments();
    if (left.isEmpty()) {
      return "";
    }
    String first = left.get(0);
    boolean isOption = first.startsWith("-");
    String typed = first.replaceFirst("=.*", "");
    Set<String> known =
        isOption
            ? command.getCommandSpec().optionsMap().keySet()
            : command.getSubcommands().keySet();
    String synonym =
        ADDRESS_OPTIONS.contains(typed)
            ? "--endpoints"
            : SYNONYMS.get(typed.toLowerCase(Locale.ROOT));
    List<String> near =
        synonym != null && known.contains(synonym)
            ? List.of(synonym)
            : Suggestions.closest(typed, known);
    return (near.isEmpty() ? "" : " (did you mean " + String.join(" or ", near) + "?)")
        + (isOption && command.getSubcommands().isEmpty()
            ? "; if it is a key or value, write '--' before it"
            : "");
  }
}
