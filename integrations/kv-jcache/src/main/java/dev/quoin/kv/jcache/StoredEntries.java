package dev.quoin.kv.jcache;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.Version;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.api.internal.DurableCalls;
import dev.quoin.kv.api.internal.DurableCalls.Ends;
import dev.quoin.kv.internal.kv.StoreKeyspace;
import dev.quoin.kv.internal.store.Decoders;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.internal.text.Escapes;
import dev.quoin.kv.internal.transaction.EscapedWrites;
import dev.quoin.kv.opener.ConflictWarning;
import dev.quoin.kv.opener.Prefixes;
import dev.quoin.kv.opener.serialization.ObjectKeys;
import dev.quoin.kv.opener.serialization.SerializationCodec;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import java.io.InvalidClassException;
import java.io.InvalidObjectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/**
 * The entries of one cache in the store. Failures are thrown as {@link CacheException}s.
 * Thread-safe.
 *
 * <p>A key in the store consists of the namespace, the cache's name and the entry's key, each
 * mapped by {@link ObjectKeys}. Its value is a {@link Stored}.
 *
 * <p>Earlier releases mapped some keys differently, so a key has a list of IDs, with the current
 * one first. Its entry is at the first ID that has a value, and stays there until it is removed, so
 * that instances of that release keep seeing it. A new entry gets the current ID.
 */
final class StoredEntries<K, V> {
  private static final int FORMAT = 1;

  /** Keeps the prefix short enough to leave room for any key. */
  private static final int MAX_PREFIX_BYTES = 200;

  private static final Expiry TOMBSTONE_EXPIRY = Expiry.after(Duration.ofMillis(1));

  /**
   * The value of an entry in the store. A removal writes a tombstone that expires at once, so that
   * the listeners in other processes can distinguish it from {@code clear}, which raises no events.
   *
   * @param origin identifies the cache instance that wrote the entry
   * @param sequence distinguishes that instance's writes, so that only a change of expiry repeats a
   *     value
   * @param value the serialized value, or null for a tombstone
   */
  record Stored(long origin, long sequence, Bytes key, @Nullable Bytes value) {
    static Stored decode(Bytes bytes) {
      return call(() -> {
        BinaryReader in = new BinaryReader(bytes, "cache entry");
        in.format(FORMAT);
        Stored stored =
            new Stored(
                in.number(),
                in.number(),
                in.bytes("key", in.remaining()),
                in.optional("value", in.remaining()));
        in.end();
        return stored;
      });
    }

    /** Identifies the write that stored this value. */
    long write() {
      return origin + sequence;
    }

    Bytes encode() {
      return new BinaryWriter()
          .octet(FORMAT)
          .number(origin)
          .number(sequence)
          .bytes(key)
          .optional(value)
          .finish();
    }
  }

  /**
   * The state of a key when it was read.
   *
   * @param id where its entry is, or would be created
   * @param hidden the later IDs that also have a value, which must not reappear
   * @param version the version of its entry or tombstone, or null if it has neither
   * @param write identifies the write that stored the value, even after a change of its expiry
   * @param value the serialized value, or null if the cache has no such key
   * @param decoded the same value, or null if there is none or it cannot be deserialized
   * @param isOutdated whether the key has a value of a class that has changed, which counts as none
   */
  record Found<V>(
      Bytes id,
      List<Bytes> hidden,
      @Nullable Version version,
      long write,
      @Nullable Bytes value,
      @Nullable V decoded,
      boolean isOutdated) {}

  private final Keyspace keyspace;
  private final Keyspace unsynced;
  private final @Nullable Function<Bytes, Optional<Entry>> near;
  private final String name;
  private final AtomicBoolean hasWarned = new AtomicBoolean();
  private final Set<String> warnedOfLosses = ConcurrentHashMap.newKeySet();
  private final Bytes prefix;
  private final SerializationCodec codec;
  private final HibernateEntries values;
  private final boolean holdsState;
  private final Class<K> keyType;
  private final Class<V> valueType;
  private final long origin = Platform.system().random().nextLong() >>> 1;
  private final AtomicLong sequence = new AtomicLong();
  private final Clock clock;
  private final RecentRefreshes refreshes;

  StoredEntries(
      Keyspace keyspace,
      @Nullable Function<Bytes, Optional<Entry>> near,
      String namespace,
      String name,
      SerializationCodec codec,
      HibernateEntries values,
      boolean holdsState,
      Class<K> keyType,
      Class<V> valueType) {
    this.keyspace = keyspace;
    this.unsynced = StoreKeyspace.unsynced(keyspace);
    this.near = near;
    Store store = Store.of(keyspace);
    this.clock = (store == null ? Platform.system() : store.platform()).clock();
    this.refreshes = new RecentRefreshes(clock);
    this.name = Escapes.of(name);
    this.codec = codec;
    this.values = values;
    this.holdsState = holdsState;
    this.keyType = keyType;
    this.valueType = valueType;
    Bytes plain = new BinaryWriter().text(namespace).text(name).finish();
    this.prefix =
        plain.length() <= MAX_PREFIX_BYTES
            ? Bytes.utf8("n").concat(plain)
            : ObjectKeys.of(List.of(namespace, name));
  }

