package dev.quoin.kv.cli.command;

import java.io.IOException;
import java.util.Locale;
import java.util.Set;

/** Asks the user before a command does something that cannot be undone. */
public final class Confirmation {
  private Confirmation() {}

  /** Prints a question and returns whether the answer is yes. The end of the input means no. */
  public static boolean ask(Terminal terminal, String question) throws IOException {
    terminal.out().println(question + " (yes/no)");
    terminal.out().flush();
    // Unbuffered, so that the answers to later questions stay in the input.
    StringBuilder answer = new StringBuilder();
    for (int next = terminal.in().read(); next >= 0 && next != '\n'; next = terminal.in().read()) {
      answer.append((char) next);
    }
    return Set.of("y", "yes").contains(answer.toString().strip().toLowerCase(Locale.ROOT));
  }
}
