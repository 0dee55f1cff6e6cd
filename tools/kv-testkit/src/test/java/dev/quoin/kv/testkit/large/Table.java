package dev.quoin.kv.testkit.large;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.UnsafeBytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The model of one keyspace, in eight bytes per key.
 *
 * <p>Keys are numbered in their sort order, and their first byte is their route. The first quarter
 * shares one route, and the rest is spread over all others. A number beyond {@link #size} names a
 * key that is never written, on the route of that number modulo the size.
 *
 * <p>A value is a slice of fixed random bytes, and is represented by its offset and length.
 *
 * <p>Threads may use disjoint sets of keys concurrently.
 */
final class Table {
  static final long ABSENT = -1;

  /** The most that any limit counts for a key, besides the key and its value. */
  static final int BYTES_PER_KEY = 64;

  private static final int OFFSETS = 1 << 16;
  private static final int ROUTES = 120;
  private static final Bytes NOISE = noise();

  final String name;
  final int size;
  final int keyBytes;
  final int maxValueBytes;
  final boolean isEventual;
  private final int firstRouteKeys;
  private final int keysPerRoute;
  private final long[] values;

  /** The keys from {@code from} up to, but excluding, {@code to}. */
  record Span(int from, int to) {
    int size() {
      return to - from;
    }

    int any(SplittableRandom random) {
      return random.nextInt(from, to);
    }
  }

  Table(String name, int size, int keyBytes, int maxValueBytes, boolean isEventual) {
    this.name = name;
    this.size = size;
    this.keyBytes = keyBytes;
    this.maxValueBytes = maxValueBytes;
    this.isEventual = isEventual;
    this.firstRouteKeys = size / 4;
    this.keysPerRoute = (size - firstRouteKeys) / ROUTES + 1;
    this.values = new long[size];
    Arrays.fill(values, ABSENT);
  }

  /** Returns a table whose values add up to about {@code bytes} when every key has one. */
  static Table holding(String name, long bytes, int keyBytes, int maxValueBytes, boolean eventual) {
    return new Table(
        name, (int) (bytes * 3 / 2 / maxValueBytes), keyBytes, maxValueBytes, eventual);
  }

  private static Bytes noise() {
    byte[] bytes = new byte[World.MIB + OFFSETS];
    new Random(0).nextBytes(bytes);
    return UnsafeBytes.wrap(bytes);
  }

  static int length(long value) {
    return value == ABSENT ? 0 : (int) value;
  }

  static Bytes bytes(long value) {
    int offset = (int) (value >> 32);
    return NOISE.slice(offset, offset + length(value));
  }

  /** Returns a random value of up to {@code maxBytes}. The mean length is two thirds of that. */
  static long newValue(SplittableRandom random, int maxBytes) {
    int length = random.nextInt(3) == 0 ? maxBytes : random.nextInt(maxBytes + 1);
    return (long) random.nextInt(OFFSETS) << 32 | length;
  }

  Table copy() {
    Table copy = new Table(name, size, keyBytes, maxValueBytes, isEventual);
    System.arraycopy(values, 0, copy.values, 0, size);
    return copy;
  }

  long get(int key) {
    return key < size ? values[key] : ABSENT;
  }

  void set(int key, long value) {
    if (key < size) {
      values[key] = value;
    }
  }

  int route(int key) {
    int index = key % size;
    return index < firstRouteKeys ? 0 : 1 + (index - firstRouteKeys) / keysPerRoute;
  }

  /** Returns the keys of a span that have the route of {@code key}. */
  Span routeOf(int key, Span within) {
    int route = route(key);
    int from = route == 0 ? 0 : firstRouteKeys + (route - 1) * keysPerRoute;
    int to = firstRouteKeys + route * keysPerRoute;
    return new Span(Math.max(from, within.from()), Math.min(to, within.to()));
  }

  Bytes key(int key) {
    ByteBuffer buffer = ByteBuffer.allocate(keyBytes);
    return UnsafeBytes.wrap(
        buffer.putInt(route(key) << 24 | key % size).putInt(key / size).array());
  }

  List<Bytes> keys(int[] keys) {
    return Arrays.stream(keys).mapToObj(this::key).toList();
  }

  /** Returns an upper bound of the size of entries in a response. */
  long entryBytes(int... keys) {
    long bytes = 0;
    for (int key : keys) {
      bytes += keyBytes + BYTES_PER_KEY + length(get(key));
    }
    return bytes;
  }

  static int number(Bytes key) {
    return key.asByteBuffer().getInt() & 0xffffff;
  }

  KeyRange range(Span span) {
    return KeyRange.of(key(span.from()), KeyRange.after(key(span.to() - 1)));
  }

  long count(Span span) {
    return Arrays.stream(values, span.from(), span.to()).filter(value -> value != ABSENT).count();
  }

  long valueBytes() {
    return Arrays.stream(values).map(Table::length).sum();
  }

  /** Returns whether the values have shrunk well below those of a newly filled table. */
  boolean isDepleted() {
    return valueBytes() < (long) size * maxValueBytes / 2;
  }

  /** Asserts that the store returned {@code expected} for a key, where null means absent. */
  void check(int key, long expected, @Nullable Bytes found) {
    if (expected == ABSENT ? found != null : !bytes(expected).equals(found)) {
      throw new AssertionError(
          "key %s of %s has %s (expected: %s)"
              .formatted(
                  key,
                  name,
                  found == null ? "no value" : "a wrong value of " + found.length() + " bytes",
                  expected == ABSENT ? "none" : length(expected) + " bytes"));
    }
  }

  void checkCount(Span span, long found) {
    assertThat(found).as("entries in %s of %s", span, name).isEqualTo(count(span));
  }
}
