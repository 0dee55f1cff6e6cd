package dev.quoin.kv.cli.command;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.io.IOException;
import java.util.Locale;
import java.util.Set;

/** Asks the user before a command does something that cannot be undone. */
public final class Confirmation {
  private Confirmation() {}

  /**
   * Throws CONDITION_FAILED unless the user agrees.
   *
   * @param unchanged says what has not happened in that case
   */
  public static void require(Terminal terminal, String question, String unchanged)
      throws IOException {
    if (!ask(terminal, question)) {
      throw KvException.notApplied(
          ErrorCode.CONDITION_FAILED, unchanged + "; answer yes or use --yes to proceed");
    }
  }

  /**
   * Prints a question and returns whether the answer is yes. The end of the input means no. Only a
   * terminal is waited for, because a script may leave its pipe open for ever.
   */
  public static boolean ask(Terminal terminal, String question) throws IOException {
    terminal.out().flush();
    terminal.err().println(question + " (yes/no)");
    if (!Terminal.isInputTerminal() && terminal.in().available() == 0) {
      return false;
    }
    // Unbuffered, so that the answers to later questions stay in the input.
    StringBuilder answer = new StringBuilder();
    for (int next = terminal.in().read(); next >= 0 && next != '\n'; next = terminal.in().read()) {
      answer.append((char) next);
    }
    return Set.of("y", "yes").contains(answer.toString().strip().toLowerCase(Locale.ROOT));
  }
}
