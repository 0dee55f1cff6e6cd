package dev.quoin.kv.internal.transaction;

import static dev.quoin.kv.internal.transaction.OwnWrites.decimal;
import static dev.quoin.kv.internal.transaction.OwnWrites.sum;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.Version;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.internal.transaction.OwnWrites.Added;
import dev.quoin.kv.internal.transaction.OwnWrites.Change;
import dev.quoin.kv.internal.transaction.OwnWrites.Removed;
import dev.quoin.kv.internal.transaction.OwnWrites.Written;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.CounterValue;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An open transaction, or one attempt of a function. It records reads and buffers writes. Not
 * thread-safe.
 */
final class RunningTransaction implements Transaction {
  /** A lone read is not validated at commit, so a pool that cannot linearize it must reject it. */
  private static final ReadOptions LINEARIZABLE = ReadOptions.of(Consistency.LINEARIZABLE);

  /** How often a read begins, if its keyspace is dropped while it runs. */
  private static final int MAX_READ_ATTEMPTS = 3;

  private record EntryId(String keyspace, Bytes key) {}

  private final Store store;
  private final long readNanos;
  private final boolean isFirstAttempt;

  /** The local time by which the function sees its own puts expire. It never affects the commit. */
  private final long nowMillis;

  /**
   * All steps for a key, where their sum depends on whether the store's clock has passed an expiry.
   */
  private final Map<EntryId, List<Request>> unmerged = new HashMap<>();

  private final Map<EntryId, Optional<Entry>> reads = new LinkedHashMap<>();

  /** The {@link #reads} of which the function has seen only the results of tryDecrement. */
  private final Map<EntryId, CounterBounds> counters = new HashMap<>();

  /** The entries that came with another one, and that the function has not seen. */
  private final Map<EntryId, Optional<Entry>> prefetched = new HashMap<>();

  private final List<Check> ranges = new ArrayList<>();
  private final Map<EntryId, Change> writes = new LinkedHashMap<>();
  private final Map<String, OwnWrites> byKeyspace = new HashMap<>();

  /** The entries that a nested transaction has written after this one had read them. */
  private final List<EntryId> overwritten = new ArrayList<>();

  private final EscapedWrites.Reads escapedReads = new EscapedWrites.Reads();

  private long entriesFound;

  RunningTransaction(Store store, Clock clock, long readNanos, boolean isFirstAttempt) {
    this.readNanos = readNanos;
    this.isFirstAttempt = isFirstAttempt;
    this.nowMillis = clock.wallMillis();
    this.store = store;
  }

  EscapedWrites.Reads escapedReads() {
    return escapedReads;
  }

  /** Returns the number of entries that the store has returned so far. */
  long entriesFound() {
    return entriesFound;
  }

  /** See {@link EscapedWrites.Checker}. */
  void checkOverwrite(String keyspace, Bytes key) {
    checkEscapedRead(new EntryId(keyspace, key));
  }

  /** Warns if a write may depend on a read of its key that the commit will not validate. */
  private void checkEscapedRead(EntryId id) {
    Object owner = escapedReads.ownerOf(id.keyspace(), id.key());
    if (owner != null
        && (!reads.containsKey(id) || counters.containsKey(id))
        && ranges.stream().noneMatch(range -> covers(range, id))
        && owner.equals(store.owner())) {
      EscapedWrites.warnOfUnvalidatedRead(id.keyspace());
    }
  }

  /** Discards the buffered writes, so that the commit only validates the reads. */
  void discardWrites() {
    writes.clear();
  }

  /** Records the steps that a transaction within this one's function has committed. */
  void nestedCommitted(List<Request> steps, List<Response> responses) {
    prefetched.clear();
    for (int i = 0; i < steps.size(); i++) {
      Request step = steps.get(i);
      boolean deletedNothing =
          i < responses.size()
              && responses.get(i) instanceof Response.Counted deleted
              && deleted.count() == 0;
      EntryId id = new EntryId(String.valueOf(step.keyspace()), Objects.requireNonNull(step.key()));
      if (step.isWrite()
          && !deletedNothing
          && (reads.containsKey(id) || ranges.stream().anyMatch(range -> covers(range, id)))) {
        overwritten.add(id);
      }
    }
  }

  /** Returns a key whose change by a nested transaction explains the failure of a check. */
  Optional<Bytes> nestedCause(Check conflict) {
    return overwritten.stream().filter(id -> covers(conflict, id)).map(EntryId::key).findFirst();
  }

