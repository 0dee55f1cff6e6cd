package dev.quoin.kv.server.access;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Arguments;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A set of permissions on some keys. For example, {@code read,write:carts/eu-} allows reading and
 * writing the keys that start with {@code eu-} in the keyspace {@code carts}. Immutable.
 *
 * @param permissions the permissions granted
 * @param keyspace the name of the keyspace, or {@link #ANY}
 * @param prefix the key prefix; empty for all keys
 */
public record Grant(Set<Permission> permissions, String keyspace, Bytes prefix) {
  /** Matches all keyspaces. */
  public static final String ANY = "*";

  private static final String SYNTAX =
      "PERMISSIONS:KEYSPACE[/PREFIX] with read, write or admin, such as read,write:carts,"
          + " read:users/eu- or admin:*";

  /** Copies the permissions. */
  public Grant {
    permissions = Collections.unmodifiableSet(EnumSet.copyOf(permissions));
  }

  static Grant all() {
    return new Grant(EnumSet.allOf(Permission.class), ANY, Bytes.EMPTY);
  }

  /**
   * Parses a grant such as {@code read,write:carts/eu-}.
   *
   * @throws KvException INVALID_ARGUMENT if the text is malformed
   */
  public static Grant parse(String text) {
    int colon = text.indexOf(':');
    if (colon < 0) {
      throw malformed(text);
    }
    Set<Permission> permissions = EnumSet.noneOf(Permission.class);
    for (String name : text.substring(0, colon).split(",", -1)) {
      permissions.add(permission(name.strip(), text));
    }
    String keys = text.substring(colon + 1);
    int slash = keys.indexOf('/');
    String keyspace = slash < 0 ? keys : keys.substring(0, slash);
    if (!keyspace.equals(ANY)) {
      Arguments.checkKeyspace(keyspace);
    }
    Bytes prefix = slash < 0 ? Bytes.EMPTY : KeyText.parse(keys.substring(slash + 1));
    if (!prefix.isEmpty() && permissions.contains(Permission.ADMIN)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "invalid grant '%s': admin applies to whole keyspaces, so it cannot have a key prefix"
              .formatted(text));
    }
    return new Grant(permissions, keyspace, prefix);
  }

  private static Permission permission(String name, String text) {
    for (Permission permission : Permission.values()) {
      if (permission.name().equalsIgnoreCase(name)) {
        return permission;
      }
    }
    throw malformed(text);
  }

  private static KvException malformed(String text) {
    return KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT, "invalid grant '" + text + "' (expected: " + SYNTAX + ")");
  }

  boolean covers(Permission permission, String name) {
    return permissions.contains(permission) && (keyspace.equals(ANY) || keyspace.equals(name));
  }

  boolean covers(Permission permission, String name, Bytes key) {
    return covers(permission, name) && key.startsWith(prefix);
  }

  boolean covers(Permission permission, String name, KeyRange range) {
    if (!covers(permission, name)) {
      return false;
    }
    KeyRange granted = KeyRange.prefix(prefix);
    Bytes start = granted.from();
    Bytes end = granted.to();
    Bytes from = range.from();
    Bytes to = range.to();
    return (start == null || (from != null && from.compareTo(start) >= 0))
        && (end == null || (to != null && to.compareTo(end) <= 0));
  }

  /** Returns the keys of a range that have this grant's prefix. */
  KeyRange within(KeyRange range) {
    KeyRange own = KeyRange.prefix(prefix);
    return new KeyRange(
        Stream.of(own.from(), range.from())
            .filter(Objects::nonNull)
            .max(Bytes::compareTo)
            .orElse(null),
        Stream.of(own.to(), range.to())
            .filter(Objects::nonNull)
            .min(Bytes::compareTo)
            .orElse(null));
  }

  /** Returns the grant in the format that {@link #parse} accepts. */
  @Override
  public String toString() {
    return permissions.stream()
            .map(permission -> permission.name().toLowerCase(Locale.ROOT))
            .collect(Collectors.joining(","))
        + ":"
        + keyspace
        + (prefix.isEmpty() ? "" : "/" + KeyText.of(prefix, Integer.MAX_VALUE));
  }
}
