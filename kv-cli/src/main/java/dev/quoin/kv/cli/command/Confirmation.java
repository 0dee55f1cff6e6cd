package dev.quoin.kv.cli.command;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Set;

/** Asks the user before a command does something that cannot be undone. */
public final class Confirmation {
  private Confirmation() {}

  /** Prints a question and returns whether the answer is yes. The end of the input means no. */
  public static boolean ask(Terminal terminal, String question) throws IOException {
    terminal.out().println(question + " (yes/no)");
    terminal.out().flush();
    String answer =
        new BufferedReader(new InputStreamReader(terminal.in(), StandardCharsets.UTF_8)).readLine();
    return answer != null && Set.of("y", "yes").contains(answer.strip().toLowerCase(Locale.ROOT));
  }
}
