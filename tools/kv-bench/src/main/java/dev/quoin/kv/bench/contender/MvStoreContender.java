package dev.quoin.kv.bench.contender;

import dev.quoin.kv.spi.storage.Durability;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.h2.mvstore.Cursor;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.WriteBuffer;
import org.h2.mvstore.type.BasicDataType;
import org.jspecify.annotations.Nullable;

/**
 * H2's MVStore, which keeps writes in memory until a commit. NONE commits in the background once
 * per second, BUFFERED commits each write, and SYNC also syncs each commit.
 *
 * <p>Reads register the version that they use, as H2's transactions do. Otherwise compaction could
 * remove a chunk during the read ("Chunk … not found").
 */
final class MvStoreContender implements Contender {
  /**
   * The time limit for compaction, per entry. Without a limit, MVStore may move chunks back and
   * forth indefinitely.
   */
  private static final long SETTLE_NANOS_PER_ENTRY = 60_000;

  private static final int RETENTION_MILLIS = 1_000;

  private final MVStore store;
  private final MVMap<byte[], byte[]> map;
  private final Durability durability;
  private final int settleMillis;

  MvStoreContender(ContenderKind.Setup setup) {
    durability = setup.durability();
    settleMillis = 100 + (int) (setup.entries() * SETTLE_NANOS_PER_ENTRY / 1_000_000);
    MVStore.Builder builder =
        new MVStore.Builder()
            .fileName(setup.directory().resolve("data.mv").toString())
            .cacheSize((int) (cacheBytes() >> 20));
    if (durability != Durability.NONE) {
      builder.autoCommitDisabled();
    }
    store = builder.open();
    if (durability != Durability.SYNC) {
      // The default of 45 s guards against late disk writes, a guarantee that only SYNC makes.
      store.setRetentionTime(RETENTION_MILLIS);
    }
    map =
        store.openMap(
            "bench",
            new MVMap.Builder<byte[], byte[]>()
                .keyType(ByteStrings.INSTANCE)
                .valueType(ByteStrings.INSTANCE));
  }

  /** Returns a quarter of the heap, but at least 16 MiB and at most the size of RocksDB's cache. */
  static long cacheBytes() {
    return Math.max(
        16L << 20, Math.min(RocksContender.CACHE_BYTES, Runtime.getRuntime().maxMemory() / 4));
  }

  @Override
  public void put(Object key, Object value) {
    map.put((byte[]) key, (byte[]) value);
    commit();
  }

  private void commit() {
    if (durability != Durability.NONE) {
      store.commit();
    }
    if (durability == Durability.SYNC) {
      store.sync();
    }
  }

  @Override
  public void delete(Object key) {
    map.remove(key);
    commit();
  }

  @Override
  public void scan(Object from, int limit, EntrySink sink) {
    scan((byte[]) from, false, limit, sink);
  }

  @Override
  public boolean get(Object key, ValueSink sink) {
    byte[] value;
    MVStore.TxCounter version = store.registerVersionUsage();
    try {
      value = map.get(key);
    } finally {
      store.deregisterVersionUsage(version);
    }
    return value != null && sink.offer(value.clone());
  }

  @Override
  public void batch(List<Object> keys, List<Object> values) {
    for (int i = 0; i < keys.size(); i++) {
      map.put((byte[]) keys.get(i), (byte[]) values.get(i));
    }
    commit();
  }

  @Override
  public void scan(boolean reverse, EntrySink sink) {
    scan(null, reverse, Long.MAX_VALUE, sink);
  }

  private void scan(byte @Nullable [] from, boolean reverse, long limit, EntrySink sink) {
    MVStore.TxCounter version = store.registerVersionUsage();
    try {
      byte[] first = from != null ? from : reverse ? map.lastKey() : map.firstKey();
      Cursor<byte[], byte[]> cursor = map.cursor(first, null, reverse);
      for (long i = 0; i < limit && cursor.hasNext(); i++) {
        byte[] key = cursor.next();
        byte[] value = cursor.getValue().clone();
        sink.entry(key, 0, key.length, value, 0, value.length);
      }
    } finally {
      store.deregisterVersionUsage(version);
    }
  }

  @Override
  public boolean sync() {
    store.commit();
    store.sync();
    return true;
  }

  /** Compacts twice, because the second pass frees the chunks that the first one emptied. */
  @Override
  public void settle() {
    int retention = store.getRetentionTime();
    store.commit();
    store.compactFile(settleMillis);
    store.commit();
    store.compactFile(settleMillis);
    // compactFile() resets the retention time to zero.
    store.setRetentionTime(retention);
  }

  @Override
  public void close() {
    store.close();
  }

  /** A data type that compares byte arrays as unsigned, unlike MVStore's built-in type. */
  static final class ByteStrings extends BasicDataType<byte[]> {
    static final ByteStrings INSTANCE = new ByteStrings();

    @Override
    public int compare(byte[] a, byte[] b) {
      return Arrays.compareUnsigned(a, b);
    }

    @Override
    public int getMemory(byte[] bytes) {
      return 24 + bytes.length;
    }

    @Override
    public void write(WriteBuffer target, byte[] bytes) {
      target.putVarInt(bytes.length).put(bytes);
    }

    @Override
    public byte[] read(ByteBuffer source) {
      byte[] bytes = new byte[DataUtils.readVarInt(source)];
      source.get(bytes);
      return bytes;
    }

    @Override
    public byte[][] createStorage(int size) {
      return new byte[size][];
    }
  }
}
