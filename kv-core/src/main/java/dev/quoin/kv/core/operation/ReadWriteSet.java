package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * What a command reads and writes, by which commands that concern a transaction are told from
 * others. Immutable.
 */
public final class ReadWriteSet {
  /** One key of a keyspace. */
  private record Place(int keyspace, Bytes key) {}

  /** Several keys of a keyspace. */
  private record Span(int keyspace, KeyRange range) {
    boolean has(Place place) {
      return keyspace == place.keyspace() && range.contains(place.key());
    }
  }

  private final Set<Place> reads = new HashSet<>();
  private final Set<Place> writes = new HashSet<>();
  private final List<Span> readSpans = new ArrayList<>();
  private final List<Span> writtenSpans = new ArrayList<>();

  private ReadWriteSet() {}

  /** Returns that of a command for entries; sessions and the like have none. */
  public static ReadWriteSet of(Command command) {
    ReadWriteSet made = new ReadWriteSet();
    command.addKeysTo(made);
    return made;
  }

  void add(List<Precondition> checks, List<Operation> steps) {
    for (Precondition check : checks) {
      if (check instanceof Precondition.OfEntry entry) {
        read(entry.keyspace(), entry.key());
      } else if (check instanceof Precondition.OfRange range) {
        readSpans.add(new Span(range.keyspace(), range.range()));
      }
    }
    steps.forEach(step -> step.addKeysTo(this));
  }

  void read(int keyspace, Bytes key) {
    reads.add(new Place(keyspace, key));
  }

  void write(int keyspace, Bytes key) {
    writes.add(new Place(keyspace, key));
  }

  void write(int keyspace, KeyRange range) {
    writtenSpans.add(new Span(keyspace, range));
  }

  /**
   * Returns whether a query reads a key that this set writes.
   *
   * @param includesReads whether keys that this set only reads count too
   */
  public boolean blocks(Query query, boolean includesReads) {
    List<Bytes> keys = query.keys();
    if (keys != null) {
      return keys.stream()
          .map(key -> new Place(query.keyspace(), key))
          .anyMatch(place -> writes.contains(place) || (includesReads && reads.contains(place)));
    }
    Span span = new Span(query.keyspace(), query.range());
    return writes.stream().anyMatch(span::has)
        || (includesReads && reads.stream().anyMatch(span::has));
  }

  /** Returns whether this set reads or writes a key. */
  public boolean contains(int keyspace, Bytes key) {
    Place place = new Place(keyspace, key);
    return reads.contains(place)
        || writes.contains(place)
        || readSpans.stream().anyMatch(span -> span.has(place));
  }

  /** Returns whether one of the two writes what the other one reads or writes. */
  public boolean meets(ReadWriteSet other) {
    return writes(other) || other.writes(this);
  }

  private boolean writes(ReadWriteSet other) {
    for (Place place : writes) {
      if (other.reads.contains(place)
          || other.writes.contains(place)
          || (!other.readSpans.isEmpty()
              && other.readSpans.stream().anyMatch(span -> span.has(place)))) {
        return true;
      }
    }
    for (Span span : writtenSpans) {
      if (other.reads.stream().anyMatch(span::has)
          || other.writes.stream().anyMatch(span::has)
          || other.readSpans.stream().anyMatch(read -> read.keyspace() == span.keyspace())) {
        return true;
      }
    }
    return false;
  }
}
