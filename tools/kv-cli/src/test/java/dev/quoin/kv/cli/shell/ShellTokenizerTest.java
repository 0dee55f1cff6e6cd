package dev.quoin.kv.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The expected words are those that a POSIX shell produces. */
class ShellTokenizerTest {
  @Test
  void whitespaceSeparatesWordsUnlessQuoted() {
    assertThat(ShellTokenizer.of("  put \t a  'b  c' \"d e\" f\\ g\r"))
        .containsExactly("put", "a", "b  c", "d e", "f g");
    assertThat(ShellTokenizer.of("a'b'\"c\"d ''")).containsExactly("abcd", "");
    assertThat(ShellTokenizer.of("")).isEmpty();
  }

  @Test
  void backslashEscapesFollowPosixShellRules() {
    assertThat(ShellTokenizer.of("'a\\b' \"a\\b\\\"\\\\\\$\" a\\b\\'"))
        .containsExactly("a\\b", "a\\b\"\\$", "ab'");
    assertThat(ShellTokenizer.of("put a\\\nb \"c\\\nd\"")).containsExactly("put", "ab", "cd");
  }

  @Test
  void cliShellTreatsAHashSignAsACommentOnlyAtTheStartOfAWord() {
    assertThat(ShellTokenizer.of("get a#b # the rest\nget c"))
        .containsExactly("get", "a#b", "get", "c");
    assertThat(ShellTokenizer.of("# nothing")).isEmpty();
  }

  @Test
  void unclosedQuoteOrTrailingBackslashIsIncompleteInput() {
    assertThat(ShellTokenizer.of("put a 'b")).isNull();
    assertThat(ShellTokenizer.of("put a \"b\\\"")).isNull();
    assertThat(ShellTokenizer.of("put a \"b\\")).isNull();
    assertThat(ShellTokenizer.of("put a b\\")).isNull();
  }
}
