package dev.quoin.kv.core.history;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * What a history keeps of the blocks that it has evicted: the last changes of each keyspace, and
 * the position after which it has no others. A keyspace's history therefore starts at its own last
 * lost change, however much the other keyspaces have written since. Not thread-safe.
 */
final class KeyspaceTails {
  /** Small, because the changes of a tail are copied out of their blocks. */
  static final int MAX_TAIL_BYTES = 128 << 10;

  /** Twice the keyspaces of a cluster. The tails of dropped keyspaces are forgotten first. */
  static final int MAX_TAILS = 2_048;

  private static final class Tail {
    final Deque<StoredChange> changes = new ArrayDeque<>();
    long begin;
    long bytes;

    Tail(long begin) {
      this.begin = begin;
    }

    long end() {
      return changes.isEmpty() ? begin : changes.getLast().changed().position();
    }
  }

  private final Map<Integer, Tail> tails = new TreeMap<>();

  /** The position after which a keyspace without a tail has had no evicted change. */
  private long floor;

  private long bytes;

  /** Creates the tails of a history that knows nothing of the changes up to a position. */
  KeyspaceTails(long position) {
    this.floor = position;
  }

  long floor() {
    return floor;
  }

  long bytes() {
    return bytes;
  }

  /** Returns the position after which no change of a keyspace has been lost. */
  long begin(int keyspace) {
    Tail tail = tails.get(keyspace);
    return tail == null ? floor : tail.begin;
  }

  List<StoredChange> changes(int keyspace) {
    Tail tail = tails.get(keyspace);
    return tail == null ? List.of() : List.copyOf(tail.changes);
  }

  /** Takes over the next evicted blocks, and then shrinks the largest tails to fit a limit. */
  void add(List<ChangeBlock> evicted, long limitBytes) {
    Map<Integer, List<StoredChange>> byKeyspace = new TreeMap<>();
    for (ChangeBlock block : evicted) {
      for (StoredChange change : block.changes()) {
        byKeyspace.computeIfAbsent(change.keyspace(), none -> new ArrayList<>()).add(change);
      }
    }
    byKeyspace.forEach((keyspace, changes) ->
        append(tails.computeIfAbsent(keyspace, none -> new Tail(floor)), changes));
    while (tails.size() > MAX_TAILS) {
      int idlest =
          Collections.min(tails.entrySet(), Comparator.comparingLong(it -> it.getValue().end()))
              .getKey();
      Tail forgotten = Objects.requireNonNull(tails.remove(idlest));
      floor = Math.max(floor, forgotten.end());
      bytes -= forgotten.bytes;
    }
    while (bytes > limitBytes) {
      Tail largest = Collections.max(tails.values(), Comparator.comparingLong(it -> it.bytes));
      shrink(largest, largest.bytes / 2);
    }
  }

  private void append(Tail tail, List<StoredChange> changes) {
    long more = changes.stream().mapToLong(StoredChange::bytes).sum();
    shrink(tail, Math.max(0, MAX_TAIL_BYTES - more));
    if (more > MAX_TAIL_BYTES) {
      // A busy keyspace, whose next eviction would discard any copies.
      tail.begin = changes.getLast().changed().position();
    } else {
      changes.forEach(change -> tail.changes.add(change.detached()));
      tail.bytes += more;
      bytes += more;
    }
  }

  private void shrink(Tail tail, long limitBytes) {
    while (tail.bytes > limitBytes) {
      StoredChange oldest = tail.changes.remove();
      tail.begin = oldest.changed().position();
      tail.bytes -= oldest.bytes();
      bytes -= oldest.bytes();
    }
  }

  /** Returns the tails for a history whose blocks start after an earlier position. */
  KeyspaceTails until(long position) {
    KeyspaceTails earlier = new KeyspaceTails(Math.min(floor, position));
    tails.forEach((keyspace, tail) ->
        earlier.put(
            keyspace,
            Math.min(tail.begin, position),
            tail.changes.stream().filter(it -> it.changed().position() <= position).toList()));
    return earlier;
  }

  private void put(int keyspace, long begin, List<StoredChange> changes) {
    Tail tail = new Tail(begin);
    tails.put(keyspace, tail);
    if (!changes.isEmpty()) {
      append(tail, changes);
    }
  }

  Bytes encode() {
    BinaryWriter out = new BinaryWriter().number(floor).number(tails.size());
    tails.forEach((keyspace, tail) ->
        out.number(keyspace)
            .number(tail.begin)
            .bytes(EncodedChanges.pack(List.copyOf(tail.changes))));
    return out.finish();
  }

  /** Decodes the result of {@link #encode}. Throws INVALID_ARGUMENT if it is malformed. */
  static KeyspaceTails decode(Bytes input) {
    BinaryReader in = new BinaryReader(input, "history tails");
    KeyspaceTails decoded = new KeyspaceTails(in.number());
    for (int left = in.number("tails", 0, MAX_TAILS); left > 0; left--) {
      decoded.put(
          (int) in.number(),
          in.number(),
          new EncodedChanges(in.bytes("changes", in.remaining())).changes());
    }
    in.end();
    return decoded;
  }
}
