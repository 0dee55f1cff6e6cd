package dev.quoin.kv.spi.watch;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;

/**
 * How far a watch has come. Immutable. To a client it is an opaque text.
 *
 * @param keyspace the number of the keyspace, or {@link #NO_KEYSPACE}
 * @param positions the last position that was looked at, by the number of the group
 */
public record WatchToken(int keyspace, ReadToken positions) {
  /** There was none of its name yet. */
  public static final int NO_KEYSPACE = 0;

  /** Where a watch begins that has seen nothing. */
  public static final WatchToken NOW = new WatchToken(NO_KEYSPACE, ReadToken.NOTHING);

  private static final int FORMAT = 1;

  /** Throws NOT_FOUND if it is of a keyspace that was dropped, whatever has its name now. */
  public void check(String name, int number) {
    if (keyspace != number && keyspace != NO_KEYSPACE) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND,
          "keyspace %s was dropped since the watch began, or the token is of another one"
                  .formatted(name)
              + " (expected: that it is still there); read the entries anew, and watch from then on");
    }
  }

  /** Returns how far it has come with one change of a group. */
  public WatchToken with(long group, long position) {
    return new WatchToken(keyspace, positions.with(group, position));
  }

  /** Returns how far it has come with all that an answer tells. */
  public WatchToken after(Response.Changes changes) {
    Map<Long, Long> seen = new TreeMap<>(positions.seen());
    for (Response.Changes.Part part : changes.parts()) {
      if (part.position() > 0) {
        seen.merge(part.group(), part.position(), Math::max);
      }
    }
    return new WatchToken(changes.keyspace(), new ReadToken(seen));
  }

  /** Returns the binary form; {@link #NOW} is empty. */
  public Bytes encode() {
    return equals(NOW)
        ? Bytes.EMPTY
        : new BinaryWriter().octet(FORMAT).number(keyspace).bytes(positions.encode()).finish();
  }

  /**
   * Returns the token of a binary form.
   *
   * @throws KvException INVALID_ARGUMENT if it is not one, FORMAT_TOO_NEW
   */
  public static WatchToken decode(Bytes input) {
    if (input.isEmpty()) {
      return NOW;
    }
    BinaryReader in = new BinaryReader(input, "token of a watch");
    in.format(FORMAT);
    int keyspace = in.number("keyspace", NO_KEYSPACE, Integer.MAX_VALUE);
    ReadToken positions = ReadToken.decode(in.bytes("positions", in.remaining()));
    in.end();
    return new WatchToken(keyspace, positions);
  }

  /** Returns the text that people and programs see: letters, digits, hyphens and underscores. */
  public String text() {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(encode().toByteArray());
  }

  /** Returns the token of a text; INVALID_ARGUMENT if it is not one. */
  public static WatchToken parse(String text) {
    try {
      return decode(Bytes.copyOf(Base64.getUrlDecoder().decode(text.strip())));
    } catch (IllegalArgumentException | KvException e) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "token: '%s' (expected: one that a watch has told)".formatted(text),
          e);
    }
  }
}
