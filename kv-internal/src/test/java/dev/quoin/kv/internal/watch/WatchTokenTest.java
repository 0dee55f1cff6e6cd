package dev.quoin.kv.internal.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WatchTokenTest {
  @ParameterizedTest
  @ValueSource(strings = {"abc", "AQ", "*"})
  void malformedWatchTokenFailsWithAnInvalidArgumentError(String text) {
    assertThatThrownBy(() -> WatchToken.parse(text))
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT));
  }
}
