package dev.quoin.kv.bench.contender;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An engine that is used through {@code Kv}, as applications use it. */
final class KvContender extends EngineContender {
  private static final Expiry AFTER_THE_RUN = Expiry.after(Duration.ofDays(7));

  private record Expiring(Bytes value) {}

  private final EmbeddedKv kv;
  private final Keyspace keyspace;

  KvContender(StorageEngine engine, ContenderKind.Setup setup) {
    super(engine);
    EmbeddedOptions defaults = EmbeddedOptions.defaults();
    kv =
        EmbeddedKv.open(
            engine,
            defaults
                .durability(setup.durability())
                .valueLimitBytes(Math.max(defaults.valueLimitBytes(), setup.maxValueBytes())));
    keyspace = kv.keyspace("bench");
  }

  @Override
  public Object value(byte[] value, boolean expires) {
    return expires ? new Expiring((Bytes) value(value)) : value(value);
  }

  @Override
  public void put(Object key, Object value) {
    if (value instanceof Expiring expiring) {
      keyspace.put((Bytes) key, expiring.value(), AFTER_THE_RUN);
    } else {
      keyspace.put((Bytes) key, (Bytes) value);
    }
  }

  @Override
  public void delete(Object key) {
    keyspace.delete((Bytes) key);
  }

  @Override
  public void scan(Object from, int limit, EntrySink sink) {
    new ScanIterator(keyspace, Scan.range(new KeyRange((Bytes) from, null)).limit(limit))
        .forEachRemaining(entry -> pass(entry.key(), entry.value(), sink));
  }

  @Override
  public boolean get(Object key, ValueSink sink) {
    Optional<Entry> entry = keyspace.get((Bytes) key);
    return entry.isPresent() && pass(entry.get().value(), sink);
  }

  @Override
  public void getAll(List<Object> keys, ValueSink sink) {
    List<Bytes> wanted = new ArrayList<>(keys.size());
    keys.forEach(key -> wanted.add((Bytes) key));
    Map<Bytes, Entry> found = keyspace.getAll(wanted);
    for (Bytes key : wanted) {
      Entry entry = found.get(key);
      if (entry != null) {
        pass(entry.value(), sink);
      }
    }
  }

  @Override
  public void batch(List<Object> keys, List<Object> values) {
    Batch.Builder batch = Batch.builder();
    for (int i = 0; i < keys.size(); i++) {
      if (values.get(i) instanceof Expiring expiring) {
        batch.put((Bytes) keys.get(i), expiring.value(), AFTER_THE_RUN);
      } else {
        batch.put((Bytes) keys.get(i), (Bytes) values.get(i));
      }
    }
    keyspace.batch(batch.build());
  }

  @Override
  public void scan(boolean reverse, EntrySink sink) {
    new ScanIterator(keyspace, reverse ? Scan.all().reversed() : Scan.all())
        .forEachRemaining(entry -> pass(entry.key(), entry.value(), sink));
  }

  @Override
  public void settle() {
    kv.compact();
  }

  @Override
  public void close() {
    kv.close();
  }
}
