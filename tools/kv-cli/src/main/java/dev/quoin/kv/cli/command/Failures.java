package dev.quoin.kv.cli.command;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.consensus.cluster.DamagedNodeException;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.runtime.FileInUseException;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Converts failures into one-line error messages with advice, and into exit codes. */
public final class Failures {
  public static final int NOT_FOUND = 1;
  public static final int USAGE = 2;
  public static final int UNAVAILABLE = 3;
  static final int IN_DOUBT = 4;
  public static final int DAMAGED = 5;
  public static final int LOCK_LOST = 6;

  /** Maps familiar Redis and shell commands to their {@code kv} equivalents. */
  private static final Map<String, String> SYNONYMS =
      Map.of(
          "set", "put", "delete", "del", "rm", "del", "remove", "del", "keys", "scan", "list",
          "scan", "ls", "scan", "import", "load", "export", "dump", "dbsize", "count");

  /** Options with which other tools name a server. */
  private static final Set<String> ADDRESS_OPTIONS =
      Set.of("--host", "--port", "--server", "--url");

  private Failures() {}

  /** A failure with command-specific advice that replaces the default advice for its error code. */
  public static final class WithAdvice extends RuntimeException {
    private final KvException failure;

    public WithAdvice(KvException failure, String advice) {
      super(failure.getMessage() + "; " + advice, failure);
      this.failure = failure;
    }
  }

  /** Reports invalid command-line arguments and returns the exit code. */
  public static int usage(ParameterException failure, String[] arguments) {
    CommandLine command = failure.getCommandLine();
    String misplaced = misplacedOption(failure);
    command
        .getErr()
        .println(
            withCommandName(
                "kv: "
                    + (misplaced != null
                        ? "write the option " + misplaced + " after the command, not before it"
                        : describeUsageError(failure) + suggestion(failure))
                    + "; see '"
                    + command.getCommandSpec().qualifiedName()
                    + " --help'"));
    return USAGE;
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
        .anyMatch(
            sub ->
                sub.getCommandSpec().optionsMap().containsKey(option)
                    || subcommandHas(sub, option));
  }

