package dev.quoin.kv.cli.command;

import dev.quoin.kv.opener.CredentialsFile;
import java.io.Console;
import java.io.IOException;

/** Reads new passwords. They are never arguments, which other users of the machine can see. */
public final class Passwords {
  private Passwords() {}

  /** Prompts twice for a new password, or reads a line of non-terminal standard input. */
  public static String readNew(Terminal terminal, String name) throws IOException {
    Console console = Terminal.isInputTerminal() ? System.console() : null;
    if (console == null) {
      return CredentialsFile.firstLine(TextInput.utf8(terminal.in()), "standard input");
    }
    char[] first = console.readPassword("Password for %s: ", name);
    char[] again = console.readPassword("Confirm password: ");
    if (first == null || again == null || !String.valueOf(first).equals(String.valueOf(again))) {
      throw new UsageException("the passwords do not match");
    }
    return String.valueOf(first);
  }
}
