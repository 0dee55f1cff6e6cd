package dev.quoin.kv.internal.transaction;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.Version;
import dev.quoin.kv.internal.call.StoreMember;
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
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One attempt of a transaction function. It records reads and buffers writes. Not thread-safe. */
final class RunningTransaction implements Transaction {
  /** The placeholder version of an entry that is written but not yet committed. */
  private static final Version UNCOMMITTED = new Version(0, 0);

  /** A lone read is not validated at commit, so a pool that cannot linearize it must reject it. */
  private static final ReadOptions LINEARIZABLE = ReadOptions.of(Consistency.LINEARIZABLE);

  /** The most buffered writes in which a scan looks ahead for deletes, before each read. */
  private static final long MAX_WINDOW = 16_384;

  private record EntryId(String keyspace, Bytes key) {}

  /** A buffered write to one key. */
  private sealed interface Change {}

  private record Written(Bytes value, Expiry expiry) implements Change {}

  private record Removed() implements Change {}

  /** Increments of the stored counter. They are summed, except where the sum would overflow. */
  private record Added(List<Long> deltas) implements Change {
    Added plus(long delta) {
      List<Long> all = new ArrayList<>(deltas);
      long last = all.getLast();
      if (delta > 0 ? last > Long.MAX_VALUE - delta : last < Long.MIN_VALUE - delta) {
        all.add(delta);
      } else {
        all.set(all.size() - 1, last + delta);
      }
      return new Added(all);
    }
  }

  /** The buffered writes of one keyspace, arranged so that a scan visits only those it passes. */
  private static final class OwnWrites {
    final NavigableMap<Bytes, Change> changes = new TreeMap<>();
    final EmptiedRanges emptied = new EmptiedRanges();

    /** Returns a view of the changes in a scan's range, in its order. */
    NavigableMap<Bytes, Change> within(Scan scan) {
      KeyRange range = scan.range();
      Bytes from = Objects.requireNonNullElse(range.from(), Bytes.EMPTY);
      NavigableMap<Bytes, Change> part =
          range.to() == null
              ? changes.tailMap(from, true)
              : changes.subMap(from, true, range.to(), false);
      return scan.isReverse() ? part.descendingMap() : part;
    }
  }

  private final TransactionalStore store;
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

  RunningTransaction(TransactionalStore store, Clock clock, boolean isFirstAttempt) {
    this.isFirstAttempt = isFirstAttempt;
    this.nowMillis = clock.wallMillis();
    this.store = store;
  }

  EscapedWrites.Reads escapedReads() {
    return escapedReads;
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
        && store.keyspace(id.keyspace()) instanceof StoreMember own
        && owner.equals(own.owner())) {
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

  /** Ends the attempt and returns its commit request, or null if no commit is needed. */
  Request.@Nullable Transact end() {
    List<Check> checks = new ArrayList<>(ranges);
    for (EntryId id : reads.keySet()) {
      CounterBounds bounds = counters.get(id);
      checks.add(bounds == null ? versionCheck(id) : bounds.check(id.keyspace(), id.key()));
    }

    List<Request> steps = new ArrayList<>();
    writes.forEach((id, change) -> steps.addAll(unmerged.getOrDefault(id, steps(id, change))));
    // A single linearizable read needs no validation. A range does, as it may span shards.
    return steps.isEmpty() && ranges.isEmpty() && checks.size() < 2
        ? null
        : new Request.Transact(checks, steps, List.of());
  }

  /** Waits until the only read of an attempt that needs no commit, if any, is durable. */
  void awaitDurableRead(long nanos) {
    reads.keySet().forEach(id -> store.awaitDurable(id.keyspace(), id.key(), nanos));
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
    if (StoreMember.isForeign(keyspace, store.keyspace(keyspace.name()))) {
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
        entry = entry != null ? entry : forNextRead(keyspace).get(key, LINEARIZABLE);
        reads.put(id, entry);
      }
      counters.remove(id);
      return change == null
          ? entry
          : Optional.ofNullable(applyWrite(key, change, entry.orElse(null)));
    }
    return Optional.ofNullable(applyWrite(key, change, null));
  }

  /**
   * After its first read, an attempt has a check, so {@link #end} validates whatever else it reads.
   * Such a read may come from a leader that has been deposed, so a later attempt takes no such
   * risk.
   */
  private Keyspace forNextRead(String keyspace) {
    return isFirstAttempt && !(reads.isEmpty() && ranges.isEmpty())
        ? store.validatedReads(keyspace)
        : store.keyspace(keyspace);
  }

