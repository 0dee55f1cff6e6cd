package dev.quoin.kv.spi.routing;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Route;
import org.jspecify.annotations.Nullable;

/**
 * The rule that extracts a key's <em>route</em>, the part of the key that determines its shard. A
 * keyspace's rule is fixed when the keyspace is created.
 *
 * <p>Keys with the same route are always in the same shard, so they can be written in one batch and
 * read from one point in time. A batch with different routes is rejected even if its keys happen to
 * share a shard. An application therefore behaves the same with any number of shards, and on an
 * embedded store.
 *
 * <p>In configuration and on the command line, rules are written as {@code whole}, {@code tag},
 * {@code prefix:8}, {@code tuple} and {@code single}.
 */
public sealed interface RouteRule {
  /** Returns the rule that routes by the whole key; see {@link Whole}. */
  static RouteRule whole() {
    return new Whole();
  }

  /** Returns the rule that routes by a hash tag in the key; see {@link Tag}. */
  static RouteRule tag() {
    return new Tag();
  }

  /**
   * Returns the rule that routes by the first {@code bytes} bytes of the key.
   *
   * @throws KvException {@code INVALID_ARGUMENT} unless the length is from 1 to {@link
   *     Prefix#MAX_BYTES}
   */
  static RouteRule prefix(int bytes) {
    return new Prefix(bytes);
  }

  /** Returns the rule that gives all keys the same route; see {@link Single}. */
  static RouteRule single() {
    return new Single();
  }

  /** Returns the rule that routes by the first component of a tuple; see {@link Tuple}. */
  static RouteRule tuple() {
    return new Tuple();
  }

  /**
   * Returns the rule that implements a route of the API.
   *
   * @throws KvException {@code INVALID_ARGUMENT} if the length of a prefix is out of range
   */
  static RouteRule of(Route route) {
    return parse(route.toString());
  }

  /** Returns the route of a key, as a view of part of the key. */
  Bytes routeOf(Bytes key);

  /**
   * Returns the route shared by all keys that start with {@code prefix}, or null if such keys can
   * have different routes.
   */
  @Nullable Bytes routeOfPrefix(Bytes prefix);

  /** Returns a key with the route that all keys of a range share, or null if they may differ. */
  default @Nullable Bytes keyOfRange(KeyRange range) {
    Bytes prefix = commonPrefix(range);
    return routeOfPrefix(prefix) == null ? null : prefix;
  }

  /** Returns the hash that selects the shard of a key in the keyspace with the given number. */
  default long hash(int keyspace, Bytes key) {
    return KeyHash.of(routeOf(key));
  }

  /** Routes by the whole key. This spreads keys most evenly, but limits a batch to one key. */
  record Whole() implements RouteRule {
    @Override
    public Bytes routeOf(Bytes key) {
      return key;
    }

    @Override
    public @Nullable Bytes routeOfPrefix(Bytes prefix) {
      return null;
    }

    @Override
    public String toString() {
      return "whole";
    }
  }

  /**
   * Routes by hash tag, as Redis Cluster does. The route is the text between the first <code>{
   * </code> and the next <code>}</code>, or the whole key if that tag is missing or empty.
   */
  record Tag() implements RouteRule {
    @Override
    public Bytes routeOf(Bytes key) {
      Bytes tag = tag(key);
      return tag == null || tag.isEmpty() ? key : tag;
    }

    @Override
    public @Nullable Bytes routeOfPrefix(Bytes prefix) {
      Bytes tag = tag(prefix);
      return tag == null || tag.isEmpty() ? null : tag;
    }

    private static @Nullable Bytes tag(Bytes key) {
      int open = indexOf(key, '{', 0);
      int close = open < 0 ? -1 : indexOf(key, '}', open + 1);
      return close < 0 ? null : key.slice(open + 1, close);
    }

    private static int indexOf(Bytes key, char wanted, int from) {
      for (int i = from; i < key.length(); i++) {
        if (key.byteAt(i) == wanted) {
          return i;
        }
      }
      return -1;
    }

    @Override
    public String toString() {
      return "tag";
    }
  }

  /**
   * Routes by a fixed-length prefix of the key, or by the whole key if it is shorter.
   *
   * @param bytes the length of the prefix, at least 1
   */
  record Prefix(int bytes) implements RouteRule {
    /** The maximum prefix length, which equals the maximum key length. */
    public static final int MAX_BYTES = 480;

