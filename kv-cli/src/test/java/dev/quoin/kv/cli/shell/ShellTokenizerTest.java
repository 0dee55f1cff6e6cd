package dev.quoin.kv.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** What a POSIX shell makes of the same text. */
class ShellTokenizerTest {
  @Test
  void blanksPartWordsUnlessTheyAreQuoted() {
    assertThat(ShellTokenizer.of("  put \t a  'b  c' \"d e\" f\\ g\r"))
        .containsExactly("put", "a", "b  c", "d e", "f g");
    assertThat(ShellTokenizer.of("a'b'\"c\"d ''")).containsExactly("abcd", "");
    assertThat(ShellTokenizer.of("")).isEmpty();
  }

  @Test
  void aBackslashQuotesWhatItDoesInAShell() {
    assertThat(ShellTokenizer.of("'a\\b' \"a\\b\\\"\\\\\\$\" a\\b\\'"))
        .containsExactly("a\\b", "a\\b\"\\$", "ab'");
    assertThat(ShellTokenizer.of("put a\\\nb \"c\\\nd\"")).containsExactly("put", "ab", "cd");
  }

  @Test
  void aCommentBeginsAWord() {
    assertThat(ShellTokenizer.of("get a#b # the rest\nget c"))
        .containsExactly("get", "a#b", "get", "c");
    assertThat(ShellTokenizer.of("# nothing")).isEmpty();
  }

  @Test
  void whatIsNotClosedIsNoCommandYet() {
    assertThat(ShellTokenizer.of("put a 'b")).isNull();
    assertThat(ShellTokenizer.of("put a \"b\\\"")).isNull();
    assertThat(ShellTokenizer.of("put a \"b\\")).isNull();
    assertThat(ShellTokenizer.of("put a b\\")).isNull();
  }
}
