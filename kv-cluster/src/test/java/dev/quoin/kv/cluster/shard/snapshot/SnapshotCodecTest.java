package dev.quoin.kv.cluster.shard.snapshot;

import static dev.quoin.kv.tck.internal.Hex.hex;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.cluster.shard.snapshot.SnapshotManifest.SnapshotFile;
import dev.quoin.kv.tck.Seeds;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SnapshotCodecTest {
  private static final SnapshotManifest MANIFEST =
      new SnapshotManifest(
          5, 300, List.of(new SnapshotFile("QUOIN", 40), new SnapshotFile("0001.seg", 1L << 33)));
  private static final SnapshotChunk.Location LOCATION =
      new SnapshotChunk.Location(5, 1, 1L << 32, 3);
  private static final SnapshotChunk CHUNK = SnapshotChunk.of(LOCATION, Bytes.utf8("abc"));

  @Test
  void snapshotMessagesRoundTrip() {
    assertThat(SnapshotCodec.manifest(SnapshotCodec.encode(MANIFEST))).isEqualTo(MANIFEST);
    assertThat(SnapshotCodec.location(SnapshotCodec.encode(LOCATION))).isEqualTo(LOCATION);
    assertThat(SnapshotCodec.chunk(SnapshotCodec.encode(CHUNK))).isEqualTo(CHUNK);
    assertThat(CHUNK.isValidFor(LOCATION)).isTrue();
  }

  @Test
  void snapshotMessagesEncodeToGoldenBytes() {
    assertThat(hex(SnapshotCodec.encode(MANIFEST)))
        .isEqualTo("0101" + "05ac0202" + "0551554f494e28" + "08303030312e7365678080808020");
    assertThat(hex(SnapshotCodec.encode(LOCATION)))
        .isEqualTo("0102" + "0501" + "8080808010" + "03");
    assertThat(hex(SnapshotCodec.encode(CHUNK)))
        .startsWith("0103" + "0501" + "8080808010" + "03")
        .endsWith("03616263");
  }

  @Test
  void decodeRejectsANewerFormatAndAWrongMessageKind() {
    byte[] newer = SnapshotCodec.encode(LOCATION).toByteArray();
    newer[0] = 2;
    assertThatThrownBy(() -> SnapshotCodec.location(UnsafeBytes.wrap(newer)))
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.FORMAT_TOO_NEW));
    assertThatThrownBy(() -> SnapshotCodec.chunk(SnapshotCodec.encode(LOCATION)))
        .hasMessageContaining("kind 2 (expected: 1, 3)");
  }

  @Test
  void decodingFuzzedSnapshotMessagesThrowsOnlyFormatErrors() {
    long seed = Seeds.next("fuzzed snapshot messages");
    SplittableRandom random = new SplittableRandom(seed);
    List<Bytes> valid =
        List.of(
            SnapshotCodec.encode(MANIFEST),
            SnapshotCodec.encode(LOCATION),
            SnapshotCodec.encode(CHUNK));
    for (int i = 0; i < 30_000; i++) {
      int kind = random.nextInt(3);
      Bytes encoded = valid.get(kind);
      byte[] bytes = encoded.slice(0, random.nextInt(encoded.length() + 1)).toByteArray();
      for (int n = random.nextInt(4); n > 0 && bytes.length > 0; n--) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      }
      Bytes input = UnsafeBytes.wrap(bytes);
      try {
        Object record =
            switch (kind) {
              case 0 -> SnapshotCodec.manifest(input);
              case 1 -> SnapshotCodec.location(input);
              default -> SnapshotCodec.chunk(input);
            };
        assertThat(record).isNotNull();
      } catch (KvException e) {
        assertThat(e.code()).isIn(ErrorCode.INVALID_ARGUMENT, ErrorCode.FORMAT_TOO_NEW);
      }
    }
  }
}