  static <T extends @Nullable Object> T call(Supplier<T> call) {
    try {
      return call.get();
    } catch (KvException e) {
      throw new CacheException(Escapes.of(String.valueOf(e.getMessage())), e);
    }
  }

  /** Returns the keys in the store. Most keys have one. */
  List<Bytes> ids(K key) {
    Objects.requireNonNull(key, "key");
    return call(() -> ObjectKeys.all(key).stream().map(prefix::concat).toList());
  }

  /** Serializes a key, or throws {@link ClassCastException} if it has the wrong type. */
  Bytes encodeKey(K key) {
    return call(() -> codec.encode(keyType.cast(key)));
  }

  /** Serializes a value, or throws {@link ClassCastException} if it has the wrong type. */
  Bytes encodeValue(K key, V value) {
    return call(() -> values.encode(key, valueType.cast(Objects.requireNonNull(value, "value"))));
  }

  /**
   * Like {@link #encodeValue}, but unless the cache holds state, a value that would lose inherited
   * fields only evicts the old one. The method whose result it is then still succeeds.
   */
  Bytes encodeOrEvict(K key, V value) {
    try {
      return encodeValue(key, value);
    } catch (CacheException e) {
      if (holdsState || !(causeOf(e) instanceof InvalidClassException loss)) {
        throw e;
      }
      if (warnedOfLosses.add(String.valueOf(loss.classname))) {
        Resources.LOG.log(
            System.Logger.Level.WARNING,
            "Cache " + name + " cannot store a value, so it is not cached: " + e.getMessage());
      }
      return Unreadable.VALUE;
    }
  }

  K decodeKey(Bytes key) {
    return keyType.cast(call(() -> codec.decode(key)));
  }

  V decodeValue(Bytes value) {
    return valueType.cast(call(() -> values.decode(value)));
  }

  boolean isOwn(Stored stored) {
    return stored.origin() == origin;
  }

  Found<V> read(List<Bytes> ids) {
    if (ids.size() > 1) {
      return readAll(List.of(ids)).get(0);
    }
    Bytes id = ids.get(0);
    return found(id, List.of(), call(() -> keyspace.get(id)).orElse(null));
  }

  /** Like {@link #read}; see {@link DurableCalls#getToWrite}. */
  Found<V> readToWrite(Keyspace target, List<Bytes> ids, @Nullable Ends ends) {
    if (ends == null || ids.size() > 1) {
      return read(ids);
    }
    Bytes id = ids.get(0);
    return found(
        id, List.of(), call(() -> StoreKeyspace.durable(target).getToWrite(id, ends)).orElse(null));
  }

  /** Waits until a result of {@link #readToWrite} that has led to no write is durable. */
  void awaitDurable(Keyspace target, List<Bytes> ids, Found<V> found, @Nullable Ends ends) {
    if (ends == null || ids.size() > 1 || !ends.with(found.version() != null)) {
      awaitDurable(target, ids);
    }
  }

  void awaitDurable(Keyspace target, List<Bytes> ids) {
    withDurable(target, durable -> durable.awaitDurable(ids));
  }

  /** Waits until what the iterators so far have seen is durable. */
  void awaitDurableScans() {
    withDurable(keyspace, durable -> durable.awaitDurableScans(prefix));
  }

  static void withDurable(Keyspace target, Consumer<DurableCalls<Keyspace, Bytes, Entry>> action) {
    call(() -> {
      action.accept(StoreKeyspace.durable(target));
      return true;
    });
  }

  /** Like {@link #read}, but possibly from the near cache, so no write may depend on the result. */
  Found<V> readNear(List<Bytes> ids) {
    Function<Bytes, Optional<Entry>> reader = near;
    if (reader == null) {
      return read(ids);
    }
    Map<Bytes, Entry> entries = new HashMap<>();
    ids.forEach(id -> call(() -> reader.apply(id)).ifPresent(entry -> entries.put(id, entry)));
    Found<V> found = found(ids, entries);
    V value = found.decoded();
    // Hibernate decides whether it may write from an absent key, or from the version or lock that
    // a read-write region wraps around each value. A stale one would let it restore an old row.
    boolean mayGuardAWrite = value == null || HibernateEntries.isLockable(value);
    return mayGuardAWrite ? read(ids) : found;
  }