  private static boolean covers(Check check, EntryId id) {
    return check.keyspace().equals(id.keyspace())
        && (check instanceof Check.OfKey one
            ? one.key().equals(id.key())
            : ((Check.RangeUnchanged) check).range().contains(id.key()));
  }

  /** Returns whether there is nothing to check or to write. */
  boolean isEmpty() {
    return writes.isEmpty() && ranges.isEmpty() && reads.isEmpty();
  }

  boolean hasWrites() {
    return !writes.isEmpty();
  }

  /** Returns whether one linearizable read, which needs no validation, is all that it has done. */
  boolean hasReadAtMostOneKey() {
    // A range needs validation, as it may span shards.
    return writes.isEmpty() && ranges.isEmpty() && reads.size() < 2;
  }

  /** Ends the attempt and returns its commit request. */
  Request.Transact end() {
    List<Check> checks = new ArrayList<>(ranges);
    for (EntryId id : reads.keySet()) {
      CounterBounds bounds = counters.get(id);
      checks.add(bounds == null ? versionCheck(id) : bounds.check(id.keyspace(), id.key()));
    }

    List<Request> steps = new ArrayList<>();
    writes.forEach((id, change) -> steps.addAll(unmerged.getOrDefault(id, steps(id, change))));
    return new Request.Transact(checks, steps, List.of());
  }

  /** Waits until the only read of an attempt that needs no commit, if any, is durable. */
  void awaitDurableRead(long nanos) {
    reads.keySet().forEach(id -> store.awaitDurable(id.keyspace(), List.of(id.key()), nanos));
  }

  private Check versionCheck(EntryId id) {
    Version version = Objects.requireNonNull(reads.get(id)).map(Entry::version).orElse(null);
    return new Check.Unchanged(id.keyspace(), id.key(), version);
  }

  private static List<Request> steps(EntryId id, Change change) {
    if (change instanceof Written written) {
      return List.of(
          TransactionMessages.put(id.keyspace(), id.key(), written.value(), written.expiry()));
    } else if (change instanceof Added added) {
      return added.deltas().stream()
          .<Request>map(
              delta -> new Request.Update(id.keyspace(), id.key(), new Edit.Increment(delta)))
          .toList();
    }
    return List.of(new Request.Delete(id.keyspace(), id.key(), DeleteOptions.ALWAYS));
  }

