package dev.quoin.kv.cli.shell;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Splits a line into words by the quoting and comment rules of a POSIX shell, without expansion.
 */
final class ShellTokenizer {
  private final String text;
  private final List<String> words = new ArrayList<>();
  private final StringBuilder word = new StringBuilder();
  private boolean inWord;
  private int at;

  private ShellTokenizer(String text) {
    this.text = text;
  }

  /** Returns the words, or null if the text ends inside quotes or after a backslash. */
  static @Nullable List<String> of(String text) {
    return new ShellTokenizer(text).split();
  }

  private @Nullable List<String> split() {
    while (at < text.length()) {
      char next = text.charAt(at++);
      if (next == ' ' || next == '\t' || next == '\r' || next == '\n') {
        endWord();
      } else if (next == '#' && !inWord) {
        int end = text.indexOf('\n', at);
        at = end < 0 ? text.length() : end;
      } else {
        inWord = true;
        if (!take(next)) {
          return null;
        }
      }
    }
    endWord();
    return words;
  }

  private void endWord() {
    if (inWord) {
      words.add(word.toString());
      word.setLength(0);
      inWord = false;
    }
  }

  /**
   * Consumes a character and any text that it quotes. Returns false if the input ends too early.
   */
  private boolean take(char first) {
    return switch (first) {
      case '\\' -> takeEscaped("");
      case '\'' -> takeQuoted('\'', "");
      case '"' -> takeQuoted('"', "\\\"$`\n");
      default -> {
        word.append(first);
        yield true;
      }
    };
  }

  /**
   * Consumes the character after a backslash. Returns false at the end of the input.
   *
   * @param escapable the characters that can be escaped, or "" for all; the backslash is kept
   *     before any other character
   */
  private boolean takeEscaped(String escapable) {
    if (at == text.length()) {
      return false;
    }
    char escaped = text.charAt(at++);
    if (!escapable.isEmpty() && escapable.indexOf(escaped) < 0) {
      word.append('\\');
    }
    if (escaped != '\n') {
      word.append(escaped);
    }
    return true;
  }

  private boolean takeQuoted(char quote, String escapable) {
    while (at < text.length()) {
      char next = text.charAt(at++);
      if (next == quote) {
        return true;
      }
      if (next != '\\' || escapable.isEmpty()) {
        word.append(next);
      } else if (!takeEscaped(escapable)) {
        return false;
      }
    }
    return false;
  }
}