  private static String describeUsageError(ParameterException failure) {
    if (!(failure instanceof UnmatchedArgumentException unmatched)) {
      return oneLine(String.valueOf(failure.getMessage()));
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

  /** Replaces {@code kv} in suggested commands with the name that the user invoked. */
  private static String withCommandName(String message) {
    return message
        .replace("'kv ", "'" + Terminal.commandName() + " ")
        .replace("`kv ", "`" + Terminal.commandName() + " ");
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

  /** Reports a failure of a running command and returns the exit code. */
  public static int report(Throwable failure, Terminal terminal) {
    terminal.out().flush();
    if (System.getenv("KV_STACKTRACE") != null) {
      failure.printStackTrace(terminal.err());
    }
    terminal.err().println("kv: " + withCommandName(oneLine(describe(failure))));
    return exitCode(failure);
  }

  static int exitCode(Throwable failure) {
    if (failure instanceof WithAdvice advised) {
      return exitCode(advised.failure);
    }
    if (!(failure instanceof KvException known)) {
      return failure instanceof UsageException ? USAGE : UNAVAILABLE;
    }
    if (known.code() == ErrorCode.DAMAGED) {
      return DAMAGED;
    }
    if (known.outcome() != Outcome.NOT_APPLIED) {
      return IN_DOUBT;
    }
    return switch (known.code()) {
      case CONDITION_FAILED, HISTORY_GONE -> NOT_FOUND;
      case UNAUTHENTICATED, FORBIDDEN -> USAGE;
      case INVALID_ARGUMENT,
          TOO_LARGE,
          NOT_FOUND,
          CROSS_SHARD,
          UNSUPPORTED,
          WRONG_ENGINE,
          FORMAT_TOO_NEW ->
          USAGE;
      default -> UNAVAILABLE;
    };
  }

  private static String describe(Throwable failure) {
    if (failure instanceof KvException known) {
      return known.getMessage() + advice(known);
    }
    if (failure instanceof UsageException || failure instanceof WithAdvice) {
      return String.valueOf(failure.getMessage());
    }
    if (failure instanceof NoSuchFileException missing) {
      return missing(Path.of(missing.getFile()));
    }
    if (failure instanceof AccessDeniedException denied) {
      return "cannot access " + denied.getFile() + "; check its permissions";
    }
    if (failure instanceof FileSystemException refused) {
      return refused.getFile()
          + ": "
          + (refused.getReason() == null
              ? refused.getClass().getSimpleName()
              : refused.getReason());
    }
    if (failure instanceof IOException) {
      return "cannot read or write a file: " + failure.getMessage() + "; check the disk";
    }
    if (failure instanceof OutOfMemoryError) {
      return "out of memory with a heap of %s MiB; increase the heap, for example with KV_JAVA_OPTS=-Xmx4g"
          .formatted(Runtime.getRuntime().maxMemory() >> 20);
    }
    String classPathFault = ClassPath.describe(failure);
    if (classPathFault != null) {
      return classPathFault;
    }
    if (failure instanceof LinkageError) {
      return ("cannot load a library: %s; if the temporary directory is mounted noexec, choose"
              + " another with KV_JAVA_OPTS=-Djava.io.tmpdir=DIR")
          .formatted(failure.getMessage());
    }
    return failure + "; set KV_STACKTRACE=1 to print the stack trace";
  }

  /** Describes a missing file, pointing out a dangling link such as one to an unmounted disk. */
  private static String missing(Path file) {
    try {
      return Files.isSymbolicLink(file)
          ? "%s is a link to %s, which does not exist; mount its disk or check the path"
              .formatted(file, Files.readSymbolicLink(file))
          : file + " does not exist; check the path";
    } catch (IOException e) {
      return "cannot read " + file + ": " + e;
    }
  }

  private static String advice(KvException failure) {
    String advice =
        switch (failure.code()) {
          case IN_USE -> inUseAdvice(failure);
          case NO_SPACE -> "free some space and run the command again";
          case DAMAGED ->
              failure instanceof DamagedNodeException
                  ? ""
                  : "restore the data from a backup, or run 'kv verify' to list the damaged keys of a local store and 'kv salvage' to save the rest";
          case DEADLINE_EXCEEDED -> "run the command again with a longer --timeout";
          case UNAVAILABLE ->
              isConnectionError(failure)
                  ? "check --endpoints, start a local cluster with 'kv dev', or open a local store"
                      + " with --data"
                  : "";
          case IO_ERROR ->
              failure.getCause() instanceof AccessDeniedException
                  ? "check the permissions"
                  : failure.getCause() instanceof NotDirectoryException
                      ? "check the path"
                      : "check the disk, then run the command again";
          case UNAUTHENTICATED ->
              "authenticate with --user and --password-file, or with --token-file";
          case SESSION_EXPIRED ->
              failure.outcome() == Outcome.NOT_APPLIED ? "run the command again" : "";
          default -> "";
        };
    String doubt =
        failure.outcome() == Outcome.NOT_APPLIED
            ? ""
            : "; the change may have been applied, so check before retrying";
    return (advice.isEmpty() ? "" : "; " + advice) + doubt;
  }

  /** A directory or a port needs advice. The error for a backup location includes its own. */
  private static String inUseAdvice(KvException failure) {
    if (Futures.hasCause(failure, FileInUseException.class)) {
      return "reach a node or a served store with --endpoints, or else stop that process or choose another directory";
    }
    return Futures.hasCause(failure, BindException.class)
        ? "stop the process that has the port, or choose another port"
        : "";
  }

  /**
   * Returns whether the failure is a connection error rather than an error response from a node.
   */
  private static boolean isConnectionError(KvException failure) {
    Throwable cause = failure;
    while (cause instanceof KvException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return !(cause instanceof KvException);
  }

  private static String oneLine(String message) {
    return message.strip().replaceAll("\\s*\\R\\s*", " ");
  }
}
