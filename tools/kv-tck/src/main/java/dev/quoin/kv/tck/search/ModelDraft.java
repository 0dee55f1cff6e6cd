package dev.quoin.kv.tck.search;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.Version;
import dev.quoin.kv.tck.search.Stored.End;
import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The meaning of the data calls. A draft collects the writes of one call or transaction on top of
 * the {@link Model}, so a call means the same inside and outside a transaction. A call that the
 * store must reject throws the {@link KvException} to expect.
 */
public final class ModelDraft {
  /** No program has a key between its keyspace's limit and this one. */
  static final int MAX_KEY_BYTES = SizeLimits.MAX.keyBytes();

  private static final Version UNCOMMITTED = new Version(0, 0);

  final long commit;

  /** The instant at which calls take effect. */
  long nowMillis;

  private final Model model;
  private final NavigableMap<Id, Stored> entries;

  /** The writes of each key, in order. An empty element is a delete. */
  private final Map<Id, List<Optional<Stored>>> writes = new TreeMap<>();

  ModelDraft(Model model, long commit, long nowMillis) {
    this.nowMillis = nowMillis;
    this.model = model;
    this.commit = commit;
    this.entries = new TreeMap<>(model.entries);
  }

  Map<Id, List<Optional<Stored>>> writes() {
    return writes;
  }

  static KvException rejection(ErrorCode code) {
    return KvException.notApplied(code, "rejected by the model");
  }

  static void checkKey(Id id) {
    if (id.key().length() > MAX_KEY_BYTES) {
      throw rejection(ErrorCode.TOO_LARGE);
    }
  }

  public Optional<Stored> find(Id id) {
    checkKey(id);
    return Optional.ofNullable(entries.get(id)).filter(this::isLive);
  }

  private boolean isLive(Stored stored) {
    return stored.end().millis() > nowMillis;
  }

  List<Stored> within(String keyspace, KeyRange range) {
    return entries.values().stream()
        .filter(stored -> stored.id().isIn(keyspace, range) && isLive(stored))
        .toList();
  }

  /** Returns whether an entry has a version or, if that is null, whether it is absent. */
  boolean has(Id id, @Nullable Version version) {
    Optional<Stored> found = find(id);
    return version == null
        ? found.isEmpty()
        : found.isPresent() && version.equals(found.get().stamp().version());
  }

  void require(Id id, @Nullable Version version) {
    if (!has(id, version)) {
      throw rejection(ErrorCode.CONDITION_FAILED);
    }
  }

  public Optional<Expected> get(Id id) {
    return find(id).map(stored -> entry(stored, stored.value()));
  }

  public Map<Bytes, Expected> getAll(String keyspace, List<Bytes> keys) {
    Map<Bytes, Expected> found = new LinkedHashMap<>();
    keys.forEach(key -> get(new Id(keyspace, key)).ifPresent(entry -> found.put(key, entry)));
    return found;
  }

  /** Returns the entries of all pages of a scan. */
  public List<Expected> scan(String keyspace, Scan scan) {
    return select(keyspace, scan).stream()
        .map(stored -> entry(stored, scan.isKeysOnly() ? Bytes.EMPTY : stored.value()))
        .toList();
  }

  List<Stored> select(String keyspace, Scan scan) {
    List<Stored> found = new ArrayList<>(within(keyspace, scan.range()));
    if (scan.isReverse()) {
      Collections.reverse(found);
    }
    return found.stream().limit(scan.limit()).toList();
  }

  private Expected entry(Stored stored, Bytes value) {
    Bytes key = stored.id().key();
    boolean isOwn = stored.commit() == commit;
    return new Expected(
        Step.show(key) + "=" + Step.show(value) + "@" + (isOwn ? UNCOMMITTED : stored.stamp()),
        actual ->
            actual instanceof Entry entry
                && entry.key().equals(key)
                && entry.value().equals(value)
                && (isOwn
                    ? entry.version().equals(UNCOMMITTED)
                    : stored.stamp().learn(entry.version())));
  }

