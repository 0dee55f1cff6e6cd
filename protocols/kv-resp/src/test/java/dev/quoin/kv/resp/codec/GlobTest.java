package dev.quoin.kv.resp.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import java.time.Duration;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GlobTest {
  @ParameterizedTest
  @CsvSource({
    "*, anything, true",
    "user:*, user:1, true",
    "user:*, user, false",
    "*:1, user:1, true",
    "*:1, user:12, false",
    "h?llo, hello, true",
    "h?llo, hllo, false",
    "h[ae]llo, hallo, true",
    "h[^ae]llo, hallo, false",
    "h[^ae]llo, hillo, true",
    "h[a-c]llo, hbllo, true",
    "h[c-a]llo, hbllo, true",
    "h[a-c]llo, hdllo, false",
    "h[a\\]b]llo, h]llo, true",
    "a\\*b, a*b, true",
    "a\\*b, axb, false",
    "a**b, ab, true",
    "a*b*c, aXbYbZc, true",
    "a*b*c, aXbYbZ, false",
    "[ab, a, true",
    "abc, abc, true",
    "abc, abcd, false",
    "abcd, abc, false"
  })
  void globPatternsMatchAsInRedis(String pattern, String text, boolean matches) {
    assertThat(new Glob(Bytes.utf8(pattern)).matches(Bytes.utf8(text))).isEqualTo(matches);
  }

  @ParameterizedTest
  @CsvSource({"user:*, user:", "us\\*er?x, us*er", "abc, abc", "[a]b, ''", "*a, ''"})
  void literalPrefixOfAGlobPatternEndsAtTheFirstWildcard(String pattern, String prefix) {
    assertThat(new Glob(Bytes.utf8(pattern)).literalPrefix()).isEqualTo(Bytes.utf8(prefix));
  }

  @Test
  void patternWithManyStarsDoesNotTakeExponentialTime() {
    Bytes text = Bytes.utf8("a".repeat(480));
    Glob glob = new Glob(Bytes.utf8("a*".repeat(200) + "b"));
    Assertions.assertTimeoutPreemptively(
        Duration.ofSeconds(10), () -> assertThat(glob.matches(text)).isFalse());
  }

  @Test
  void emptyPatternMatchesOnlyTheEmptyString() {
    assertThat(new Glob(Bytes.EMPTY).matches(Bytes.EMPTY)).isTrue();
    assertThat(new Glob(Bytes.EMPTY).matches(Bytes.utf8("a"))).isFalse();
  }
}
