package dev.quoin.kv.cluster.catalog;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.cluster.catalog.CatalogState.Stage;
import dev.quoin.kv.cluster.placement.Move;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the fields that catalog commands and states share. */
final class CatalogFields {
  private static final int MAX_TEXT_BYTES = 255;
  private static final int MAX_PORT = 65_535;

  private CatalogFields() {}

  static String text(BinaryReader in, String name) {
    return in.text(name, MAX_TEXT_BYTES);
  }

  static void endpoints(Map<String, Endpoint> endpoints, BinaryWriter out) {
    out.number(endpoints.size());
    endpoints.forEach((protocol, at) -> out.text(protocol).text(at.host()).number(at.port()));
  }

  static Map<String, Endpoint> endpoints(BinaryReader in) {
    return sortedMap(
        in,
        "endpoints",
        "protocol",
        protocol -> new Endpoint(text(in, "host"), in.number("port", 0, MAX_PORT)));
  }

  static void texts(List<String> texts, BinaryWriter out) {
    out.list(texts, out::text);
  }

  static List<String> texts(BinaryReader in, String name) {
    return in.list(name, from -> text(from, name));
  }

  /** Reads a map whose keys must ascend. {@code value} reads the rest of the entry for a key. */
  static <T> Map<String, T> sortedMap(
      BinaryReader in, String name, String keyName, Function<String, T> value) {
    Map<String, T> map = new TreeMap<>();
    String last = "";
    for (int left = count(in, name); left > 0; left--) {
      String key = text(in, keyName);
      if (last.compareTo(key) >= 0) {
        throw in.malformed("\"%s\" is out of order after \"%s\"".formatted(key, last));
      }
      map.put(key, value.apply(key));
      last = key;
    }
    return map;
  }

  static void numbers(Map<Long, Long> numbers, BinaryWriter out) {
    out.list(numbers.entrySet(), each -> out.number(each.getKey()).number(each.getValue()));
  }

  /** Reads a map whose keys must ascend. */
  static Map<Long, Long> numbers(BinaryReader in, String name) {
    TreeMap<Long, Long> numbers = new TreeMap<>();
    for (int left = count(in, name); left > 0; left--) {
      long key = in.number();
      if (!numbers.isEmpty() && key <= numbers.lastKey()) {
        throw in.malformed(name + " are out of order at " + key);
      }
      numbers.put(key, in.number());
    }
    return numbers;
  }

  static void move(Move move, BinaryWriter out) {
    out.number(move.group()).text(move.add() == null ? "" : move.add());
    out.text(move.remove() == null ? "" : move.remove());
  }

  static Move move(BinaryReader in) {
    long group = in.number();
    String add = text(in, "add");
    String remove = text(in, "remove");
    if (add.equals(remove)) {
      throw in.malformed("a move adds and removes the same node \"" + remove + "\"");
    }
    return new Move(group, orNull(add), orNull(remove));
  }

  static Stage stage(BinaryReader in) {
    return in.number("stage", 1, 2) == Stage.ADDING.number() ? Stage.ADDING : Stage.REMOVING;
  }

  static RouteRule rule(BinaryReader in) {
    return RouteRule.parse(text(in, "route"));
  }

  /** Reads an element count, which cannot exceed the number of remaining bytes. */
  static int count(BinaryReader in, String name) {
    return in.number(name, 0, in.remaining());
  }

  private static @Nullable String orNull(String text) {
    return text.isEmpty() ? null : text;
  }

  static void capacity(Capacity capacity, BinaryWriter out) {
    out.number(capacity.entries()).number(capacity.bytes());
  }

  static Capacity capacity(BinaryReader in) {
    long entries = in.number();
    long bytes = in.number();
    if (entries < 1 || bytes < 1) {
      throw in.malformed(
          "capacity: %s entries, %s bytes (expected: >= 1)".formatted(entries, bytes));
    }
    return new Capacity(entries, bytes);
  }
}
