package dev.quoin.kv.json;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

final class AtomicReferencesTest {
  record Row(AtomicReference<String> reference, Optional<String> optional) {}

  private final Codec<Row> codec = JsonCodec.of(Row.class);

  @Test
  void onlyAMissingReferenceIsNull() {
    assertThat(codec.decode(utf8("{}"))).isEqualTo(new Row(null, Optional.empty()));
    assertThat(codec.decode(utf8("{\"reference\":null}")).reference()).hasNullValue();
    assertThat(codec.decode(utf8("{\"reference\":\"a\"}")).reference()).hasValue("a");
  }
}
