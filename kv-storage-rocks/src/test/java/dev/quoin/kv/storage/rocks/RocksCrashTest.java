package dev.quoin.kv.storage.rocks;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.tck.internal.TestJvm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Kills a child JVM while it writes, and checks the store that remains. */
@Tag("campaign")
class RocksCrashTest {
  @TempDir Path dir;

  /** Includes NONE, which guarantees no durability but must not leave a partial batch. */
  @ParameterizedTest
  @EnumSource(Durability.class)
  void acknowledgedBatchesSurviveAProcessKill(Durability durability) throws Exception {
    int acknowledged = killAfter("mixed", durability, 300);
    try (RocksEngine engine = RocksEngine.open(RocksOptions.at(dir))) {
      List<Bytes> a = keys(engine, engine.table("a"));
      assertThat(keys(engine, engine.table("b"))).isEqualTo(a);
      assertThat(a).hasSizeGreaterThanOrEqualTo(acknowledged + 1);
      assertThat(a.getLast()).isEqualTo(key(a.size() - 1));
      engine.verify();
    }
  }

  @Test
  void rocksEngineWithoutItsOwnWalRecoversAllTablesToTheSameWriteAfterAKill() throws Exception {
    int flushed = killAfter("external", Durability.NONE, 3000);
    RocksOptions options = RocksOptions.builder(dir).externalLog(true).build();
    try (RocksEngine engine = RocksEngine.open(options)) {
      List<Bytes> a = keys(engine, engine.table("a"));
      assertThat(keys(engine, engine.table("b"))).isEqualTo(a);
      assertThat(a).hasSizeGreaterThanOrEqualTo(flushed + 1);
      assertThat(a.getLast()).isEqualTo(key(a.size() - 1));
    }
  }

  /**
   * Kills the child once it has acknowledged write {@code enough}. Returns its last
   * acknowledgement.
   */
  private int killAfter(String mode, Durability durability, int enough) throws Exception {
    long last =
        new TestJvm(List.of("-Xmx128m"), Child.class, dir, mode, durability)
            .runUntilKilled(number -> number >= enough, TestJvm.KILLED);
    assertThat(last).as("acknowledged by the child").isGreaterThanOrEqualTo(enough);
    return (int) last;
  }

  private static List<Bytes> keys(RocksEngine engine, Table table) {
    List<Bytes> keys = new ArrayList<>();
    try (Cursor cursor = engine.scan(table, ScanRange.all().withoutValues())) {
      while (cursor.next()) {
        keys.add(cursor.key());
      }
    }
    return keys;
  }

  private static Bytes key(int i) {
    return utf8("%08d".formatted(i));
  }

  /** Writes until it is killed, and prints the number of each acknowledged write. */
  static final class Child {
    private Child() {}

    public static void main(String[] args) throws IOException {
      boolean external = args[1].equals("external");
      Durability durability = Durability.valueOf(args[2]);
      // Not closed: the process is killed.
      RocksEngine engine =
          RocksEngine.open(
              RocksOptions.builder(Path.of(args[0]))
                  .externalLog(external)
                  .tableBufferBytes(64 << 10)
                  .build());
      Table a = engine.table("a");
      Table b = engine.table("b");
      Bytes value = utf8("x".repeat(300));
      WriteBatch batch = engine.newBatch();
      for (int i = 0; ; i++) {
        batch.clear();
        batch.put(a, key(i), value);
        // NONE is mixed with the others, as two users of one engine would.
        batch.put(b, key(i), external ? Bytes.EMPTY : value);
        engine.write(batch, external || i % 2 == 0 ? durability : Durability.NONE);
        if (!external && i % 2 == 1) {
          continue;
        }
        if (external && i % 1000 != 0) {
          continue;
        }
        if (external) {
          engine.sync();
        }
        // Prints a number only after its write was acknowledged.
        System.out.write((i + ".\n").getBytes(StandardCharsets.US_ASCII));
        System.out.flush();
      }
    }
  }
}
