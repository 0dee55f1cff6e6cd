package dev.quoin.kv.cli;

import dev.quoin.kv.cli.command.UsageException;
import java.util.ArrayList;
import java.util.List;

/**
 * The arguments of {@code kv.cmd}, which passes them in an environment variable. On its own command
 * line, Java would expand wildcards and replace the characters that the system's code page lacks,
 * which could turn two different keys into the same key.
 */
final class BatchArguments {
  private static final String VARIABLE = "KV_ARGUMENTS";

  /** The script's only argument. A variable or property would also reach child processes. */
  private static final String MARKER = "--from-kv-cmd";

  /** The script appends this. It is lost if cmd.exe ends the command at an unquoted operator. */
  private static final String END = " --end-of-kv-cmd";

  private BatchArguments() {}

  static boolean isFromScript(String[] arguments) {
    return arguments.length == 1 && arguments[0].equals(MARKER);
  }

  static String[] ofProcess() {
    return parse(System.getenv().getOrDefault(VARIABLE, "")).toArray(String[]::new);
  }

  /** Rejects a truncated line, which may have lost part of a value or an option such as --data. */
  static List<String> parse(String variable) {
    if (!variable.endsWith(END)) {
      throw new UsageException(
          "cmd.exe cut off the arguments, so kv did nothing; put double quotes around an argument"
              + " that contains & | < > or ^, or pass the value on standard input");
    }
    return split(variable.substring(0, variable.length() - END.length()));
  }

  /** Splits a command line as Microsoft's C runtime does. */
  static List<String> split(String line) {
    List<String> words = new ArrayList<>();
    int at = 0;
    while (at < line.length()) {
      if (isBlank(line.charAt(at))) {
        at++;
      } else {
        StringBuilder word = new StringBuilder();
        at = readWord(line, at, word);
        words.add(word.toString());
      }
    }
    return words;
  }

  /** Appends the word that starts at {@code start}, and returns its end. */
  private static int readWord(String line, int start, StringBuilder word) {
    boolean quoted = false;
    int backslashes = 0;
    int at = start;
    for (; at < line.length() && (quoted || !isBlank(line.charAt(at))); at++) {
      char next = line.charAt(at);
      if (next != '"') {
        word.append(next);
        backslashes = next == '\\' ? backslashes + 1 : 0;
        continue;
      }
      // Before a quote, two backslashes stand for one, and an odd one escapes the quote.
      word.setLength(word.length() - (backslashes + 1) / 2);
      if (backslashes % 2 == 1) {
        word.append('"');
      } else if (quoted && line.startsWith("\"", at + 1)) {
        word.append('"');
        at++;
      } else {
        quoted = !quoted;
      }
      backslashes = 0;
    }
    return at;
  }

  private static boolean isBlank(char character) {
    return character == ' ' || character == '\t';
  }
}