  /** Returns the state of each key, in the same order. */
  List<Found<V>> readAll(List<List<Bytes>> keys) {
    List<Bytes> all = keys.stream().flatMap(List::stream).toList();
    Map<Bytes, Entry> entries = call(() -> keyspace.getAll(all));
    return keys.stream().map(ids -> found(ids, entries)).toList();
  }

  private Found<V> found(List<Bytes> ids, Map<Bytes, Entry> entries) {
    List<Bytes> used = ids.stream().filter(id -> hasValue(entries.get(id))).toList();
    Bytes id = used.isEmpty() ? ids.get(0) : used.get(0);
    return found(id, used.stream().skip(1).toList(), entries.get(id));
  }

  Found<V> absent(Bytes id) {
    return found(id, List.of(), null);
  }

  private static boolean hasValue(@Nullable Entry entry) {
    return entry != null && Stored.decode(entry.value()).value() != null;
  }

  private Found<V> found(Bytes id, List<Bytes> hidden, @Nullable Entry entry) {
    if (entry == null) {
      return new Found<>(id, hidden, null, 0, null, null, false);
    }
    Stored stored = Stored.decode(entry.value());
    Bytes value = stored.value();
    long write = stored.write();
    try {
      V decoded =
          value == null || value.equals(Unreadable.VALUE)
              ? null
              : valueType.cast(call(() -> values.read(stored.key(), value)));
      return decoded == null
          ? new Found<>(id, hidden, entry.version(), write, null, null, value != null)
          : new Found<>(id, hidden, entry.version(), write, value, decoded, false);
    } catch (CacheException | ClassCastException e) {
      // Any other failure is thrown only by an operation that needs the value.
      boolean isOutdated = isOutdated(e);
      return new Found<>(
          id, hidden, entry.version(), write, isOutdated ? null : value, null, isOutdated);
    }
  }

  /** Returns the value of a key that has one. */
  V valueOf(Found<V> found) {
    V decoded = found.decoded();
    return decoded != null ? decoded : decodeValue(Objects.requireNonNull(found.value()));
  }

  /** Returns whether deserialization failed because a class has changed or is gone, and logs it. */
  private boolean isOutdated(RuntimeException failure) {
    Throwable cause = causeOf(failure);
    boolean isOutdated =
        cause instanceof InvalidClassException
            || cause instanceof InvalidObjectException
            || cause instanceof ClassNotFoundException;
    if (isOutdated && !hasWarned.getAndSet(true)) {
      Resources.LOG.log(
          System.Logger.Level.WARNING,
          "Cache "
              + name
              + " ignores entries that were written with other classes: "
              + Escapes.of(String.valueOf(cause)));
    }
    return isOutdated;
  }

  /** Returns what serialization has thrown. */
  private static @Nullable Throwable causeOf(RuntimeException failure) {
    return failure.getCause() instanceof KvException known ? known.getCause() : null;
  }

  /** Returns what the next write stores: a value, or a tombstone for null. */
  Stored next(Bytes key, @Nullable Bytes value) {
    return new Stored(origin, sequence.incrementAndGet(), key, value);
  }

  /** Writes the value of a key that has only one ID. */
  void put(Bytes id, Bytes key, Bytes value, Expiry expiry) {
    Bytes stored = next(key, value).encode();
    call(() -> keyspace.put(id, stored, PutOptions.ALWAYS.expires(expiry)));
  }

  EntityShapes shapes() {
    return values.shapes();
  }

  Keyspace keyspace() {
    return keyspace;
  }

  /** Runs a call on a view of the keyspace, whose writes may wait for the disk only at its end. */
  <T> T inBulk(Function<Keyspace, T> writes) {
    return call(() -> StoreKeyspace.durable(keyspace).inBulk(writes));
  }

  /**
   * Writes a value or a tombstone.
   *
   * @param target {@link #keyspace}, or the view that {@link #inBulk} passes
   * @param expected the state that the key must still have
   * @return false if the key has changed
   */
  boolean write(Keyspace target, Found<V> expected, Stored next, Expiry expiry) {
    Bytes stored = next.encode();
    Expiry effective = next.value() == null ? TOMBSTONE_EXPIRY : expiry;
    expected.hidden().forEach(this::delete);
    Bytes id = expected.id();
    Version version = expected.version();
    return call(() ->
            version == null
                ? target.putIfAbsent(id, stored, effective)
                : target.compareAndSet(id, version, stored, effective))
        .isPresent();
  }

  /**
   * A write among several.
   *
   * @param expected the state that the key must still have, or null to write in any case
   */
  record Write(Bytes id, @Nullable Found<?> expected, Stored next, Expiry expiry) {}