    /** Creates the rule, throwing {@code INVALID_ARGUMENT} if the length is out of range. */
    public Prefix {
      if (bytes < 1 || bytes > MAX_BYTES) {
        throw KvException.notApplied(
            ErrorCode.INVALID_ARGUMENT,
            "route: prefix:%s (expected: prefix:1 to prefix:%s)".formatted(bytes, MAX_BYTES));
      }
    }

    @Override
    public Bytes routeOf(Bytes key) {
      return key.length() <= bytes ? key : key.slice(0, bytes);
    }

    @Override
    public @Nullable Bytes routeOfPrefix(Bytes prefix) {
      return prefix.length() < bytes ? null : prefix.slice(0, bytes);
    }

    @Override
    public String toString() {
      return "prefix:" + bytes;
    }
  }

  /** Routes by the first element of a tuple, or by the whole key if it does not start with one. */
  record Tuple() implements RouteRule {
    private static final Bytes ESCAPE = Bytes.copyOf(new byte[] {(byte) FirstElement.ESCAPE});

    @Override
    public Bytes routeOf(Bytes key) {
      int length = FirstElement.length(key);
      return length == FirstElement.NONE ? key : key.slice(0, length);
    }

    @Override
    public @Nullable Bytes routeOfPrefix(Bytes prefix) {
      int length = FirstElement.length(prefix);
      // The next byte could turn the zero that ends a string into a part of it.
      return length == FirstElement.NONE || length == prefix.length()
          ? null
          : prefix.slice(0, length);
    }

    /** The range of {@code TupleCodec.prefix} ends just before the keys with an escaped zero. */
    @Override
    public @Nullable Bytes keyOfRange(KeyRange range) {
      Bytes from = range.from();
      Bytes to = range.to();
      if (from == null || to == null || FirstElement.length(from) == FirstElement.NONE) {
        return null;
      }
      Bytes route = routeOf(from);
      return to.compareTo(route.concat(ESCAPE)) <= 0 ? route : RouteRule.super.keyOfRange(range);
    }

    @Override
    public String toString() {
      return "tuple";
    }
  }

  /** Gives all keys the same route. Any batch is allowed, but the keyspace uses only one shard. */
  record Single() implements RouteRule {
    @Override
    public Bytes routeOf(Bytes key) {
      return Bytes.EMPTY;
    }

    @Override
    public Bytes routeOfPrefix(Bytes prefix) {
      return Bytes.EMPTY;
    }

    /** Hashes the keyspace number, so that different keyspaces land in different shards. */
    @Override
    public long hash(int keyspace, Bytes key) {
      return KeyHash.ofKeyspace(keyspace);
    }

    @Override
    public String toString() {
      return "single";
    }
  }

  /**
   * Parses a rule from its text form.
   *
   * @throws KvException {@code INVALID_ARGUMENT} if the text is not a valid rule
   */
  static RouteRule parse(String text) {
    return switch (text) {
      case "whole" -> whole();
      case "tag" -> tag();
      case "tuple" -> tuple();
      case "single" -> single();
      default -> {
        if (!text.matches("prefix:[1-9][0-9]{0,8}")) {
          throw KvException.notApplied(
              ErrorCode.INVALID_ARGUMENT,
              "route: " + text + " (expected: whole, tag, prefix:LENGTH, tuple or single)");
        }
        yield prefix(Integer.parseInt(text.substring("prefix:".length())));
      }
    };
  }

  /**
   * Checks that a key of a batch has the same route as the batch's first key.
   *
   * @param keyspace the name of the keyspace, for the error message
   * @throws KvException {@code CROSS_SHARD} if the routes differ
   */
  default void checkOneRoute(String keyspace, Bytes first, Bytes other) {
    if (!routeOf(first).equals(routeOf(other))) {
      throw KvException.notApplied(
          ErrorCode.CROSS_SHARD,
          ("keyspace %s, route %s: keys %s and %s have different routes and cannot be in one batch;"
                  + " use a transaction")
              .formatted(keyspace, this, first, other));
    }
  }

  /**
   * Returns the longest prefix shared by all keys in a range, which may be empty. Pass it to {@link
   * #routeOfPrefix} to find out whether a scan stays within one route.
   */
  static Bytes commonPrefix(KeyRange range) {
    Bytes from = range.from();
    if (from == null) {
      return Bytes.EMPTY;
    }
    Bytes to = range.to();
    for (int length = from.length(); length > 0; length--) {
      Bytes after = from.slice(0, length).afterPrefix();
      if (after == null || (to != null && to.compareTo(after) <= 0)) {
        return from.slice(0, length);
      }
    }
    return Bytes.EMPTY;
  }
}
