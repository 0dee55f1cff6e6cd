package dev.quoin.kv.storage.lmdb;

import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.spi.storage.Damage;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.internal.SalvageSuite;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LmdbSalvageTest extends SalvageSuite {
  private Path data;

  @Override
  protected StorageEngineFactory factory() {
    return new LmdbEngineFactory();
  }

  @BeforeEach
  void write() {
    data = dir.resolve(DataFile.NAME);
    try (LmdbEngine engine = LmdbEngine.open(LmdbOptions.at(dir))) {
      for (int i = 0; i < 200; i++) {
        Bytes value = EngineFixture.value(i, i % 70 == 0 ? 9000 : 200);
        written.put(EngineFixture.key(i), value);
        engine.put(engine.table("t"), EngineFixture.key(i), value, Durability.BUFFERED);
      }
    }
  }

  @Test
  void lmdbSalvageReportsTheLossOfEntriesCausedByACorruptPageHeader() throws IOException {
    Set<Long> branches = new HashSet<>();
    for (long page = 0; page < Files.size(data); page += 4096) {
      for (int at : new int[] {0, 10, 12, 13, 16, 17, 19}) {
        flip(data, page + at);
        long missing = missingFrom(salvage());
        // A single entry may have a damaged value, which only kv-core's checksum reveals.
        if (missing > 1) {
          assertThat(findings).map(Damage::effect).contains(Damage.Effect.LOST);
        }
        if (missing > 20) {
          branches.add(page);
        }
        flip(data, page + at);
      }
    }
    assertThat(branches).as("only the root holds more than one leaf's entries").hasSize(1);
  }

  @Test
  void corruptLmdbTransactionIdMakesOpenFailAndSalvageReportDataLoss() throws IOException {
    for (long at : new long[] {146, 4096 + 146}) {
      flip(data, at);
      assertDoesNotOpen();
      assertThat(missingFrom(salvage())).isLessThan(2);
      assertThat(findings).map(Damage::effect).containsExactly(Damage.Effect.LOST);
      flip(data, at);
    }
  }

  @Test
  void lmdbSalvageReportsACorruptTableNameAsDataLoss() throws IOException {
    int root;
    try (StorageFile file = Platform.system().files().open(data, OpenMode.READ)) {
      MetaPage meta = MetaPage.newest(file);
      root = (int) meta.main().root() * meta.pageBytes();
    }
    ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(data)).order(ByteOrder.LITTLE_ENDIAN);
    int name = root + content.getShort(root + Page.HEADER_BYTES) + 8;
    assertThat(content.get(name)).isEqualTo((byte) 't');
    for (byte wrong : new byte[] {'u', '?'}) {
      Files.write(data, content.put(name, wrong).array());
      assertDoesNotOpen();
      assertThat(missingFrom(salvage())).isLessThan(2);
      assertThat(findings).map(Damage::effect).containsExactly(Damage.Effect.LOST);
    }
  }

  @Test
  void aStoreOpenedForSalvageRejectsEverythingButFullScans() {
    try (StorageEngine engine =
        new LmdbEngineFactory().openDamaged(dir, Platform.system(), Map.of(), findings::add)) {
      assertThat(engine.isReadOnly()).isTrue();
      assertThat(engine.name()).isEqualTo(LmdbEngine.NAME);
      Table table = engine.table("t");
      Bytes key = EngineFixture.key(1);
      List<ThrowingCallable> writes =
          List.of(
              () -> engine.table("new"),
              () -> engine.put(table, key, key, Durability.BUFFERED),
              () -> engine.delete(table, key, Durability.BUFFERED),
              () -> engine.dropTable(table),
              engine::newBatch,
              engine::compact);
      writes.forEach(call -> assertFails(ErrorCode.UNSUPPORTED, call));
      List<ThrowingCallable> reads =
          List.of(
              () -> engine.get(table, key),
              () -> engine.scan(table, ScanRange.forward(KeyRange.single(key))),
              () -> engine.checkpoint(dir.resolve("copy")),
              engine::snapshot,
              engine::statistics);
      reads.forEach(call -> assertFails(ErrorCode.DAMAGED, call));
    }
  }

  @Test
  void lmdbSalvageFailsIfTheDataFileIsMissingAndSucceedsOnceItIsRestored() throws IOException {
    Path moved = Files.move(data, dir.resolve("moved"));
    assertFails(ErrorCode.DAMAGED, this::salvage);
    Files.move(moved, data);
    assertThat(salvage()).isEqualTo(written);
  }
}
