package dev.quoin.kv.spi.transaction;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Page;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import java.util.ArrayList;
import java.util.Collection;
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

/** One attempt: remembers what it has read, and keeps what it writes. For one thread. */
final class RunningTransaction implements Transaction {
  /** What is written and not committed has no version yet. */
  private static final Version UNWRITTEN = new Version(0, 0);

  /** A single read is not checked again, so a pool that cannot order it has to reject it. */
  private static final ReadOptions LINEARIZABLE = ReadOptions.of(Consistency.LINEARIZABLE);

  private record Place(String keyspace, Bytes key) {}

  /** What is to become of an entry. */
  private sealed interface Change {}

  private record Written(Bytes value, Expiry expiry) implements Change {}

  private record Removed() implements Change {}

  private record Added(long delta) implements Change {}

  private final TransactionalStore store;
  private final Map<Place, Optional<Entry>> found = new LinkedHashMap<>();
  private final List<Check> ranges = new ArrayList<>();
  private final Map<Place, Change> changes = new LinkedHashMap<>();
  private boolean isOver;

  RunningTransaction(TransactionalStore store) {
    this.store = store;
  }

  /** Forgets what it has written: only what was read counts. */
  void giveUp() {
    changes.clear();
  }

  /** Ends it, and returns what is to be committed; null if there is nothing. */
  Request.@Nullable Transact end() {
    isOver = true;
    List<Check> checks = new ArrayList<>(ranges);
    found.forEach(
        (place, entry) ->
            checks.add(
                new Check.Unchanged(
                    place.keyspace(), place.key(), entry.map(Entry::version).orElse(null))));
    List<Request> steps = new ArrayList<>();
    changes.forEach((place, change) -> steps.add(step(place, change)));
    // The read of a single entry was true at its own moment; a range may have many shards.
    return steps.isEmpty() && ranges.isEmpty() && checks.size() < 2
        ? null
        : new Request.Transact(checks, steps, List.of());
  }

  private static Request step(Place place, Change change) {
    if (change instanceof Written written) {
      return Transactions.put(place.keyspace(), place.key(), written.value(), written.expiry());
    } else if (change instanceof Added added) {
      return new Request.Update(place.keyspace(), place.key(), new Edit.Increment(added.delta()));
    }
    return new Request.Delete(place.keyspace(), place.key(), DeleteOptions.ALWAYS);
  }

  private void checkOpen() {
    if (isOver) {
      throw new IllegalStateException(
          "the transaction has ended (expected: only its function uses it)");
    }
  }

  @Override
  public Optional<Entry> get(String keyspace, Bytes key) {
    checkOpen();
    Place place = new Place(keyspace, key);
    Change change = changes.get(place);
    if (change == null || change instanceof Added) {
      Optional<Entry> entry = found.get(place);
      if (entry == null) {
        entry = store.keyspace(keyspace).get(key, LINEARIZABLE);
        found.put(place, entry);
      }
      return change == null ? entry : Optional.ofNullable(changed(key, change, entry.orElse(null)));
    }
    return Optional.ofNullable(changed(key, change, null));
  }

  /** Returns an entry as the transaction leaves it. */
  private static @Nullable Entry changed(Bytes key, Change change, @Nullable Entry entry) {
    if (change instanceof Written written) {
      return new Entry(key, written.value(), UNWRITTEN);
    } else if (change instanceof Added added) {
      return new Entry(
          key, sum(key, entry == null ? null : entry.value(), added.delta()), UNWRITTEN);
    }
    return null;
  }

  private static Bytes sum(Bytes key, @Nullable Bytes value, long delta) {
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
      Place place = new Place(keyspace, key);
      Change change = changes.get(place);
      if (!found.containsKey(place) && (change == null || change instanceof Added)) {
        unknown.add(key);
      }
    }
    if (!unknown.isEmpty()) {
      Map<Bytes, Entry> read = store.keyspace(keyspace).getAll(unknown, LINEARIZABLE);
      unknown.forEach(
          key -> found.put(new Place(keyspace, key), Optional.ofNullable(read.get(key))));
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
    Page page = store.keyspace(keyspace).scan(scan.with(ReadOptions.DEFAULT));
    KeyRange seen = seen(scan, page);
    long digest = 0;
    TreeMap<Bytes, Entry> entries = new TreeMap<>();
    for (Entry entry : page.entries()) {
      digest += Check.digest(entry);
      entries.put(entry.key(), entry);
    }
    ranges.add(new Check.RangeUnchanged(keyspace, seen, entries.size(), digest));
    changes.forEach(
        (place, change) -> {
          if (place.keyspace().equals(keyspace) && seen.contains(place.key())) {
            Entry entry = changed(place.key(), change, entries.get(place.key()));
            if (entry == null) {
              entries.remove(place.key());
            } else {
              Bytes value = scan.isKeysOnly() ? Bytes.EMPTY : entry.value();
              entries.put(place.key(), new Entry(place.key(), value, entry.version()));
            }
          }
        });
    return cut(scan, seen, entries);
  }

  /** Returns the part of the range that a page tells all of. */
  private static KeyRange seen(Scan scan, Page page) {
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

  /** Makes a page of what is there now, which may be more or less than was read. */
  private static Page cut(Scan scan, KeyRange seen, NavigableMap<Bytes, Entry> entries) {
    List<Entry> inOrder =
        new ArrayList<>(scan.isReverse() ? entries.descendingMap().values() : entries.values());
    if (inOrder.size() >= scan.limit()) {
      return new Page(inOrder.subList(0, (int) scan.limit()), null);
    }
    KeyRange range = scan.range();
    KeyRange rest =
        scan.isReverse()
            ? new KeyRange(range.from(), seen.from())
            : new KeyRange(seen.to(), range.to());
    boolean isAll =
        scan.isReverse()
            ? Objects.equals(seen.from(), range.from())
            : Objects.equals(seen.to(), range.to());
    long left = scan.limit() == Long.MAX_VALUE ? scan.limit() : scan.limit() - inOrder.size();
    return new Page(inOrder, isAll || rest.isEmpty() ? null : scan.within(rest).limit(left));
  }

  @Override
  public void put(String keyspace, Bytes key, Bytes value, Expiry expiry) {
    checkOpen();
    changes.put(new Place(keyspace, key), new Written(value, expiry));
  }

  @Override
  public void delete(String keyspace, Bytes key) {
    checkOpen();
    changes.put(new Place(keyspace, key), new Removed());
  }

  @Override
  public void increment(String keyspace, Bytes key, long delta) {
    checkOpen();
    changes.merge(
        new Place(keyspace, key), new Added(delta), (before, added) -> add(key, before, delta));
  }

  private static Change add(Bytes key, Change before, long delta) {
    if (before instanceof Written written) {
      return new Written(sum(key, written.value(), delta), written.expiry());
    } else if (before instanceof Added added) {
      return new Added(new Edit.Increment(delta).addTo(key, decimal(added.delta())));
    }
    return new Written(decimal(delta), Expiry.NEVER);
  }
}
