package dev.quoin.kv.bench.ycsb;

import static dev.quoin.kv.Bytes.utf8;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.bench.contender.Contenders;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.Vector;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import site.ycsb.ByteArrayByteIterator;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.DBException;
import site.ycsb.Status;
import site.ycsb.workloads.CoreWorkload;

/**
 * The YCSB binding for Quoin. A table maps to a keyspace, and a record to one value that holds all
 * of its fields. A partial update uses compare-and-set, so that concurrent updates are not lost.
 *
 * <p>Set the property {@code quoin.endpoints} to use running nodes, or {@code quoin.data} and
 * {@code quoin.engine} (default: mmap) to use an embedded store. That store also takes {@code
 * quoin.durability} (default: buffered), {@code quoin.classes} and {@code quoin.set.ENGINE.NAME},
 * which stand for the options {@code --durability}, {@code --engine} and {@code --set}. YCSB
 * creates one binding per thread, and all of them share one store.
 */
public final class QuoinBinding extends DB {
  static final String ENDPOINTS = "quoin.endpoints";
  static final String DATA = "quoin.data";
  static final String ENGINE = "quoin.engine";
  static final String DURABILITY = "quoin.durability";
  static final String CLASSES = "quoin.classes";
  static final String SET = "quoin.set.";

  private static final System.Logger LOG = System.getLogger(QuoinBinding.class.getName());

  /**
   * Striped locks that serialize updates of a record. Without them, all but one of the threads that
   * update a hot record would have to retry.
   */
  private static final Object[] UPDATING = Stream.generate(Object::new).limit(4_096).toArray();

  @GuardedBy("QuoinBinding.class")
  private static @Nullable Kv shared;

  @GuardedBy("QuoinBinding.class")
  private static int users;

  private final Map<String, Keyspace> keyspaces = new HashMap<>();
  private boolean writesAllFields;
  private boolean failedBefore;

  /** Creates a binding. YCSB calls this reflectively. */
  public QuoinBinding() {}

  @Override
  public void init() throws DBException {
    writesAllFields =
        Boolean.parseBoolean(getProperties().getProperty(CoreWorkload.WRITE_ALL_FIELDS_PROPERTY));
    try {
      acquire(getProperties());
    } catch (KvException | IllegalArgumentException e) {
      throw new DBException(e.getMessage(), e);
    }
  }

  @Override
  public void cleanup() {
    release();
  }

  private static synchronized void acquire(Properties properties) throws DBException {
    if (shared == null) {
      shared = open(properties);
    }
    users++;
  }

  private static synchronized void release() {
    Kv kv = shared;
    if (kv != null && --users == 0) {
      shared = null;
      kv.close();
    }
  }

  private static synchronized Keyspace keyspace(String table) {
    Kv kv = Objects.requireNonNull(shared, "init() was not called");
    return kv.keyspace(table);
  }

  private static Kv open(Properties properties) throws DBException {
    String endpoints = properties.getProperty(ENDPOINTS);
    String data = properties.getProperty(DATA);
    if (endpoints != null && data == null) {
      return KvClient.builder()
          .transport(NettyTransport.client())
          .endpoints(endpoints.strip().split("\\s*,\\s*"))
          .build();
    }
    if (endpoints != null || data == null) {
      throw new DBException(
          "set exactly one of %s (currently %s) and %s (currently %s)"
              .formatted(ENDPOINTS, endpoints, DATA, data));
    }
    String engine = properties.getProperty(ENGINE, "mmap").strip();
    Map<String, String> settings = new HashMap<>();
    for (String name : properties.stringPropertyNames()) {
      if (name.startsWith(SET)) {
        settings.put(name.substring(SET.length()), properties.getProperty(name));
      }
    }
    List<String> classes =
        Stream.of(properties.getProperty(CLASSES, "").split(",", -1))
            .filter(name -> !name.isEmpty())
            .toList();
    Durability durability =
        Durability.valueOf(properties.getProperty(DURABILITY, "buffered").toUpperCase(Locale.ROOT));
    return EmbeddedKv.open(
        new Contenders(classes, settings, List.of(engine), false).open(engine, Path.of(data)),
        EmbeddedOptions.defaults().durability(durability));
  }

