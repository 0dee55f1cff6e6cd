package dev.quoin.kv.bench.contender;

import java.io.File;
import java.io.IOException;
import java.util.List;
import net.openhft.chronicle.map.ChronicleMap;
import net.openhft.chronicle.map.ChronicleMapBuilder;

/**
 * Chronicle Map, a hash map in a memory-mapped file of fixed size. It is unordered and has no way
 * to make a write survive a power loss.
 */
final class ChronicleContender implements Contender {
  static {
    // Stops the library from sending usage statistics to its vendor.
    System.setProperty("chronicle.analytics.disable", "true");
  }

  private final ChronicleMap<byte[], byte[]> map;

  ChronicleContender(ContenderKind.Setup setup) throws IOException {
    File file = setup.directory().resolve("data.chronicle").toFile();
    ChronicleMapBuilder<byte[], byte[]> builder =
        ChronicleMapBuilder.of(byte[].class, byte[].class)
            .name("bench")
            .entries(setup.entries())
            .putReturnsNull(true)
            .checksumEntries(true);
    if (setup.uniform()) {
      builder
          .constantKeySizeBySample(new byte[setup.keyBytes()])
          .constantValueSizeBySample(new byte[setup.valueBytes()]);
    } else {
      builder
          .averageKeySize(setup.keyBytes())
          .averageValueSize(Math.max(1, setup.valueBytes()))
          .maxBloatFactor(10);
    }
    map = builder.createPersistedTo(file);
  }

  @Override
  public void put(Object key, Object value) {
    map.put((byte[]) key, (byte[]) value);
  }

  @Override
  public void delete(Object key) {
    map.remove(key);
  }

  @Override
  public void scan(Object from, int limit, EntrySink sink) {
    throw new UnsupportedOperationException("Chronicle Map does not order its keys");
  }

  @Override
  public boolean get(Object key, ValueSink sink) {
    return sink.offer(map.get(key));
  }

  /** Writes the entries one by one, because Chronicle Map has no batches. */
  @Override
  public void batch(List<Object> keys, List<Object> values) {
    for (int i = 0; i < keys.size(); i++) {
      put(keys.get(i), values.get(i));
    }
  }

  @Override
  public void scan(boolean reverse, EntrySink sink) {
    // The map reuses both arrays.
    map.forEach((key, value) -> sink.entry(key.clone(), value.clone()));
  }

  /** Returns false, because Chronicle Map leaves flushing to the operating system. */
  @Override
  public boolean sync() {
    return false;
  }

  @Override
  public void settle() {}

  @Override
  public void close() {
    map.close();
  }
}