  @Override
  public void checkSameStore(Keyspace keyspace) {
    if (store.isForeign(keyspace)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "keyspace %s belongs to another store than the transaction; get it from the Kv that runs the transaction"
              .formatted(keyspace.name()));
    }
  }

  @Override
  public Optional<Entry> get(String keyspace, Bytes key) {
    EntryId id = new EntryId(keyspace, key);
    Change change = writes.get(id);
    if (change == null || change instanceof Added) {
      Optional<Entry> entry = reads.get(id);
      if (entry == null) {
        entry = prefetched.remove(id);
        entry = entry != null ? entry : read(keyspace, key);
        reads.put(id, entry);
      }
      counters.remove(id);
      return change == null
          ? entry
          : Optional.ofNullable(ownWrites(keyspace).applyWrite(key, change, entry.orElse(null)));
    }
    return Optional.ofNullable(ownWrites(keyspace).applyWrite(key, change, null));
  }

  /**
   * After its first read, an attempt has a check, so {@link #end} validates whatever else it reads.
   * Such a read may come from a leader that has been deposed, so a later attempt takes no such
   * risk.
   */
  private Store forNextRead(String keyspace) {
    Store checked = storeFor(keyspace);
    return isFirstAttempt && !(reads.isEmpty() && ranges.isEmpty()) ? checked.validated() : checked;
  }

  private Store storeFor(String keyspace) {
    Arguments.checkKeyspace(keyspace);
    return store;
  }

  private Optional<Entry> read(String keyspace, Bytes key) {
    Optional<Entry> found =
        read(() -> forNextRead(keyspace).get(keyspace, key, LINEARIZABLE, readNanos));
    entriesFound += found.isPresent() ? 1 : 0;
    return found;
  }

  private Map<Bytes, Entry> readAll(Store source, String keyspace, Collection<Bytes> keys) {
    Map<Bytes, Entry> found = read(() -> source.getAll(keyspace, keys, LINEARIZABLE, readNanos));
    entriesFound += found.size();
    return found;
  }

  /** A read fails if its keyspace is dropped meanwhile. The next finds that keyspace empty. */
  private static <T> T read(Supplier<T> read) {
    for (int attempt = 1; ; attempt++) {
      try {
        return read.get();
      } catch (KvException e) {
        if (e.code() != ErrorCode.NOT_FOUND || attempt == MAX_READ_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /** Returns whether reading an entry takes a request. */
  private boolean isUnknown(EntryId id) {
    return !reads.containsKey(id) && !prefetched.containsKey(id) && dependsOnStore(id);
  }

  /** See {@link Prefetcher}. */
  void readWith(String keyspace, Bytes key, Bytes extra) {
    EntryId id = new EntryId(keyspace, key);
    EntryId extraId = new EntryId(keyspace, extra);
    if (isUnknown(id) && isUnknown(extraId)) {
      Map<Bytes, Entry> read = readAll(forNextRead(keyspace), keyspace, List.of(key, extra));
      reads.put(id, Optional.ofNullable(read.get(key)));
      prefetched.put(extraId, Optional.ofNullable(read.get(extra)));
    }
  }

  @Override
  public Map<Bytes, Entry> getAll(String keyspace, Collection<Bytes> keys) {
    Set<Bytes> unknown = new LinkedHashSet<>();
    for (Bytes key : keys) {
      if (isUnknown(new EntryId(keyspace, key))) {
        unknown.add(key);
      }
    }
    if (!unknown.isEmpty()) {
      Map<Bytes, Entry> read = readAll(forNextRead(keyspace), keyspace, unknown);
      unknown.forEach(
          key -> reads.put(new EntryId(keyspace, key), Optional.ofNullable(read.get(key))));
    }
    Map<Bytes, Entry> entries = new LinkedHashMap<>();
    keys.forEach(key -> get(keyspace, key).ifPresent(entry -> entries.put(key, entry)));
    return entries;
  }

  @Override
  public Page scan(String keyspace, Scan scan) {
    return scanAll(keyspace, List.of(scan)).getFirst();
  }

  @Override
  public List<Page> scanAll(String keyspace, List<Scan> scans) {
    return scanAll(keyspace, scans, ranges);
  }

  /** Like {@link #scanAll(String, List)}, but the commit does not depend on the result. */
  List<Page> scanAllUnchecked(String keyspace, List<Scan> scans) {
    return scanAll(keyspace, scans, null);
  }

  private List<Page> scanAll(String keyspace, List<Scan> scans, @Nullable List<Check> checks) {
    OwnWrites own = ownWrites(keyspace);
    List<MergedScan> all = new ArrayList<>(scans.size());
    scans.forEach(scan -> all.add(new MergedScan(keyspace, scan, own, checks)));
    for (List<MergedScan> open = all; !open.isEmpty(); ) {
      open = readOnce(keyspace, open);
    }
    return all.stream().map(MergedScan::page).toList();
  }

  /** Reads one page of the store for each scan that needs one, and returns those scans. */
  private List<MergedScan> readOnce(String keyspace, List<MergedScan> scans) {
    List<MergedScan> readers = new ArrayList<>(scans.size());
    List<Scan> requests = new ArrayList<>(scans.size());
    for (MergedScan scan : scans) {
      Scan request = scan.nextRead();
      if (request != null) {
        readers.add(scan);
        requests.add(request);
      }
    }
    List<Page> pages =
        requests.isEmpty()
            ? List.of()
            : read(() -> storeFor(keyspace).scanAll(keyspace, requests, readNanos));
    for (int i = 0; i < pages.size(); i++) {
      entriesFound += pages.get(i).entries().size();
      readers.get(i).accept(requests.get(i), pages.get(i));
    }
    return readers;
  }

  /** Like {@link #getAll}, but reads the latest entries, and the commit does not depend on them. */
  Map<Bytes, Entry> getAllUnchecked(String keyspace, Collection<Bytes> keys) {
    List<Bytes> stored =
        keys.stream().filter(key -> dependsOnStore(new EntryId(keyspace, key))).distinct().toList();
    Map<Bytes, Entry> read =
        stored.isEmpty() ? Map.of() : readAll(storeFor(keyspace), keyspace, stored);
    Map<Bytes, Entry> entries = new LinkedHashMap<>();
    for (Bytes key : keys) {
      Change change = writes.get(new EntryId(keyspace, key));
      Entry entry =
          change == null
              ? read.get(key)
              : ownWrites(keyspace).applyWrite(key, change, read.get(key));
      if (entry != null) {
        entries.put(key, entry);
      }
    }
    return entries;
  }

  private boolean dependsOnStore(EntryId id) {
    Change change = writes.get(id);
    return change == null || change instanceof Added;
  }

  private OwnWrites ownWrites(String keyspace) {
    return byKeyspace.computeIfAbsent(keyspace, name -> new OwnWrites(nowMillis));
  }

  private void write(EntryId id, Change change) {
    writes.put(id, change);
    ownWrites(id.keyspace()).put(id.key(), change);
  }

  @Override
  public void put(String keyspace, Bytes key, Bytes value, Expiry expiry) {
    EntryId id = new EntryId(keyspace, key);
    checkEscapedRead(id);
    if (expiry instanceof Expiry.Kept) {
      followEarlierWrite(id, new Written(value, expiry));
    } else {
      unmerged.remove(id);
    }
    // A merged write carries the expiry that the earlier ones left.
    Change before =
        expiry instanceof Expiry.Kept ? ownWrites(keyspace).effectOf(writes.get(id)) : null;
    Expiry effective =
        before instanceof Written written
            ? written.expiry()
            : before instanceof Removed ? Expiry.NEVER : expiry;
    write(id, new Written(value, effective));
  }

  @Override
  public void delete(String keyspace, Bytes key) {
    EntryId id = new EntryId(keyspace, key);
    checkEscapedRead(id);
    unmerged.remove(id);
    write(id, new Removed());
  }

  @Override
  public void increment(String keyspace, Bytes key, long delta) {
    EntryId id = new EntryId(keyspace, key);
    Change before = ownWrites(keyspace).effectOf(writes.get(id));
    Change sum = before == null ? new Added(List.of(delta)) : add(key, before, delta);
    followEarlierWrite(id, new Added(List.of(delta)));
    write(id, sum);
  }

  /**
   * Decrements a counter if it is large enough, and chooses how the commit will check it. A check
   * of bounds lets other writers change the counter, as long as this call's result stays the same.
   * The first case that applies decides:
   *
   * <pre>
   * Earlier in this attempt, the function    The commit checks
   * has put or deleted the key               nothing more: the stored value does not matter
   * has seen the value, by get or getAll     the version, as before (bounds is null)
   * has called tryDecrement                  the earlier bounds, narrowed by this result
   * has at most incremented the key          the bounds that follow from this result
   * </pre>
   */
  @Override
  public boolean tryDecrement(String keyspace, Bytes key, long amount) {
    if (amount < 0) {
      throw new IllegalArgumentException("amount: " + amount + " (expected: >= 0)");
    }
    EntryId id = new EntryId(keyspace, key);
    Change change = writes.get(id);
    boolean dependsOnStore = dependsOnStore(id);
    CounterBounds bounds = reads.containsKey(id) ? counters.get(id) : CounterBounds.ANY;

    // Like any read, this get drops the bounds in favor of a version check. They are put back only
    // after parsing: if that throws, the function has learned more than the bounds would cover.
    Bytes value = get(keyspace, key).map(Entry::value).orElse(null);
    boolean isEnough = CounterValue.parse(key, value) >= amount;
    if (dependsOnStore && bounds != null) {
      List<Long> deltas = change instanceof Added added ? added.deltas() : List.of();
      counters.put(id, bounds.narrow(deltas, amount, isEnough));
    }
    if (isEnough && amount > 0) {
      increment(keyspace, key, -amount);
      // As a step of its own, the decrement could follow the expiry of the transaction's own put,
      // and leave a negative counter.
      unmerged.remove(id);
    }
    return isEnough;
  }

  /** Keeps a write that builds on the entry as a step of its own, if the entry may have expired. */
  private void followEarlierWrite(EntryId id, Change next) {
    if (writes.get(id) instanceof Written written && written.expiry() instanceof Expiry.At) {
      unmerged.computeIfAbsent(id, first -> new ArrayList<>(steps(id, written)));
    }
    List<Request> steps = unmerged.get(id);
    if (steps != null) {
      steps.addAll(steps(id, next));
    }
  }

  private static Change add(Bytes key, Change before, long delta) {
    if (before instanceof Written written) {
      return new Written(sum(key, written.value(), delta), written.expiry());
    } else if (before instanceof Added added) {
      return added.plus(delta);
    }
    return new Written(decimal(delta), Expiry.NEVER);
  }
}