  @Override
  public Status read(
      String table, String key, @Nullable Set<String> fields, Map<String, ByteIterator> result) {
    return call(
        table,
        keyspace -> {
          Optional<Entry> found = keyspace.get(utf8(key));
          found.ifPresent(entry -> select(entry, fields, result));
          return found.isPresent();
        });
  }

  @Override
  @SuppressWarnings("NonApiType") // YCSB's signature requires Vector and HashMap.
  public Status scan(
      String table,
      String from,
      int count,
      @Nullable Set<String> fields,
      Vector<HashMap<String, ByteIterator>> result) {
    List<HashMap<String, ByteIterator>> records = result;
    return call(
        table,
        keyspace -> {
          new ScanIterator(keyspace, Scan.range(new KeyRange(utf8(from), null)).limit(count))
              .forEachRemaining(entry -> {
                HashMap<String, ByteIterator> record = new HashMap<>();
                select(entry, fields, record);
                records.add(record);
              });
          return true;
        });
  }

  @Override
  public Status update(String table, String key, Map<String, ByteIterator> values) {
    if (writesAllFields) {
      return insert(table, key, values);
    }
    Map<String, Bytes> changed = drain(values);
    synchronized (UPDATING[Math.floorMod(key.hashCode(), UPDATING.length)]) {
      return call(table, keyspace -> merge(keyspace, utf8(key), changed));
    }
  }

  private static boolean merge(Keyspace keyspace, Bytes key, Map<String, Bytes> changed) {
    for (Optional<Entry> found = keyspace.get(key); found.isPresent(); found = keyspace.get(key)) {
      Map<String, Bytes> record = new LinkedHashMap<>();
      decode(found.get(), record::put);
      record.putAll(changed);
      if (keyspace.compareAndSet(key, found.get().version(), encode(record)).isPresent()) {
        return true;
      }
    }
    return false;
  }

  @Override
  public Status insert(String table, String key, Map<String, ByteIterator> values) {
    return call(
        table,
        keyspace -> {
          keyspace.put(utf8(key), encode(drain(values)));
          return true;
        });
  }

  @Override
  public Status delete(String table, String key) {
    return call(table, keyspace -> keyspace.delete(utf8(key)));
  }

  /**
   * Runs an operation that returns whether the record exists. A failure becomes a status named
   * after its error code, because YCSB counts statuses by name.
   */
  private Status call(String table, Predicate<Keyspace> operation) {
    try {
      return operation.test(keyspaces.computeIfAbsent(table, QuoinBinding::keyspace))
          ? Status.OK
          : Status.NOT_FOUND;
    } catch (KvException e) {
      if (!failedBefore) {
        failedBefore = true;
        LOG.log(
            System.Logger.Level.WARNING,
            "A call failed; further failures on this thread are not logged",
            e);
      }
      return new Status(e.code().name(), "The call failed.");
    }
  }

  private static Map<String, Bytes> drain(Map<String, ByteIterator> values) {
    Map<String, Bytes> fields = new LinkedHashMap<>();
    values.forEach((name, value) -> fields.put(name, UnsafeBytes.wrap(value.toArray())));
    return fields;
  }

  private static Bytes encode(Map<String, Bytes> fields) {
    BinaryWriter out = new BinaryWriter();
    fields.forEach((name, value) -> out.text(name).bytes(value));
    return out.finish();
  }

  private static void decode(Entry entry, BiConsumer<String, Bytes> fields) {
    BinaryReader in = new BinaryReader(entry.value(), "YCSB record");
    while (in.remaining() > 0) {
      fields.accept(in.bytes("name", in.remaining()).toUtf8(), in.bytes("field", in.remaining()));
    }
  }

  private static void select(
      Entry entry, @Nullable Set<String> fields, Map<String, ByteIterator> result) {
    decode(
        entry,
        (name, value) -> {
          if (fields == null || fields.contains(name)) {
            result.put(
                name,
                new ByteArrayByteIterator(
                    UnsafeBytes.array(value), UnsafeBytes.offset(value), value.length()));
          }
        });
  }
}
