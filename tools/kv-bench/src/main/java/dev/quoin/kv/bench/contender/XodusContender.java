package dev.quoin.kv.bench.contender;

import dev.quoin.kv.spi.storage.Durability;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import jetbrains.exodus.ArrayByteIterable;
import jetbrains.exodus.ByteIterable;
import jetbrains.exodus.env.Cursor;
import jetbrains.exodus.env.EnvironmentConfig;
import jetbrains.exodus.env.EnvironmentImpl;
import jetbrains.exodus.env.Environments;
import jetbrains.exodus.env.Store;
import jetbrains.exodus.env.StoreConfig;
import jetbrains.exodus.env.Transaction;
import jetbrains.exodus.log.Log;

/**
 * Xodus, accessed through its low-level Environment API. A commit writes the log to the operating
 * system (BUFFERED), and also syncs it if durable writes are enabled (SYNC).
 */
final class XodusContender implements Contender {
  /**
   * How long the log size must be stable to count as settled. Small stores use the shorter period.
   */
  private static final long LONG_QUIET_NANOS = 2_000_000_000L;

  private static final long SHORT_QUIET_NANOS = 200_000_000L;
  private static final long FEW_ENTRIES = 10_000;
  private static final long SETTLE_NANOS = 120_000_000_000L;

  private final EnvironmentImpl env;
  private final Store store;
  private final long quietNanos;

  XodusContender(ContenderKind.Setup setup) {
    quietNanos = setup.entries() < FEW_ENTRIES ? SHORT_QUIET_NANOS : LONG_QUIET_NANOS;
    EnvironmentConfig config =
        new EnvironmentConfig()
            .setMemoryUsage(MvStoreContender.cacheBytes())
            .setLogCacheShared(false)
            .setLogDurableWrite(setup.durability() == Durability.SYNC)
            .setGcStartIn(1_000)
            .setGcRunPeriod(100)
            .setGcFileMinAge(1)
            .setGcFilesDeletionDelay(0)
            .setEnvCloseForcedly(true)
            .setManagementEnabled(false);
    env = (EnvironmentImpl) Environments.newInstance(setup.directory().toFile(), config);
    store =
        env.computeInTransaction(
            txn -> env.openStore("bench", StoreConfig.WITHOUT_DUPLICATES, txn));
  }

  @Override
  public Object key(byte[] key) {
    return new ArrayByteIterable(key);
  }

  @Override
  public Object value(byte[] value) {
    return new ArrayByteIterable(value);
  }

  /** Uses an exclusive transaction, because concurrent optimistic ones would keep retrying. */
  @Override
  public void put(Object key, Object value) {
    Transaction txn = env.beginExclusiveTransaction();
    try {
      store.put(txn, (ByteIterable) key, (ByteIterable) value);
    } finally {
      commit(txn);
    }
  }

  @Override
  public void batch(List<Object> keys, List<Object> values) {
    Transaction txn = env.beginExclusiveTransaction();
    try {
      for (int i = 0; i < keys.size(); i++) {
        store.put(txn, (ByteIterable) keys.get(i), (ByteIterable) values.get(i));
      }
    } finally {
      commit(txn);
    }
  }

  private static void commit(Transaction txn) {
    if (!txn.commit()) {
      txn.abort();
      throw new IllegalStateException("an exclusive transaction failed to commit");
    }
  }

  @Override
  public void delete(Object key) {
    Transaction txn = env.beginExclusiveTransaction();
    try {
      store.delete(txn, (ByteIterable) key);
    } finally {
      commit(txn);
    }
  }

  @Override
  public void scan(Object from, int limit, EntrySink sink) {
    Transaction txn = env.beginReadonlyTransaction();
    try (Cursor cursor = store.openCursor(txn)) {
      boolean valid = cursor.getSearchKeyRange((ByteIterable) from) != null;
      for (int i = 0; i < limit && valid; i++, valid = cursor.getNext()) {
        sink.entry(copy(cursor.getKey()), copy(cursor.getValue()));
      }
    } finally {
      txn.abort();
    }
  }

  @Override
  public boolean get(Object key, ValueSink sink) {
    Transaction txn = env.beginReadonlyTransaction();
    try {
      ByteIterable found = store.get(txn, (ByteIterable) key);
      return found != null && sink.offer(copy(found));
    } finally {
      txn.abort();
    }
  }

  private static byte[] copy(ByteIterable bytes) {
    byte[] copy = new byte[bytes.getLength()];
    System.arraycopy(bytes.getBytesUnsafe(), 0, copy, 0, copy.length);
    return copy;
  }

  @Override
  public void scan(boolean reverse, EntrySink sink) {
    Transaction txn = env.beginReadonlyTransaction();
    try (Cursor cursor = store.openCursor(txn)) {
      while (reverse ? cursor.getPrev() : cursor.getNext()) {
        byte[] key = copy(cursor.getKey());
        byte[] value = copy(cursor.getValue());
        sink.entry(key, 0, key.length, value, 0, value.length);
      }
    } finally {
      txn.abort();
    }
  }

  @Override
  public boolean sync() {
    env.flushAndSync();
    return true;
  }

  /**
   * Triggers Xodus's background garbage collector and waits until the log size is stable, because
   * the collector does not signal completion.
   */
  @Override
  public void settle() {
    Log log = env.getLog();
    long begin = System.nanoTime();
    long since = begin;
    long size = -1;
    while (System.nanoTime() - since < quietNanos && System.nanoTime() - begin < SETTLE_NANOS) {
      env.gc();
      LockSupport.parkNanos(quietNanos / 20);
      long now = log.getNumberOfFiles();
      if (now != size) {
        size = now;
        since = System.nanoTime();
      }
    }
    env.flushAndSync();
  }

  @Override
  public void close() {
    env.close();
  }
}
