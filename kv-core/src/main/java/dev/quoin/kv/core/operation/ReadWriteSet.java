package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The keys and ranges that a command reads and writes, used to detect conflicts with prepared
 * transactions. Immutable once built.
 */
public final class ReadWriteSet {
  private record Key(int keyspace, Bytes key) {}

  private record Range(int keyspace, KeyRange range) {
    boolean has(Key target) {
      return keyspace == target.keyspace() && range.contains(target.key());
    }

    boolean overlaps(Range other) {
      return keyspace == other.keyspace
          && !new KeyRange(range.from(), other.range.to()).isEmpty()
          && !new KeyRange(other.range.from(), range.to()).isEmpty();
    }
  }

  private final Set<Key> reads = new HashSet<>();
  private final Set<Key> writes = new HashSet<>();
  private final List<Range> readRanges = new ArrayList<>();
  private final List<Range> writtenRanges = new ArrayList<>();

  /** The keyspaces in which a lease is closed. */
  private final List<Range> closed = new ArrayList<>();

  private boolean excludesReaders;

  private ReadWriteSet() {}

  /** Returns the set of a command. It is empty for commands that access no entries. */
  public static ReadWriteSet of(Command command) {
    ReadWriteSet set = new ReadWriteSet();
    command.addKeysTo(set);
    return set;
  }

  void add(List<Precondition> checks, List<Operation> steps) {
    for (Precondition check : checks) {
      if (check instanceof Precondition.OfKey entry) {
        read(entry.keyspace(), entry.key());
      } else if (check instanceof Precondition.OfRange range) {
        readRanges.add(new Range(range.keyspace(), range.range()));
      }
    }
    steps.forEach(step -> step.addKeysTo(this));
  }

  void read(int keyspace, Bytes key) {
    reads.add(new Key(keyspace, key));
  }

  void write(int keyspace, Bytes key) {
    writes.add(new Key(keyspace, key));
  }

  void write(int keyspace, KeyRange range) {
    writtenRanges.add(new Range(keyspace, range));
  }

  void closeLease(int keyspace) {
    closed.add(new Range(keyspace, KeyRange.all()));
  }

  /** Returns whether this set closes a lease that may own one of the other's keys. */
  public boolean closesLeaseOf(ReadWriteSet other) {
    for (Range keyspace : closed) {
      if (other.readsIn(keyspace) || other.writes.stream().anyMatch(keyspace::has)) {
        return true;
      }
    }
    return false;
  }

  /** Makes this set conflict with those that only read the same keys. */
  void excludeReaders() {
    excludesReaders = true;
  }

  /** Returns whether a query reads a key that this set writes. */
  public boolean blocks(Query query) {
    if (query instanceof CompoundQuery compound) {
      return compound.reads().stream().anyMatch(this::blocks);
    }
    List<Bytes> keys = query.keys();
    return keys != null
        ? keys.stream().anyMatch(key -> writes.contains(new Key(query.keyspace(), key)))
        : writes.stream().anyMatch(new Range(query.keyspace(), query.range())::has);
  }

  /** Returns whether a query reads a key that this set reads or writes. */
  public boolean overlaps(Query query) {
    if (query instanceof CompoundQuery compound) {
      return compound.reads().stream().anyMatch(this::overlaps);
    }
    List<Bytes> keys = query.keys();
    return keys != null
        ? keys.stream().anyMatch(key -> contains(query.keyspace(), key))
        : blocks(query) || readsIn(new Range(query.keyspace(), query.range()));
  }

  /** Returns whether the sets share a key, even if both only read it. */
  public boolean overlaps(ReadWriteSet other) {
    return writes(other)
        || other.writes(this)
        || other.reads.stream().anyMatch(target -> contains(target.keyspace(), target.key()))
        || other.readRanges.stream().anyMatch(this::readsIn);
  }

  private boolean readsIn(Range span) {
    return reads.stream().anyMatch(span::has) || readRanges.stream().anyMatch(span::overlaps);
  }

  /** Returns the keyspaces that this set reads or writes. */
  public Set<Integer> keyspaces() {
    Set<Integer> keyspaces = writtenKeyspaces();
    reads.forEach(key -> keyspaces.add(key.keyspace()));
    readRanges.forEach(range -> keyspaces.add(range.keyspace()));
    return keyspaces;
  }

  public Set<Integer> writtenKeyspaces() {
    Set<Integer> keyspaces = new HashSet<>();
    writes.forEach(key -> keyspaces.add(key.keyspace()));
    writtenRanges.forEach(range -> keyspaces.add(range.keyspace()));
    return keyspaces;
  }

  /** Returns whether this set reads or writes a key. */
  public boolean contains(int keyspace, Bytes key) {
    Key target = new Key(keyspace, key);
    return reads.contains(target)
        || writes.contains(target)
        || readRanges.stream().anyMatch(span -> span.has(target));
  }

  /**
   * Returns whether either set writes, or excludes readers from, a key that the other reads or
   * writes.
   */
  public boolean conflictsWith(ReadWriteSet other) {
    return (excludesReaders || other.excludesReaders)
        ? overlaps(other)
        : (writes(other) || other.writes(this));
  }

  private boolean writes(ReadWriteSet other) {
    for (Key target : writes) {
      if (other.reads.contains(target)
          || other.writes.contains(target)
          || (!other.readRanges.isEmpty()
              && other.readRanges.stream().anyMatch(span -> span.has(target)))) {
        return true;
      }
    }
    for (Range span : writtenRanges) {
      if (other.reads.stream().anyMatch(span::has)
          || other.writes.stream().anyMatch(span::has)
          || other.readRanges.stream().anyMatch(read -> read.keyspace() == span.keyspace())) {
        return true;
      }
    }
    return false;
  }
}