  /**
   * Makes writes in one transaction, which takes one request and one sync. Returns false if it has
   * made none, because a key has changed or the store does not take them together.
   */
  boolean tryWriteAll(List<Write> writes) {
    Store store = Store.of(keyspace);
    if (store == null) {
      return false;
    }
    EscapedWrites.checkWrite(keyspace.name());
    List<Check> checks = new ArrayList<>();
    List<Request> puts = new ArrayList<>();
    for (Write write : writes) {
      if (write.expected() != null) {
        checks.add(new Check.Unchanged(keyspace.name(), write.id(), write.expected().version()));
      }
      Expiry expiry = write.next().value() == null ? TOMBSTONE_EXPIRY : write.expiry();
      puts.add(
          new Request.Put(
              keyspace.name(),
              write.id(),
              write.next().encode(),
              PutOptions.ALWAYS.expires(expiry)));
    }
    try {
      Request request = new Request.Transact(checks, puts, List.of());
      return store
              .call(request, Arguments.nanos(keyspace.timeout()), Decoders.TRANSACTED)
              .failedCheck()
          == Response.Transacted.SUCCEEDED;
    } catch (KvException e) {
      if (isRefusal(e)) {
        return false;
      }
      throw new CacheException(e.getMessage(), e);
    }
  }

  /** Returns whether a request for several keys has failed where one for each may succeed. */
  static boolean isRefusal(@Nullable Throwable failure) {
    return failure instanceof KvException known
        && known.outcome() == Outcome.NOT_APPLIED
        && known.code() != ErrorCode.DEADLINE_EXCEEDED
        && known.code() != ErrorCode.UNAVAILABLE;
  }

  /** Changes the expiry of an entry that has just been read. */
  void expire(Found<V> found, Expiry expiry) {
    if (!expiry.equals(Expiry.KEPT)) {
      // A read should not wait for the disk. If a renewal is lost, the entry only expires sooner.
      Keyspace target = expiry.equals(Expiries.IMMEDIATE) ? keyspace : unsynced;
      refreshes.runUnlessRecent(
          found.write(), expiry, () -> call(() -> target.expire(found.id(), expiry)));
    }
  }

  void delete(Bytes id) {
    call(() -> keyspace.delete(id));
  }

  /** Deletes an entry that has just been read. Returns false if the key has changed. */
  boolean deleteIfUnchanged(Keyspace target, Found<V> expected) {
    DeleteOptions options = DeleteOptions.ifVersion(Objects.requireNonNull(expected.version()));
    return call(() -> {
      try {
        return target.delete(expected.id(), options);
      } catch (KvException e) {
        if (e.code() != ErrorCode.CONDITION_FAILED) {
          throw e;
        }
        return false;
      }
    });
  }

  /** Returns whether the store has rejected a write for lack of memory, disk space or quota. */
  static boolean isFull(CacheException failure) {
    return failure.getCause() instanceof KvException known
        && known.code() == ErrorCode.NO_SPACE
        && known.outcome() == Outcome.NOT_APPLIED;
  }

  void clear() {
    call(() -> Prefixes.delete(keyspace, prefix));
  }

  /** An entry that an iterator has found. */
  record Listed<K, V>(K key, Found<V> found) {}

  /**
   * Returns the entries without the tombstones. It fetches pages lazily.
   *
   * @param onOutdated receives the key in the store of each entry that is skipped because its class
   *     has changed
   */
  Iterator<Listed<K, V>> iterator(Consumer<Bytes> onOutdated) {
    ScanIterator entries = new ScanIterator(keyspace, Scan.prefix(prefix));
    return Stream.generate(() ->
            call(() -> entries.hasNext() ? Optional.of(entries.next()) : Optional.<Entry>empty()))
        .takeWhile(Optional::isPresent)
        .flatMap(entry -> listed(entry.orElseThrow(), onOutdated).stream())
        .iterator();
  }

  private Optional<Listed<K, V>> listed(Entry entry, Consumer<Bytes> onOutdated) {
    Found<V> found = found(entry.key(), List.of(), entry);
    if (found.value() != null) {
      try {
        K key = decodeKey(Stored.decode(entry.value()).key());
        List<Bytes> ids = ids(key);
        boolean isHidden = ids.indexOf(found.id()) > 0 && read(ids).hidden().contains(found.id());
        return isHidden ? Optional.empty() : Optional.of(new Listed<>(key, found));
      } catch (CacheException e) {
        if (!isOutdated(e)) {
          throw e;
        }
        onOutdated.accept(entry.key());
      }
    } else if (found.isOutdated()) {
      onOutdated.accept(entry.key());
    }
    return Optional.empty();
  }

  Watch watch() {
    return call(() -> keyspace.watch(KeyRange.prefix(prefix), WatchOptions.DEFAULT.withPrevious()));
  }

  /** Returns a task to run after each conflict of one operation. */
  Runnable newConflictCheck() {
    return new ConflictWarning(clock, keyspace)::recordConflict;
  }
}