  public Object expiry(Id id) {
    End end = endOf(id);
    if (end.lease() != null) {
      return new Expected("any, because a lease owns the entry", actual -> true);
    } else if (end.equals(End.NEVER)) {
      return Optional.empty();
    }
    return Optional.of(
        new Expected(
            Instant.ofEpochMilli(end.millis()).toString(),
            actual ->
                actual instanceof Instant found
                    && Math.abs(found.toEpochMilli() - end.millis()) <= model.toleranceMillis));
  }

  private End endOf(Id id) {
    return find(id).map(Stored::end).orElse(End.NEVER);
  }

  private End resolve(Id id, Expiry expiry) {
    return switch (expiry) {
      case Expiry.Never _ -> End.NEVER;
      case Expiry.Kept _ -> endOf(id);
      case Expiry.After after -> new End(nowMillis + after.time().toMillis(), null);
      case Expiry.At at -> new End(at.moment().toEpochMilli(), null);
    };
  }

  /** Writes an entry, and returns its version. */
  public Expected put(Id id, Bytes value, Expiry expiry) {
    return put(id, value, resolve(id, expiry));
  }

  public Expected put(Id id, Bytes value, End end) {
    checkKey(id);
    Stored stored = new Stored(id, value, end, new Stamp(model.versions(id)), commit);
    entries.put(id, stored);
    writes.computeIfAbsent(id, first -> new ArrayList<>()).add(Optional.of(stored));
    return stored.stamp().expected();
  }

  /** Writes an entry if {@link #has} holds. */
  public Optional<Expected> putIf(Id id, @Nullable Version version, Bytes value, Expiry expiry) {
    return has(id, version) ? Optional.of(put(id, value, expiry)) : Optional.empty();
  }

  public boolean delete(Id id) {
    boolean existed = find(id).isPresent();
    entries.remove(id);
    writes.computeIfAbsent(id, first -> new ArrayList<>()).add(Optional.empty());
    return existed;
  }

  long deleteRange(String keyspace, KeyRange range) {
    long deleted = 0;
    // The history also has the keys that have expired, which the store may still hold.
    for (Id id : model.history.keySet()) {
      deleted += id.isIn(keyspace, range) && delete(id) ? 1 : 0;
    }
    return deleted;
  }

  boolean expire(Id id, Expiry expiry) {
    return find(id).map(stored -> put(id, stored.value(), expiry)).isPresent();
  }

  private BigInteger counter(Id id) {
    String text = find(id).map(stored -> stored.value().toUtf8()).orElse("0");
    if (!text.matches("0|-?[1-9][0-9]*") || new BigInteger(text).bitLength() >= Long.SIZE) {
      throw rejection(ErrorCode.CONDITION_FAILED);
    }
    return new BigInteger(text);
  }

  boolean tryDecrement(Id id, long amount) {
    boolean isEnough = counter(id).longValueExact() >= amount;
    if (isEnough && amount > 0) {
      increment(id, -amount);
    }
    return isEnough;
  }

  long increment(Id id, long delta) {
    BigInteger sum = counter(id).add(BigInteger.valueOf(delta));
    if (sum.bitLength() >= Long.SIZE) {
      throw rejection(ErrorCode.TOO_LARGE);
    }
    put(id, Bytes.utf8(sum.toString()), Expiry.KEPT);
    return sum.longValue();
  }

  long append(Id id, Bytes suffix) {
    Bytes value = find(id).map(Stored::value).orElse(Bytes.EMPTY).concat(suffix);
    put(id, value, Expiry.KEPT);
    return value.length();
  }

  /** Applies a batch, and returns the version that its entries share. */
  Expected batch(String keyspace, List<Batch.Write> batch) {
    ModelDraft before = new ModelDraft(model, commit, nowMillis);
    List<Expected> versions = new ArrayList<>();
    for (Batch.Write write : batch) {
      Id id = new Id(keyspace, write.key());
      if (write instanceof Batch.Put put) {
        versions.add(put(id, put.value(), before.resolve(id, put.expiry())));
      } else {
        delete(id);
      }
    }
    return new Expected(
        "a version that is " + versions,
        actual ->
            actual instanceof Version
                && versions.stream().allMatch(version -> Expected.matches(version, actual)));
  }
}
