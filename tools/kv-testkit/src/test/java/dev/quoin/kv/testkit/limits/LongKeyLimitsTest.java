package dev.quoin.kv.testkit.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.tck.Awaits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The largest batches of the longest keys, which in a Raft pool also meet a split. */
@Tag("campaign")
final class LongKeyLimitsTest {
  @TempDir Path directory;

  static Stream<Setup> setups() {
    return Stream.of(
        new Setup(Setup.Kind.EMBEDDED, new MmapEngineFactory(), 0),
        new Setup(Setup.Kind.RAFT, new MmapEngineFactory(), 3),
        new Setup(Setup.Kind.EVENTUAL, new MmapEngineFactory(), 1));
  }

  private static Bytes key(int number) {
    return Bytes.utf8("{a}" + "x".repeat(4087) + (100_000 + number));
  }

  /** Returns the size of the largest batch that the store accepts, in steps of 250 keys. */
  private static int writeLargestBatch(Keyspace paths, int first, Expiry expiry) {
    for (int count = 8_250; ; count -= 250) {
      Batch.Builder batch = Batch.builder();
      for (int i = 0; i < count; i++) {
        batch.put(key(first + i), Bytes.EMPTY, expiry);
      }
      try {
        paths.batch(batch.build());
        assertThat(count).isBetween(1_500, 8_000);
        return count;
      } catch (KvException e) {
        assertThat(e.code()).as("%s", e).isEqualTo(ErrorCode.TOO_LARGE);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("setups")
  void theLargestBatchesAreWrittenExpiredAndDeleted(Setup setup) throws Exception {
    try (Store store = Store.open(setup, directory, 1, OptionalInt.empty())) {
      Keyspace paths = store.create("paths", RouteRule.tag()).withTimeout(Duration.ofMinutes(1));
      store.kv().raiseLimits("paths", 4096, 0);
      int lasting = writeLargestBatch(paths, 0, Expiry.NEVER);

      if (setup.kind() == Setup.Kind.RAFT) {
        store.admin().splitPool(store.admin().map().keyspace("paths").pool(), 1);
      }
      lasting += writeLargestBatch(paths, 10_000, Expiry.NEVER);
      writeLargestBatch(paths, 20_000, Expiry.after(Duration.ofMillis(1)));
      assertThat(paths.deleteRange(KeyRange.of(key(1), key(1_001)))).isEqualTo(1_000);
      if (setup.kind() == Setup.Kind.RAFT) {
        String pool = store.admin().map().keyspace("paths").pool();
        Awaits.until(
            "the cutover", () -> store.admin().map().pools().get(pool).shards().size() == 2);
      }

      assertThat(paths.count(KeyRange.all())).isEqualTo(lasting - 1_000);
      assertThat(paths.deleteRange(KeyRange.all())).isEqualTo(lasting - 1_000);
    }
  }
}
