package dev.quoin.kv.spi.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import org.junit.jupiter.api.Test;

class EngineLimitsTest {
  @Test
  void engineLimitsRejectEmptyKeysAndOversizedKeysValuesAndBatches() {
    EngineLimits limits = new EngineLimits(4, 6, 8);
    limits.checkKey(Bytes.utf8("abcd"));
    assertThat(limits.checkValue(Bytes.utf8("abc"), Bytes.utf8("def"))).isEqualTo(6);
    limits.checkBatch(8);
    assertThatThrownBy(() -> limits.checkKey(Bytes.EMPTY))
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT))
        .hasMessage("key is empty (expected: 1 to 4 bytes)");
    assertThatThrownBy(() -> limits.checkKey(Bytes.utf8("abcde")))
        .hasMessage("key: 5 bytes (expected: <= 4)");
    assertThatThrownBy(() -> limits.checkValue(Bytes.utf8("abc"), Bytes.utf8("defg")))
        .hasMessage("value: 7 bytes (expected: <= 6)");
    assertThatThrownBy(() -> limits.checkBatch(9))
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.TOO_LARGE));
  }
}
