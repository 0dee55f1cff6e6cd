package dev.quoin.kv.cli.command;

import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.DamagedNodeException;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.runtime.FileInUseException;
import java.io.IOException;
import java.net.BindException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;

/** Prints the failure of a running command as one line, with advice on what to do. */
public final class FailureReport {
  private FailureReport() {}

  /** A failure with command-specific advice that replaces the default advice for its error code. */
  public static final class WithAdvice extends RuntimeException {
    private final KvException failure;

    public WithAdvice(KvException failure, String advice) {
      super(failure.getMessage() + "; " + advice, failure);
      this.failure = failure;
    }
  }

  /** Prints a failure to standard error, and returns the exit code. */
  public static int print(Throwable failure, Terminal terminal) {
    terminal.out().flush();
    if (System.getenv("KV_STACKTRACE") != null) {
      failure.printStackTrace(terminal.err());
    }
    terminal.err().println("kv: " + withCommandName(oneLine(describe(failure))));
    return ExitCodes.of(failure instanceof WithAdvice advised ? advised.failure : failure);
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
    if (failure instanceof CharacterCodingException) {
      return "the input starts with a UTF-16 byte-order mark but is not valid UTF-16; save it as UTF-8";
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

  /** Replaces {@code kv} in suggested commands with the name that the user invoked. */
  static String withCommandName(String message) {
    return message
        .replace("'kv ", "'" + Terminal.commandName() + " ")
        .replace("`kv ", "`" + Terminal.commandName() + " ");
  }

  static String oneLine(String message) {
    return message.strip().replaceAll("\\s*\\R\\s*", " ");
  }
}
