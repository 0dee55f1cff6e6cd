package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.storage.mmap.EngineFixture.value;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.internal.SmallDisk;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The engine fills a disk that is smaller than one segment. No background task runs. */
@Tag("integration")
class ReclaimTest {
  @TempDir Path directory;
  private final SmallDisk disk = new SmallDisk(12 << 20);
  private final List<Integer> live = new ArrayList<>();
  private int written;

  @ParameterizedTest
  @ValueSource(ints = {30, 1_000})
  void writesResumeOnAFullDiskAfterHalfOfTheKeysAreDeleted(int valueBytes) {
    try (MmapEngine engine = open()) {
      Table table = engine.table("t");
      fill(engine, valueBytes);
      int full = live.size();
      for (int round = 0; round < 2; round++) {
        Collections.shuffle(live, new Random(round));
        while (live.size() > full / 2) {
          engine.delete(table, key(live.removeLast()), Durability.BUFFERED);
        }
        fill(engine, valueBytes);
        assertThat(live.size()).isGreaterThan(full * 9 / 10);
      }
      assertThat(engine.statistics().entries()).isEqualTo(live.size());
      engine.verify();
    }
  }

  @Test
  void compactFailsWhileAnotherProgramOccupiesTheFreeSpace() {
    try (MmapEngine engine = open()) {
      fill(engine, 1_000);
      disk.occupy(disk.usableBytes(directory) - 10_000);
      assertFails(ErrorCode.NO_SPACE, engine::compact);
      disk.occupy(0);
      engine.compact();
    }
  }

  private MmapEngine open() {
    return MmapEngine.open(
        MmapOptions.builder(directory)
            .platform(new VirtualTime(1).platform().withFiles(disk))
            .build());
  }

  private void fill(MmapEngine engine, int valueBytes) {
    Table table = engine.table("t");
    Bytes value = value(1, valueBytes);
    try {
      while (true) {
        engine.put(table, key(written), value, Durability.BUFFERED);
        live.add(written++);
      }
    } catch (KvException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.NO_SPACE);
      assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    }
  }

  private static Bytes key(int i) {
    return Bytes.utf8("event-" + i);
  }
}
