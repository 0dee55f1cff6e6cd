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
      throw refusal(unchanged);
    }
  }

  /**
   * Like {@link #require}, for a command that usually asks nothing. A script does not expect the
   * question, and may leave its pipe open forever, so this method waits only for a terminal.
   */
  public static void requireWithoutHanging(Terminal terminal, String question, String unchanged)
      throws IOException {
    if (!Terminal.isInputTerminal() && terminal.in().available() == 0) {
      print(terminal, question);
      throw refusal(unchanged);
    }
    require(terminal, question, unchanged);
  }

  private static KvException refusal(String unchanged) {
    return KvException.notApplied(
        ErrorCode.CONDITION_FAILED, unchanged + "; answer yes or use --yes to proceed");
  }

  private static void print(Terminal terminal, String question) {
    terminal.out().flush();
    terminal.err().println(question + " (yes/no)");
  }

  /** Prints a question and returns whether the answer is yes. The end of the input means no. */
  public static boolean ask(Terminal terminal, String question) throws IOException {
    print(terminal, question);
    // Unbuffered, so that the answers to later questions stay in the input.
    StringBuilder answer = new StringBuilder();
    for (int next = terminal.in().read(); next >= 0 && next != '\n'; next = terminal.in().read()) {
      answer.append((char) next);
    }
    return Set.of("y", "yes").contains(answer.toString().strip().toLowerCase(Locale.ROOT));
  }
}
