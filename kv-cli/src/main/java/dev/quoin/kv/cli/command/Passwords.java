package dev.quoin.kv.cli.command;

import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads passwords and tokens from files or standard input. They are never accepted as arguments,
 * which other users of the machine can see.
 */
public final class Passwords {
  private static final int MAX_BYTES = 16 << 10;

  private Passwords() {}

  /** Returns the first line of a file. */
  public static String in(Path file) throws IOException {
    try (InputStream content = Files.newInputStream(file)) {
      return firstLine(content, file.toString());
    }
  }

  /** Prompts twice for a new password, or reads a line of non-terminal standard input. */
  public static String readNew(Terminal terminal, String name) throws IOException {
    Console console = Terminal.isInputTerminal() ? System.console() : null;
    if (console == null) {
      return firstLine(terminal.in(), "standard input");
    }
    char[] first = console.readPassword("Password for %s: ", name);
    char[] again = console.readPassword("Confirm password: ");
    if (first == null || again == null || !String.valueOf(first).equals(String.valueOf(again))) {
      throw new UsageException("the passwords do not match");
    }
    return String.valueOf(first);
  }

  private static String firstLine(InputStream in, String from) throws IOException {
    byte[] read = TextInput.utf8(in).readNBytes(MAX_BYTES);
    String password = new String(read, StandardCharsets.UTF_8).split("\\R", 2)[0];
    if (password.isEmpty()) {
      throw new UsageException(
          "the first line of " + from + " is empty; it must contain the password or token");
    }
    return password;
  }
}