  /** Returns whether reading an entry takes a request. */
  private boolean isUnknown(EntryId id) {
    Change change = writes.get(id);
    return !reads.containsKey(id)
        && !prefetched.containsKey(id)
        && (change == null || change instanceof Added);
  }

  /** See {@link Prefetcher}. */
  void readWith(String keyspace, Bytes key, Bytes extra) {
    EntryId id = new EntryId(keyspace, key);
    EntryId extraId = new EntryId(keyspace, extra);
    if (isUnknown(id) && isUnknown(extraId)) {
      Map<Bytes, Entry> read = forNextRead(keyspace).getAll(List.of(key, extra), LINEARIZABLE);
      reads.put(id, Optional.ofNullable(read.get(key)));
      prefetched.put(extraId, Optional.ofNullable(read.get(extra)));
    }
  }

  /** Returns a change as later calls see it: a put that has already expired acts as a delete. */
  private @Nullable Change effectOf(@Nullable Change change) {
    return change instanceof Written written
            && written.expiry() instanceof Expiry.At at
            && at.epochMillis() <= nowMillis
        ? new Removed()
        : change;
  }

  /** Applies a buffered write to an entry. Returns null for a delete. */
  private @Nullable Entry applyWrite(Bytes key, Change change, @Nullable Entry entry) {
    if (effectOf(change) instanceof Written written) {
      return new Entry(key, written.value(), UNCOMMITTED);
    } else if (change instanceof Added added) {
      Bytes value = entry == null ? decimal(0) : entry.value();
      for (long delta : added.deltas()) {
        value = sum(key, value, delta);
      }
      return new Entry(key, value, UNCOMMITTED);
    }
    return null;
  }

  private static Bytes sum(Bytes key, Bytes value, long delta) {
    return decimal(new Edit.Increment(delta).addTo(key, value));
  }

