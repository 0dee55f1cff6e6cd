package dev.quoin.kv.core.state;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.core.command.Command;
import dev.quoin.kv.core.command.Precondition;
import dev.quoin.kv.spi.message.Edit;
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
  record Place(int keyspace, Bytes key) {}

  /** Several keys of a keyspace. */
  record Span(int keyspace, KeyRange range) {
    boolean has(Place place) {
      return keyspace == place.keyspace() && range.contains(place.key());
    }
  }

  final Set<Place> reads = new HashSet<>();
  final Set<Place> writes = new HashSet<>();
  final List<Span> readSpans = new ArrayList<>();
  final List<Span> writtenSpans = new ArrayList<>();

  private ReadWriteSet() {}

  static ReadWriteSet of(List<Precondition> checks, List<Command> steps) {
    ReadWriteSet made = new ReadWriteSet();
    made.add(checks);
    steps.forEach(made::add);
    return made;
  }

  /** Returns that of a command for entries; sessions and the like have none. */
  public static ReadWriteSet of(Command command) {
    ReadWriteSet made = new ReadWriteSet();
    made.add(command);
    return made;
  }

  private void add(List<Precondition> checks) {
    for (Precondition check : checks) {
      if (check instanceof Precondition.OfEntry entry) {
        reads.add(new Place(entry.keyspace(), entry.key()));
      } else if (check instanceof Precondition.OfRange range) {
        readSpans.add(new Span(range.keyspace(), range.range()));
      }
    }
  }

  private void add(Command command) {
    if (command instanceof Command.Put put) {
      writes.add(new Place(put.keyspace(), put.key()));
    } else if (command instanceof Command.Delete delete) {
      writes.add(new Place(delete.keyspace(), delete.key()));
    } else if (command instanceof Command.Increment increment) {
      writes.add(new Place(increment.keyspace(), increment.key()));
    } else if (command instanceof Command.Append append) {
      writes.add(new Place(append.keyspace(), append.key()));
    } else if (command instanceof Command.Expire expire) {
      writes.add(new Place(expire.keyspace(), expire.key()));
    } else if (command instanceof Command.Lease lease) {
      // The key of a renewal only names the shard.
      if (lease.edit().action() != Edit.Lease.Action.RENEW) {
        writes.add(new Place(lease.keyspace(), lease.key()));
      }
    } else if (command instanceof Command.Read read) {
      reads.add(new Place(read.keyspace(), read.key()));
    } else if (command instanceof Command.DeleteRange range) {
      writtenSpans.add(new Span(range.keyspace(), range.range()));
    } else if (command instanceof Command.Batch batch) {
      for (Batch.Write write : batch.writes()) {
        writes.add(new Place(batch.keyspace(), write.key()));
      }
    } else if (command instanceof Command.OfTransaction part) {
      addParts(part);
    }
  }

  private void addParts(Command.OfTransaction command) {
    if (command instanceof Command.Transact transact) {
      add(transact.checks());
      transact.then().forEach(this::add);
      transact.otherwise().forEach(this::add);
    } else if (command instanceof Command.Prepare prepare) {
      add(prepare.checks());
      prepare.steps().forEach(this::add);
    } else if (command instanceof Command.Decide decide) {
      add(decide.checks());
      decide.steps().forEach(this::add);
    }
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
