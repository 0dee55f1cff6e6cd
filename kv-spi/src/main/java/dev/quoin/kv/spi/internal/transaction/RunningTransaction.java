package dev.quoin.kv.spi.internal.transaction;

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
import dev.quoin.kv.spi.internal.StoreMember;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transaction.TransactionalStore;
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

  private record EntryId(String keyspace, Bytes key) {}

  /** A buffered write to one key. */
  private sealed interface Change {}

  private record Written(Bytes value, Expiry expiry) implements Change {}

  private record Removed() implements Change {}

  /** Increments of the stored counter. They are summed, except where the sum would overflow. */
  private record Added(List<Long> deltas) implements Change {
    Added plus(long delta) {
      List<Long> all = new ArrayList<>(deltas);
      long last = all.get(all.size() - 1);
      if (delta > 0 ? last > Long.MAX_VALUE - delta : last < Long.MIN_VALUE - delta) {
        all.add(delta);
      } else {
        all.set(all.size() - 1, last + delta);
      }
      return new Added(all);
    }
  }

  private final TransactionalStore store;

  /** The local time by which the function sees its own puts expire. It never affects the commit. */
  private final long nowMillis;

  /**
   * All steps for a key, where their sum depends on whether the store's clock has passed an expiry.
   */
  private final Map<EntryId, List<Request>> unmerged = new HashMap<>();

  private final Map<EntryId, Optional<Entry>> reads = new LinkedHashMap<>();
  private final List<Check> ranges = new ArrayList<>();
  private final Map<EntryId, Change> writes = new LinkedHashMap<>();
  private boolean hasEnded;

  RunningTransaction(TransactionalStore store, Clock clock) {
    this.nowMillis = clock.wallMillis();
    this.store = store;
  }

  /** Discards the buffered writes, so that the commit only validates the reads. */
  void discardWrites() {
    writes.clear();
  }

  /** Ends the attempt and returns its commit request, or null if no commit is needed. */
  Request.@Nullable Transact end() {
    hasEnded = true;
    List<Check> checks = new ArrayList<>(ranges);
    reads.forEach(
        (id, entry) ->
            checks.add(
                new Check.Unchanged(
                    id.keyspace(), id.key(), entry.map(Entry::version).orElse(null))));
    List<Request> steps = new ArrayList<>();
    writes.forEach((id, change) -> steps.addAll(unmerged.getOrDefault(id, steps(id, change))));
    // A single linearizable read needs no validation. A range does, as it may span shards.
    return steps.isEmpty() && ranges.isEmpty() && checks.size() < 2
        ? null
        : new Request.Transact(checks, steps, List.of());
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

  private void checkOpen() {
    if (hasEnded) {
      throw new IllegalStateException(
          "the transaction has ended; use it only inside the function passed to transact");
    }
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
    checkOpen();
    EntryId id = new EntryId(keyspace, key);
    Change change = writes.get(id);
    if (change == null || change instanceof Added) {
      Optional<Entry> entry = reads.get(id);
      if (entry == null) {
        entry = store.keyspace(keyspace).get(key, LINEARIZABLE);
        reads.put(id, entry);
      }
      return change == null
          ? entry
          : Optional.ofNullable(applyWrite(key, change, entry.orElse(null)));
    }
    return Optional.ofNullable(applyWrite(key, change, null));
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
    checkOpen();
    Set<Bytes> unknown = new LinkedHashSet<>();
    for (Bytes key : keys) {
      EntryId id = new EntryId(keyspace, key);
      Change change = writes.get(id);
      if (!reads.containsKey(id) && (change == null || change instanceof Added)) {
        unknown.add(key);
      }
    }
    if (!unknown.isEmpty()) {
      Map<Bytes, Entry> read = store.keyspace(keyspace).getAll(unknown, LINEARIZABLE);
      unknown.forEach(
          key -> reads.put(new EntryId(keyspace, key), Optional.ofNullable(read.get(key))));
    }
    Map<Bytes, Entry> entries = new LinkedHashMap<>();
    keys.forEach(key -> get(keyspace, key).ifPresent(entry -> entries.put(key, entry)));
    return entries;
  }

  @Override
  public Page scan(String keyspace, Scan scan) {
    checkOpen();
    if (scan.limit() == 0 || scan.range().isEmpty()) {
      return new Page(List.of(), null);
    }
    Page page = readPage(keyspace, scan);
    while (page.entries().isEmpty() && page.next() != null) {
      page = readPage(keyspace, page.next());
    }
    return page;
  }

  /** Reads a page of the store and applies the buffered writes, which may leave it empty. */
  private Page readPage(String keyspace, Scan scan) {
    Map<Bytes, Change> own = new HashMap<>();
    writes.forEach(
        (id, change) -> {
          if (id.keyspace().equals(keyspace) && scan.range().contains(id.key())) {
            own.put(id.key(), change);
          }
        });
    // Entries that this transaction has deleted do not count toward the limit.
    long deleted =
        own.values().stream().filter(change -> effectOf(change) instanceof Removed).count();
    Scan wider = scan.limit(scan.limit() + Math.min(deleted, Long.MAX_VALUE - scan.limit()));
    Page stored = store.keyspace(keyspace).scan(wider.with(ReadOptions.DEFAULT));
    KeyRange read = covered(wider, stored);

    TreeMap<Bytes, Entry> entries = new TreeMap<>();
    stored.entries().forEach(entry -> entries.put(entry.key(), entry));
    own.keySet().removeIf(key -> !read.contains(key));
    own.forEach(
        (key, change) ->
            entries.compute(
                key,
                (same, entry) ->
                    scan.isKeysOnly() && !(effectOf(change) instanceof Removed)
                        ? new Entry(key, Bytes.EMPTY, UNCOMMITTED)
                        : applyWrite(key, change, entry)));
    Page page = toPage(scan, read, entries);

    KeyRange seen = covered(scan, page);
    List<Entry> checked =
        stored.entries().stream().filter(entry -> seen.contains(entry.key())).toList();
    ranges.add(
        new Check.RangeUnchanged(
            keyspace, seen, checked.size(), checked.stream().mapToLong(Check::digest).sum()));
    return page;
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
    Bytes last = entries.get(entries.size() - 1).key();
    return scan.isReverse()
        ? new KeyRange(last, range.to())
        : new KeyRange(range.from(), KeyRange.after(last));
  }

  /** Builds a page after the buffered writes have added or removed entries. */
  private static Page toPage(Scan scan, KeyRange covered, NavigableMap<Bytes, Entry> entries) {
    List<Entry> inOrder =
        new ArrayList<>(scan.isReverse() ? entries.descendingMap().values() : entries.values());
    if (inOrder.size() >= scan.limit()) {
      return new Page(inOrder.subList(0, (int) scan.limit()), null);
    }
    KeyRange range = scan.range();
    KeyRange rest =
        scan.isReverse()
            ? new KeyRange(range.from(), covered.from())
            : new KeyRange(covered.to(), range.to());
    boolean isAll =
        scan.isReverse()
            ? Objects.equals(covered.from(), range.from())
            : Objects.equals(covered.to(), range.to());
    long left = scan.limit() == Long.MAX_VALUE ? scan.limit() : scan.limit() - inOrder.size();
    return new Page(inOrder, isAll || rest.isEmpty() ? null : scan.within(rest).limit(left));
  }

  @Override
  public void put(String keyspace, Bytes key, Bytes value, Expiry expiry) {
    checkOpen();
    EntryId id = new EntryId(keyspace, key);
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
    writes.put(id, new Written(value, effective));
  }

  @Override
  public void delete(String keyspace, Bytes key) {
    checkOpen();
    EntryId id = new EntryId(keyspace, key);
    unmerged.remove(id);
    writes.put(id, new Removed());
  }

  @Override
  public void increment(String keyspace, Bytes key, long delta) {
    checkOpen();
    EntryId id = new EntryId(keyspace, key);
    Change before = effectOf(writes.get(id));
    Change sum = before == null ? new Added(List.of(delta)) : add(key, before, delta);
    followEarlierWrite(id, new Added(List.of(delta)));
    writes.put(id, sum);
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
