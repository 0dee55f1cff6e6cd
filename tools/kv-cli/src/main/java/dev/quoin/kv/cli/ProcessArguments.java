package dev.quoin.kv.cli;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cli.command.UsageException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import picocli.CommandLine;
import picocli.CommandLine.TypeConversionException;

/**
 * Checks and converts the command-line arguments. The JVM replaces the bytes that it cannot decode
 * with U+FFFD, which could turn two different keys or paths into the same one.
 */
final class ProcessArguments {
  private static final char REPLACEMENT = '\uFFFD';

  private ProcessArguments() {}

  /** Returns the arguments, or fails if the JVM could not decode one. */
  static String[] checked(String[] arguments) {
    for (int i = 0; i < arguments.length; i++) {
      if (arguments[i].indexOf(REPLACEMENT) >= 0) {
        throw new UsageException(
            "argument %s is not valid %s; write a binary key with --readable, and pass a binary value on standard input"
                .formatted(i + 1, encoding()));
      }
    }
    return arguments;
  }

  static void register(CommandLine line) {
    line.registerConverter(Bytes.class, Bytes::utf8);
    line.registerConverter(Path.class, ProcessArguments::path);
  }

  private static Path path(String word) {
    Path path;
    try {
      path = Path.of(word);
    } catch (InvalidPathException e) {
      throw new TypeConversionException(word + " is not a valid file name: " + e.getReason());
    }
    if (!path.isAbsolute()
        && !word.equals("-")
        && System.getProperty("user.dir").indexOf(REPLACEMENT) >= 0) {
      throw new TypeConversionException(
          "cannot resolve %s because the name of the working directory is not valid %s; give an absolute path"
              .formatted(word, encoding()));
    }
    return path;
  }

  private static String encoding() {
    return System.getProperty("sun.jnu.encoding");
  }
}
