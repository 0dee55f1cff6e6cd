package dev.quoin.kv.bench.workload;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DatasetTest {
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 7, 100, 1000, 65_536, 100_003})
  void randomPermutationYieldsEveryNumberBelowItsBoundExactlyOnce(long bound) {
    Permutation permutation = new Permutation(bound, 42);
    BitSet seen = new BitSet();
    for (long i = 0; i < bound; i++) {
      long to = permutation.at(i);
      assertThat(to).isBetween(0L, bound - 1);
      seen.set((int) to);
    }
    assertThat(seen.cardinality()).isEqualTo(bound);
  }

  @Test
  void benchmarkKeyShuffleRarelyPlacesNearbyKeysNextToEachOther() {
    Permutation permutation = new Permutation(100_000, 1);
    int neighbours = 0;
    for (long i = 1; i < 100_000; i++) {
      neighbours += Math.abs(permutation.at(i) - permutation.at(i - 1)) < 10 ? 1 : 0;
    }
    // In a random order, 1 pair in 5000 is this close.
    assertThat(neighbours).isLessThan(100);
  }

  @Test
  void benchmarkKeysSortByIndexWithAnAbsentKeyBetweenEachPair() {
    Dataset data = new GeneratedData(1000, 16, ValueSizes.of(100), 1);
    for (long i = 0; i < 1000; i++) {
      byte[] key = data.key(i);
      assertThat(key).hasSize(16);
      assertThat(data.ordinal(key, 0, 16, 0)).isEqualTo(i);
      assertThat(Arrays.compareUnsigned(key, data.missingKey(i))).isNegative();
      assertThat(Arrays.compareUnsigned(data.missingKey(i), data.key(i + 1))).isNegative();
    }
  }

  @Test
  void benchmarkRejectsAValueThatIsTruncatedCorruptOrFromAnotherKey() {
    Dataset data = new GeneratedData(10, 16, ValueSizes.of(100), 1);
    byte[] value = data.value(3, 2);
    data.check(3, 1, 2, value, 0, 100);

    assertThatThrownBy(() -> data.check(4, 1, 2, value, 0, 100)).hasMessageContaining("08");
    assertThatThrownBy(() -> data.check(3, 1, 2, value, 0, 99)).hasMessageContaining("99 bytes");
    assertThatThrownBy(() -> data.check(3, 3, 4, value, 0, 100))
        .hasMessageContaining("wrong value");
    for (int i = 0; i < value.length; i++) {
      value[i]++;
      assertThat(data.isValue(3, 2, value, 0, 100)).as("byte %s", i).isFalse();
      value[i]--;
    }
  }

  private static Dataset dump(Path directory, String name, byte[] content, long limit)
      throws IOException {
    Path converted = directory.resolve("converted");
    Files.deleteIfExists(converted);
    DumpData.convert(
        Files.write(directory.resolve(name), content), null, limit, converted, warning -> {});
    return DumpData.open(converted);
  }

  private static List<String> entries(Dataset data) {
    return LongStream.range(0, data.entries())
        .mapToObj(i -> new String(data.key(i), UTF_8) + "=" + new String(data.value(i, 1), UTF_8))
        .toList();
  }

  @Test
  void dumpIsSortedAndItsLastRecordOfAKeyWinsInEveryFormat(@TempDir Path directory)
      throws Exception {
    Map<String, byte[]> files =
        Map.of(
            "unix.tsv", "é\told\na\t\né\tnew\n".getBytes(UTF_8),
            "windows.txt", "é\told\r\na\t\r\né\tnew\r\n".getBytes(StandardCharsets.UTF_16),
            "sheet.csv", "key;value\r\né;old\r\na;\r\né;\"new\"\r\n".getBytes(UTF_8),
            "dump.jsonl",
                "{\"key\":\"é\",\"value\":\"new\"}\n{\"key\":\"a\",\"value\":\"\"}\n"
                    .getBytes(UTF_8));
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      assertThat(entries(dump(directory, file.getKey(), file.getValue(), 100)))
          .as(file.getKey())
          .containsExactly("a=", "é=new");
    }
    assertThat(entries(dump(directory, "cut.tsv", "b\t1\na\t2\nc\t3\n".getBytes(UTF_8), 2)))
        .containsExactly("a=2", "b=1");
  }

  @Test
  void missingKeysOfADumpAreAbsentAndWithinTheKeyLimit(@TempDir Path directory) throws Exception {
    String text = "a\t1\na\0\0\0\0\t2\n" + "k".repeat(480) + "\t3\n";
    Dataset data = dump(directory, "keys.tsv", text.getBytes(UTF_8), 100);
    for (int i = 0; i < 3; i++) {
      byte[] missing = data.missingKey(i);
      assertThat(missing.length).isLessThanOrEqualTo(480);
      assertThat(data.ordinal(missing, 0, missing.length, 0)).isEqualTo(-1);
      assertThat(data.ordinal(data.key(i), 0, data.key(i).length, 2)).isEqualTo(i);
    }
  }
}
