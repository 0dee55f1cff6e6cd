package dev.quoin.kv.documents;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The table of error codes in the manual matches {@link ErrorCode}. */
final class ErrorCodesPageTest {
  private static final Path PAGE = Path.of("docs/guides/errors.md");

  /** The first three cells of a row: code, number and whether it is retryable. */
  private static final Pattern ROW = Pattern.compile("\\| `\\w+` \\| \\d+ \\| \\w+ \\|");

  @Test
  void manualListsEveryErrorCodeWithItsNumberAndRetryability() {
    List<String> rows =
        Manual.CURRENT.lines(PAGE).stream()
            .map(ROW::matcher)
            .filter(Matcher::lookingAt)
            .map(Matcher::group)
            .toList();

    assertThat(rows)
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(ErrorCode.values()).map(ErrorCodesPageTest::row).toList());
  }

  private static String row(ErrorCode code) {
    return "| `%s` | %s | %s |".formatted(code, code.number(), code.isRetryable() ? "yes" : "no");
  }
}
