package dev.quoin.kv.bench.contender;

import dev.quoin.kv.spi.storage.Durability;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.lmdbjava.ByteBufferProxy;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;

/**
 * LMDB, accessed through lmdbjava. Read transactions are pooled and renewed, values are copied to
 * the heap inside the transaction, and each write is one transaction.
 */
final class LmdbContender implements Contender {
  private final Env<ByteBuffer> env;
  private final Dbi<ByteBuffer> dbi;
  private final ConcurrentLinkedQueue<Txn<ByteBuffer>> readers = new ConcurrentLinkedQueue<>();
  private final ThreadLocal<ByteBuffer> keys =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(512));
  private final ThreadLocal<ByteBuffer> values;

  LmdbContender(ContenderKind.Setup setup) {
    List<EnvFlags> flags = new ArrayList<>(List.of(EnvFlags.MDB_NOTLS));
    if (setup.durability() != Durability.SYNC) {
      flags.add(EnvFlags.MDB_NOSYNC);
    }
    env =
        Env.builder(ByteBufferProxy.PROXY_OPTIMAL)
            .mapSize(Math.max(1L << 30, setup.dataBytes() * 8))
            .maxDbs(4)
            .maxReaders(512)
            .flags(flags.toArray(EnvFlags[]::new))
            .open(setup.directory());
    dbi = env.dbiBuilder().name("bench").nativeComparator().flags(DbiFlags.MDB_CREATE).open();
    values = ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(setup.maxValueBytes()));
  }

  private static ByteBuffer fill(ThreadLocal<ByteBuffer> buffer, Object bytes) {
    return buffer.get().clear().put((byte[]) bytes).flip();
  }

  @Override
  public void put(Object key, Object value) {
    try (Txn<ByteBuffer> txn = env.txnWrite()) {
      dbi.put(txn, fill(keys, key), fill(values, value));
      txn.commit();
    }
  }

  @Override
  public void delete(Object key) {
    try (Txn<ByteBuffer> txn = env.txnWrite()) {
      dbi.delete(txn, fill(keys, key));
      txn.commit();
    }
  }

  @Override
  public void scan(Object from, int limit, EntrySink sink) {
    Txn<ByteBuffer> txn = renewed();
    try (Cursor<ByteBuffer> cursor = dbi.openCursor(txn)) {
      boolean valid = cursor.get(fill(keys, from), GetOp.MDB_SET_RANGE);
      for (int i = 0; i < limit && valid; i++, valid = cursor.next()) {
        sink.entry(copy(cursor.key()), copy(cursor.val()));
      }
    } finally {
      txn.reset();
      readers.add(txn);
    }
  }

  private static byte[] copy(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(bytes);
    return bytes;
  }

  @Override
  public boolean get(Object key, ValueSink sink) {
    Txn<ByteBuffer> txn = renewed();
    try {
      ByteBuffer found = dbi.get(txn, fill(keys, key));
      if (found == null) {
        return false;
      }
      byte[] value = new byte[found.remaining()];
      found.get(value);
      sink.value(value, 0, value.length);
      return true;
    } finally {
      txn.reset();
      readers.add(txn);
    }
  }

  private Txn<ByteBuffer> renewed() {
    Txn<ByteBuffer> txn = readers.poll();
    if (txn == null) {
      return env.txnRead();
    }
    txn.renew();
    return txn;
  }

  @Override
  public void batch(List<Object> batchKeys, List<Object> batchValues) {
    try (Txn<ByteBuffer> txn = env.txnWrite()) {
      for (int i = 0; i < batchKeys.size(); i++) {
        dbi.put(txn, fill(keys, batchKeys.get(i)), fill(values, batchValues.get(i)));
      }
      txn.commit();
    }
  }

  @Override
  public void scan(boolean reverse, EntrySink sink) {
    try (Txn<ByteBuffer> txn = env.txnRead();
        Cursor<ByteBuffer> cursor = dbi.openCursor(txn)) {
      for (boolean valid = reverse ? cursor.last() : cursor.first();
          valid;
          valid = reverse ? cursor.prev() : cursor.next()) {
        sink.entry(copy(cursor.key()), copy(cursor.val()));
      }
    }
  }

  @Override
  public boolean sync() {
    env.sync(true);
    return true;
  }

  /** Does nothing, because LMDB has no compaction: it reuses pages once no reader needs them. */
  @Override
  public void settle() {}

  @Override
  public void close() throws IOException {
    for (Txn<ByteBuffer> txn = readers.poll(); txn != null; txn = readers.poll()) {
      txn.close();
    }
    env.close();
  }
}
