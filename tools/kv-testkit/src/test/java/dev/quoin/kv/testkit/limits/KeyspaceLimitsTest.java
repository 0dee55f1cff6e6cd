package dev.quoin.kv.testkit.limits;

import static dev.quoin.kv.ErrorCode.TOO_LARGE;
import static dev.quoin.kv.testkit.limits.Calls.EXPIRY;
import static dev.quoin.kv.testkit.limits.Calls.assertRefused;
import static dev.quoin.kv.testkit.limits.Calls.concurrently;
import static dev.quoin.kv.testkit.limits.Calls.longestKey;
import static dev.quoin.kv.testkit.limits.Calls.value;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.PutOptions;
import java.nio.file.Path;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("campaign")
final class KeyspaceLimitsTest {
  private static final int CALLERS = 8;
  private static final Bytes KEY = longestKey(0);

  @TempDir Path directory;

  /** RocksDB rewrites the options of all tables for each new one, so a thousand take minutes. */
  static Stream<Setup> setups() {
    return Setup.unreplicated()
        .filter(setup -> Setup.INCLUDES_SLOW || !setup.engine().name().equals("rocks"));
  }

  @ParameterizedTest
  @MethodSource("setups")
  @Covers({
    "Keyspaces on a standalone node",
    "Keyspaces in a cluster",
    "Keyspaces in an embedded store",
    "Engine tables (one per keyspace, plus a few internal ones)"
  })
  void storeHoldsTheMostKeyspacesAndReplacesDroppedOnes(Setup setup) throws Exception {
    try (Store store = Store.open(setup, directory, 1, OptionalInt.empty())) {
      fill(store, "first", 1_000);
      if (!setup.isEmbedded()) {
        assertRefused(TOO_LARGE, () -> store.kv().keyspace("extra").put(KEY, KEY));
      }
      for (int i = 0; i < 32; i++) {
        store.drop(name("first", i));
      }
      fill(store, "second", 1_000);
      if (setup.isCluster()) {
        fill(store, "third", 1_024);
        assertRefused(TOO_LARGE, () -> store.create("extra"));
      } else if (setup.isEmbedded()) {
        // Only LMDB has a limit within reach. The store needs a few of its tables for itself.
        fill(store, "third", setup.engine().name().equals("lmdb") ? 4_090 : 1_025);
      }
      store.assertSurvivesRestartAndRestore();
    }
  }

  /** Adds keyspaces with one expiring entry each until the store has {@code total}. */
  private static void fill(Store store, String prefix, int total) throws Exception {
    int missing = total - store.kv().keyspaces().size();
    concurrently(
        CALLERS,
        caller -> {
          for (int i = caller; i < missing; i += CALLERS) {
            Keyspace keyspace = store.create(name(prefix, i));
            keyspace.put(KEY, value(i), PutOptions.ALWAYS.expires(EXPIRY));
            store.expect(keyspace, KEY, value(i));
          }
        });
    assertThat(store.kv().keyspaces()).hasSize(total);
  }

  private static String name(String prefix, int number) {
    return (prefix + number + "_".repeat(64)).substring(0, 64);
  }
}
