package dev.quoin.kv.cluster.apply;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.operation.CommandCodec;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The random choices of one seed. Keys and numbers are few, so that commands meet. */
final class Choices {
  private static final List<Long> EDGES =
      List.of(
          0L,
          1L,
          2L,
          3L,
          -1L,
          127L,
          1L << 24,
          (long) Integer.MAX_VALUE,
          1L << 40,
          Long.MAX_VALUE,
          Long.MIN_VALUE,
          Long.MIN_VALUE + 1);

  /** Whether values, batches and log entries reach the largest sizes that a leader has proposed. */
  final boolean isLarge;

  private final SplittableRandom random;
  private final List<Bytes> keys;

  Choices(long seed, boolean isLarge) {
    this.random = new SplittableRandom(seed);
    this.isLarge = isLarge;
    this.keys =
        IntStream.range(0, isLarge ? 1 : 1 + below(5))
            .mapToObj(i -> key(i, oneOf(1, 1, 2, 467, 468, 469, 480, 481, 4095, 4096)))
            .toList();
  }

  int below(int bound) {
    return random.nextInt(bound);
  }

  boolean oneIn(int times) {
    return below(times) == 0;
  }

  @SafeVarargs
  final <T> T oneOf(T... options) {
    return options[below(options.length)];
  }

  <T> T from(Collection<T> options, T ifEmpty) {
    return options.isEmpty() ? ifEmpty : List.copyOf(options).get(below(options.size()));
  }

  <T> List<T> upTo(int max, Supplier<T> element) {
    return Stream.generate(element).limit(below(max + 1)).toList();
  }

  /** Returns a source that prefers some options and may omit others, differently in each seed. */
  <T> Supplier<T> weighted(List<Supplier<T>> options) {
    List<Supplier<T>> weighted = new ArrayList<>(options.subList(0, 1));
    options.forEach(option -> weighted.addAll(Collections.nCopies(oneOf(0, 1, 1, 2, 6), option)));
    return () -> weighted.get(below(weighted.size())).get();
  }

  /** Returns {@code usual}, or now and then an extreme number. */
  long orEdge(long usual) {
    return oneIn(40) ? from(EDGES, 0L) : usual;
  }

  int keyspace() {
    return oneIn(6) ? 2 : 1;
  }

  Bytes key() {
    return from(keys, Bytes.EMPTY);
  }

  private static Bytes key(int number, int length) {
    String digits = Integer.toString(number, Character.MAX_RADIX);
    return utf8("k".repeat(Math.max(0, length - digits.length())) + digits);
  }

  /** Returns the keys of a batch. */
  List<Bytes> keys() {
    if (!isLarge) {
      return upTo(4, this::key);
    }
    int length = oneOf(60, 469, 480, 4096);
    return IntStream.range(0, (9 << 20) / (length + 30) * (100 + below(40)) / 100)
        .mapToObj(i -> key(i, length))
        .toList();
  }

  /** Returns a range, which may be empty or reversed. */
  KeyRange range() {
    return new KeyRange(bound(), bound());
  }

  private @Nullable Bytes bound() {
    return oneIn(3) ? null : oneOf(key(), key(), KeyRange.after(key()), Bytes.EMPTY);
  }

  Bytes value() {
    return isLarge
        ? Bytes.copyOf(new byte[oneOf(200_000, 256 << 10, 1 << 20, CommandCodec.MAX_VALUE_BYTES)])
        : utf8(oneOf("", "1", "7", "text", Long.toString(Long.MAX_VALUE), "x".repeat(600)));
  }

  /** Replaces one byte with an extreme number. Returns the original unless the result decodes. */
  <T> T mutated(Bytes encoded, Function<Bytes, T> decoder) {
    int at = below(encoded.length());
    Bytes edge = new BinaryWriter().number(from(EDGES, 0L)).finish();
    try {
      return decoder.apply(
          encoded.slice(0, at).concat(edge).concat(encoded.slice(at + 1, encoded.length())));
    } catch (KvException malformed) {
      return decoder.apply(encoded);
    }
  }
}
