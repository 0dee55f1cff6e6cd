package dev.quoin.kv.cli.command;

import java.io.File;
import java.util.ServiceConfigurationError;
import org.jspecify.annotations.Nullable;

/** Explains the faults of the class path, to which users add jars with {@code KV_CLASSPATH}. */
public final class ClassPath {
  private ClassPath() {}

  /** Warns of each entry of {@code KV_CLASSPATH} that does not exist, which the JVM ignores. */
  public static void warnOfMissingEntries(@Nullable String entries, Terminal terminal) {
    if (entries == null) {
      return;
    }
    for (String entry : entries.split(File.pathSeparator, -1)) {
      String path = entry.endsWith("*") ? entry.substring(0, entry.length() - 1) : entry;
      if (!path.isEmpty() && !new File(path).exists()) {
        terminal.err().println("kv: warning: " + entry + " in KV_CLASSPATH does not exist");
      }
    }
  }

  /** Returns a message with advice, or null if the class path did not cause the failure. */
  static @Nullable String describe(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof ClassNotFoundException) {
        return "class "
            + cause.getMessage()
            + " is not on the class path; add its jar to KV_CLASSPATH";
      }
    }
    return failure instanceof ServiceConfigurationError
            || failure instanceof IncompatibleClassChangeError
            || failure instanceof ClassFormatError
        ? "a jar on the class path is incomplete or of another version: "
            + failure
            + "; check KV_CLASSPATH"
        : null;
  }
}