  private static Bytes decimal(long number) {
    return Bytes.utf8(Long.toString(number));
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
      Map<Bytes, Entry> read = forNextRead(keyspace).getAll(unknown, LINEARIZABLE);
      unknown.forEach(
          key -> reads.put(new EntryId(keyspace, key), Optional.ofNullable(read.get(key))));
    }
    Map<Bytes, Entry> entries = new LinkedHashMap<>();
    keys.forEach(key -> get(keyspace, key).ifPresent(entry -> entries.put(key, entry)));
    return entries;
  }

  @Override
  public Page scan(String keyspace, Scan scan) {
    OwnWrites own = ownWrites(keyspace);
    List<Entry> entries = new ArrayList<>();
    KeyRange rest = scan.range().isEmpty() ? null : scan.range();
    long window = Math.min(scan.limit(), MAX_WINDOW) + 1;
    boolean isPageFull = false;
    while (rest != null && entries.size() < scan.limit()) {
      long left = scan.limit() == Long.MAX_VALUE ? scan.limit() : scan.limit() - entries.size();
      Scan part = scan.within(rest).limit(left);
      KeyRange emptied = own.emptied.atStartOf(rest, scan.isReverse());
      if (emptied != null) {
        rest = beyond(part, emptied);
      } else if (isPageFull) {
        return new Page(entries, part);
      } else {
        // Entries that this transaction has deleted do not count toward the limit.
        long deleted = own.within(part).values().stream().limit(window).filter(this::hides).count();
        Scan wider = part.limit(left + Math.min(deleted, Long.MAX_VALUE - left));
        Page stored = store.keyspace(keyspace).scan(wider.with(ReadOptions.DEFAULT));
        rest = beyond(part, merge(keyspace, part.within(covered(wider, stored)), stored, entries));
        isPageFull = stored.next() != null && !entries.isEmpty();
        window = Math.min(2 * window, MAX_WINDOW);
      }
    }
    return new Page(entries, null);
  }

  private OwnWrites ownWrites(String keyspace) {
    return byKeyspace.computeIfAbsent(keyspace, name -> new OwnWrites());
  }

  private boolean hides(@Nullable Change change) {
    return effectOf(change) instanceof Removed;
  }

  /**
   * Applies the buffered writes to a page of the store, and adds the result to {@code into}.
   *
   * @param scan has the range that the page covers
   * @return the part of that range that the result depends on, which the commit will check
   */
  private KeyRange merge(String keyspace, Scan scan, Page stored, List<Entry> into) {
    OwnWrites own = ownWrites(keyspace);
    NavigableMap<Bytes, Change> changes = own.within(scan);
    List<Entry> found = stored.entries();
    List<Entry> merged = new ArrayList<>();
    int passed = 0;
    boolean beginsDeleted = false;
    Map.Entry<Bytes, Change> write = changes.firstEntry();
    while (merged.size() < scan.limit() && (write != null || passed < found.size())) {
      Entry entry = passed < found.size() ? found.get(passed) : null;
      if (write == null || (entry != null && precedes(scan, entry.key(), write.getKey()))) {
        merged.add(found.get(passed++));
        continue;
      }
      Bytes key = write.getKey();
      Entry old = entry != null && entry.key().equals(key) ? found.get(passed++) : null;
      if (hides(write.getValue())) {
        beginsDeleted |= merged.isEmpty();
      } else if (scan.isKeysOnly()) {
        merged.add(new Entry(key, Bytes.EMPTY, UNCOMMITTED));
      } else {
        merged.add(applyInScan(keyspace, key, write.getValue(), old));
      }
      write = changes.higherEntry(key);
    }
    into.addAll(merged);

    KeyRange seen = covered(scan, new Page(merged, null));
    long digest = found.stream().limit(passed).mapToLong(Check::digest).sum();
    ranges.add(new Check.RangeUnchanged(keyspace, seen, passed, digest));
    if (beginsDeleted) {
      own.emptied.add(merged.isEmpty() ? seen : before(scan, merged.get(0).key()));
    }
    return seen;
  }

  /** Applies a put or an increment. A failure ends the scan, but has revealed the stored entry. */
  private Entry applyInScan(String keyspace, Bytes key, Change change, @Nullable Entry stored) {
    try {
      return Objects.requireNonNull(applyWrite(key, change, stored));
    } catch (KvException e) {
      ranges.add(new Check.Unchanged(keyspace, key, stored == null ? null : stored.version()));
      throw e;
    }
  }

  private static boolean precedes(Scan scan, Bytes key, Bytes other) {
    return scan.isReverse() ? key.compareTo(other) > 0 : key.compareTo(other) < 0;
  }

  /** Returns the part of the scan's range that it passes before a key. */
  private static KeyRange before(Scan scan, Bytes key) {
    return scan.isReverse()
        ? new KeyRange(KeyRange.after(key), scan.range().to())
        : new KeyRange(scan.range().from(), key);
  }

  /** Returns what remains of the scan's range after a range at its start, or null if nothing. */
  private static @Nullable KeyRange beyond(Scan scan, KeyRange passed) {
    Bytes edge = scan.isReverse() ? passed.from() : passed.to();
    KeyRange rest =
        scan.isReverse()
            ? new KeyRange(scan.range().from(), edge)
            : new KeyRange(edge, scan.range().to());
    return edge == null || rest.isEmpty() ? null : rest;
  }

  /** Returns the part of the scan's range that the page covers completely. */
  private static KeyRange covered(Scan scan, Page page) {
    KeyRange range = scan.range();
    Scan next = page.next();
    List<Entry> entries = page.entries();
    if (next != null) {
      return scan.isReverse()
          ? new KeyRange(next.range().to(), range.to())
          : new KeyRange(range.from(), next.range().from());
    }
    if (entries.size() < scan.limit()) {
      return range;
    }
    Bytes last = entries.getLast().key();
    return scan.isReverse()
        ? new KeyRange(last, range.to())
        : new KeyRange(range.from(), KeyRange.after(last));
  }

  private void write(EntryId id, Change change) {
    writes.put(id, change);
    OwnWrites own = ownWrites(id.keyspace());
    own.changes.put(id.key(), change);
    if (!hides(change)) {
      own.emptied.remove(id.key());
    }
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
    Change before = expiry instanceof Expiry.Kept ? effectOf(writes.get(id)) : null;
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
    Change before = effectOf(writes.get(id));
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
    boolean dependsOnStore = change == null || change instanceof Added;
    CounterBounds bounds = reads.containsKey(id) ? counters.get(id) : CounterBounds.ANY;

    // Like any read, this get drops the bounds in favor of a version check. They are put back only
    // after parsing: if that throws, the function has learned more than the bounds would cover.
    Bytes value = EscapedWrites.unrecorded(() -> get(keyspace, key)).map(Entry::value).orElse(null);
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
