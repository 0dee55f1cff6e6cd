package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.storage.mmap.EngineFixture.contents;
import static dev.quoin.kv.storage.mmap.EngineFixture.key;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.tck.fault.CrashableFiles;
import org.jetbrains.lincheck.datastructures.IntGen;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Param;
import org.jetbrains.lincheck.datastructures.StressOptions;

/** The Lincheck model: puts, deletes, batches, reads, scans and compaction must be linearizable. */
@Param(name = "key", gen = IntGen.class, conf = "1:3")
@Param(name = "value", gen = IntGen.class, conf = "1:9")
public class ConcurrentCalls {
  private final MmapEngine engine = EngineFixture.open(new CrashableFiles());
  private final Table table = engine.table("t");

  @Operation
  public void put(@Param(name = "key") int key, @Param(name = "value") int value) {
    engine.put(table, key(key), key(value), Durability.BUFFERED);
  }

  @Operation
  public void delete(@Param(name = "key") int key) {
    engine.delete(table, key(key), Durability.BUFFERED);
  }

  @Operation
  public String get(@Param(name = "key") int key) {
    return String.valueOf(engine.get(table, key(key)));
  }

  @Operation
  public void putBoth(@Param(name = "value") int value) {
    try (WriteBatch batch = engine.newBatch()) {
      batch.put(table, key(1), key(value));
      batch.delete(table, key(2));
      engine.write(batch, Durability.BUFFERED);
    }
  }

  @Operation
  public String scan() {
    StringBuilder all = new StringBuilder();
    contents(engine, table).forEach((Bytes k, Bytes v) -> all.append(k).append(v));
    return all.toString();
  }

  @Operation
  public void compact() {
    engine.compact();
  }

  /** Exits normally if Lincheck finds no linearizability violation. */
  public static void main(String[] args) {
    new StressOptions()
        .iterations(8)
        .invocationsPerIteration(100)
        .threads(3)
        .actorsPerThread(3)
        .check(ConcurrentCalls.class);
  }
}
