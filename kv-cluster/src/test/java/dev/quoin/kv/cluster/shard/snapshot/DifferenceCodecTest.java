package dev.quoin.kv.cluster.shard.snapshot;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.Hex.hex;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.cluster.shard.snapshot.DifferencePage.Stored;
import dev.quoin.kv.tck.Seeds;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class DifferenceCodecTest {
  private static final Difference DIFFERENCE = new Difference(5, 300, 9, List.of("d1", "meta"));
  private static final DifferencePage.Location LOCATION =
      new DifferencePage.Location(5, 300, "d1", utf8("k"));
  private static final DifferencePage PAGE =
      new DifferencePage(
          utf8("k"), List.of(new Stored(utf8("a"), utf8("bc"))), utf8("1234"), -1, 300);

  @Test
  void incrementalSnapshotMessagesRoundTripAndMatchGoldenBytes() {
    assertThat(DifferenceCodec.difference(DifferenceCodec.encode(DIFFERENCE)))
        .isEqualTo(DIFFERENCE);
    assertThat(DifferenceCodec.location(DifferenceCodec.encode(LOCATION))).isEqualTo(LOCATION);
    assertThat(DifferenceCodec.page(DifferenceCodec.encode(PAGE))).isEqualTo(PAGE);
    assertThat(hex(DifferenceCodec.encode(DIFFERENCE)))
        .isEqualTo("01" + "05ac0209" + "02" + "026431" + "046d657461");
    assertThat(hex(DifferenceCodec.encode(LOCATION)))
        .isEqualTo("01" + "05ac02" + "026431" + "026b");
    assertThat(hex(DifferenceCodec.encode(PAGE)))
        .endsWith("01" + "026b" + "01" + "0161026263" + "0431323334" + "ffffffff0f" + "ac02");
  }

  @Test
  void decodingACorruptedIncrementalSnapshotPageFailsWithADamagedError() {
    byte[] page = DifferenceCodec.encode(PAGE).toByteArray();
    for (int at = 0; at < page.length; at++) {
      byte[] changed = page.clone();
      changed[at] ^= 16;
      assertThatThrownBy(() -> DifferenceCodec.page(UnsafeBytes.wrap(changed)))
          .isInstanceOfSatisfying(
              KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.DAMAGED));
    }
    assertThatThrownBy(() -> DifferenceCodec.page(utf8("abc"))).hasMessageContaining("corrupted");
  }

  @Test
  void decodingFuzzedIncrementalSnapshotMessagesThrowsOnlyFormatErrors() {
    SplittableRandom random = new SplittableRandom(Seeds.next("fuzzed differences"));
    List<Bytes> valid =
        List.of(DifferenceCodec.encode(DIFFERENCE), DifferenceCodec.encode(LOCATION));
    for (int i = 0; i < 20_000; i++) {
      int kind = random.nextInt(2);
      Bytes encoded = valid.get(kind);
      byte[] bytes = encoded.slice(0, random.nextInt(encoded.length() + 1)).toByteArray();
      for (int n = random.nextInt(4); n > 0 && bytes.length > 0; n--) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      }
      Bytes input = UnsafeBytes.wrap(bytes);
      try {
        assertThat(kind == 0 ? DifferenceCodec.difference(input) : DifferenceCodec.location(input))
            .isNotNull();
      } catch (KvException e) {
        assertThat(e.code()).isIn(ErrorCode.INVALID_ARGUMENT, ErrorCode.FORMAT_TOO_NEW);
      }
    }
  }
}
