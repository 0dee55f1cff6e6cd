package dev.quoin.kv.testkit.large;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.testkit.large.Recipe.Kind;
import dev.quoin.kv.testkit.large.Table.Span;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Chooses the arguments of one thread's calls, within a recipe and among that thread's keys. */
record Choices(
    World world,
    List<Table> tables,
    Recipe recipe,
    SplittableRandom random,
    int thread,
    int threads) {
  /** The default limit on a request to a node. */
  private static final int REQUEST_BYTES = 20 * World.MIB;

  /** The heap that a caller needs for each key of a call, besides the key itself. */
  private static final int CALLER_BYTES_PER_KEY = 400;

  /** Bounds the time of a call, because a store may read a whole value for every key. */
  private static final long MAX_NAMED_BYTES = 1024L * World.MIB;

  boolean oneIn(int n) {
    return random.nextInt(n) == 0;
  }

  /** Returns {@code max} half of the time, and otherwise a number of any magnitude up to it. */
  int upTo(int max) {
    return oneIn(2) ? max : (int) Math.pow(max + 1.0, random.nextDouble());
  }

  long callerBytes() {
    return world.callerBytes() / threads;
  }

  /** Returns the tables that support a kind of call, starting at a random one. */
  List<Table> tablesFor(Kind kind) {
    List<Table> usable = new ArrayList<>(tables);
    usable.removeIf(table -> table.isEventual && !kind.worksInEventualPool());
    Collections.rotate(usable, random.nextInt(usable.size()));
    return usable;
  }

  /** Returns the keys that only this thread uses. */
  Span own(Table table) {
    return new Span(table.size * thread / threads, table.size * (thread + 1) / threads);
  }

  Span route(Table table) {
    return table.routeOf(own(table).any(random), own(table));
  }

  /** Returns up to {@code max} adjacent keys. */
  Span span(Table table, int max) {
    Span own = own(table);
    int size = upTo(Math.max(1, Math.min(max, own.size())));
    int from = random.nextInt(own.from(), own.to() - size + 1);
    return new Span(from, from + size);
  }

  /** Returns how many keys a call names, which may be more than the heap allows. */
  int count(Table table) {
    long max = Math.min(recipe.maxKeys(), REQUEST_BYTES / (table.keyBytes + 4));
    max = Math.min(max, callerBytes() / (table.keyBytes + CALLER_BYTES_PER_KEY));
    max = Math.min(max, MAX_NAMED_BYTES / table.maxValueBytes);
    return upTo(
        (int) Math.min(max, oneIn(3) ? max : world.keysPerRequest() / World.oneOf(random, 1, 2)));
  }

  /** Returns keys of a span. Beyond the span's size they either repeat or do not exist. */
  int[] keys(Table table, Span span) {
    int first = random.nextInt(span.size());
    int step = oneIn(2) ? 0 : table.size;
    return IntStream.range(0, count(table))
        .map(i ->
            span.from()
                + (first + i) % span.size()
                + i / span.size() % (Integer.MAX_VALUE / table.size) * step)
        .toArray();
  }

  /** Returns the keys of a span, as far as the caller can hold them. */
  int[] allKeys(Table table, Span span) {
    long max = callerBytes() / (table.keyBytes + CALLER_BYTES_PER_KEY);
    return IntStream.range(span.from(), span.to()).limit(Math.max(1, max)).toArray();
  }

  /**
   * Returns how many bytes of values a call may read: half of the time just what the store allows,
   * and otherwise any amount.
   */
  long readBytes(long limit) {
    return oneIn(2) ? limit : Long.MAX_VALUE;
  }

  /** Returns a copy of a value if the store could keep a reference to the caller's array. */
  Bytes bytes(long value) {
    Bytes bytes = Table.bytes(value);
    return world.isEmbedded() ? UnsafeBytes.wrap(bytes.toByteArray()) : bytes;
  }

  long value(Table table) {
    return Table.newValue(random, table.maxValueBytes);
  }

  /** Returns an expiry that does not pass during a run. */
  Expiry distantExpiry() {
    return oneIn(4) ? Expiry.after(Duration.ofDays(1)) : Expiry.NEVER;
  }

  Draft draft(Table table) {
    return new Draft(table);
  }

  /** The writes of one call, which reach the model only if the call succeeds. */
  final class Draft {
    private final Table table;
    private final Map<Integer, Long> values = new LinkedHashMap<>();
    private final boolean hasTinyValues = oneIn(4);
    private long changedBytes;
    private long sentBytes;

    private Draft(Table table) {
      this.table = table;
    }

    long get(int key) {
      return values.getOrDefault(key, table.get(key));
    }

    /** Returns a value to write. Tiny ones let a small request replace a great deal of data. */
    long newValue() {
      return Table.newValue(random, hasTinyValues ? 8 : table.maxValueBytes);
    }

    /** Adds a put or a delete, unless the call would change or send too much. */
    boolean tryWrite(int key, long value) {
      long changed = changedBytes + Math.max(Table.length(value), Table.length(table.get(key)));
      long sent = sentBytes + Table.length(value);
      boolean fits =
          changed <= recipe.maxChangedBytes() && sent <= Math.min(REQUEST_BYTES, callerBytes());
      if (!fits && changedBytes > 0) {
        return false;
      }
      changedBytes = changed;
      sentBytes = sent;
      if (key < table.size) {
        values.put(key, value);
      }
      return true;
    }

    long sentBytes() {
      return sentBytes;
    }

    void commit() {
      values.forEach(table::set);
    }
  }
}
