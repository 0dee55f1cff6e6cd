package dev.quoin.kv.consensus.catalog;

import dev.quoin.kv.consensus.catalog.CatalogState.Stage;
import dev.quoin.kv.consensus.placement.Move;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.ArrayList;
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
    Map<String, Endpoint> endpoints = new TreeMap<>();
    String last = "";
    for (int left = count(in, "endpoints"); left > 0; left--) {
      String protocol = ascending(in, last, text(in, "wire"));
      endpoints.put(protocol, new Endpoint(text(in, "host"), in.number("port", 0, MAX_PORT)));
      last = protocol;
    }
    return endpoints;
  }

  static void texts(List<String> texts, BinaryWriter out) {
    out.number(texts.size());
    texts.forEach(out::text);
  }

  static List<String> texts(BinaryReader in, String name) {
    return list(in, name, from -> text(from, name));
  }

  static <T> List<T> list(BinaryReader in, String name, Function<BinaryReader, T> read) {
    List<T> all = new ArrayList<>();
    for (int left = count(in, name); left > 0; left--) {
      all.add(read.apply(in));
    }
    return all;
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

  /** Checks that {@code next} sorts after {@code last}, and returns it. */
  static String ascending(BinaryReader in, String last, String next) {
    if (last.compareTo(next) >= 0) {
      throw in.malformed("\"%s\" is out of order after \"%s\"".formatted(next, last));
    }
    return next;
  }

  private static @Nullable String orNull(String text) {
    return text.isEmpty() ? null : text;
  }
}
