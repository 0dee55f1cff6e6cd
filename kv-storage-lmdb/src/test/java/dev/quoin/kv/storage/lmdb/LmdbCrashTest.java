package dev.quoin.kv.storage.lmdb;

import static dev.quoin.kv.storage.lmdb.EngineFixture.key;
import static dev.quoin.kv.storage.lmdb.EngineFixture.value;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.internal.TestJvm;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Kills a child JVM while it writes. The child runs without any JVM flags. */
@Tag("campaign")
class LmdbCrashTest {
  private static final int VALUE = 500;

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"POWER_LOSS, SYNC, 200", "POWER_LOSS, BUFFERED, 200", "PROCESS_END, BUFFERED, 5000"})
  void acknowledgedWritesSurviveAProcessKill(CrashSafety safety, Durability durability, int atLeast)
      throws Exception {
    long acknowledged =
        new TestJvm(List.of(), Child.class, directory, safety, durability)
            .runUntilKilled(number -> number == atLeast, TestJvm.KILLED);
    try (LmdbEngine engine = LmdbEngine.open(options(directory, safety))) {
      engine.verify();
      Table table = engine.table("t");
      int stored = EngineFixture.count(engine, table);
      assertThat((long) stored).isGreaterThan(acknowledged);
      for (int i = 0; i < stored; i++) {
        assertThat(engine.get(table, key(i))).isEqualTo(value(i, VALUE));
      }
    }
  }

  private static LmdbOptions options(Path directory, CrashSafety safety) {
    return LmdbOptions.builder(directory).crashSafety(safety).build();
  }

  /** Writes until it is killed, and prints the number of each acknowledged write. */
  static final class Child {
    public static void main(String[] arguments) {
      LmdbEngine engine =
          LmdbEngine.open(options(Path.of(arguments[0]), CrashSafety.valueOf(arguments[1])));
      Durability durability = Durability.valueOf(arguments[2]);
      Table table = engine.table("t");
      for (int i = 0; ; i++) {
        engine.put(table, key(i), value(i, VALUE), durability);
        System.out.println(i + ".");
      }
    }
  }
}
