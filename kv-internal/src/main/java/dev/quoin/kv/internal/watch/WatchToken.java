package dev.quoin.kv.internal.watch;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The position of a watch in the change history. Immutable. Clients see it as an opaque string.
 *
 * @param keyspace the number of the keyspace, or {@link #NO_KEYSPACE}
 * @param positions the last history position that was read, for each replica group. A cluster names
 *     itself in {@link ReadToken#history}, and an embedded store by a random group number.
 */
public record WatchToken(int keyspace, ReadToken positions) {
  /** The keyspace number in a token for a keyspace that does not exist yet. */
  public static final int NO_KEYSPACE = 0;

  /** The token that starts a watch at the current time. */
  public static final WatchToken NOW = new WatchToken(NO_KEYSPACE, ReadToken.NOTHING);

  private static final int FORMAT = 1;

  /**
   * Checks that this token belongs to the keyspace with the given number.
   *
   * @throws KvException {@code NOT_FOUND} if it does not, for example because the keyspace was
   *     dropped and created again
   */
  public void check(String name, int number) {
    if (keyspace != number && keyspace != NO_KEYSPACE) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND,
          "keyspace %s was dropped since the watch began, or the token belongs to another keyspace;"
                  .formatted(name)
              + " start a new watch and scan the range again");
    }
  }

  /** Returns this token advanced to {@code position} in one group. */
  public WatchToken with(long group, long position) {
    return new WatchToken(keyspace, positions.with(group, position));
  }

  /** Returns this token advanced past everything in a response. */
  public WatchToken after(Response.Changes changes) {
    Map<Long, Long> seen = new TreeMap<>(positions.seen());
    for (Response.Changes.Part part : changes.parts()) {
      if (part.position() > 0) {
        seen.merge(part.group(), part.position(), Math::max);
      }
    }
    return new WatchToken(changes.keyspace(), new ReadToken(seen));
  }

  /** Returns the changes in the response to a request with this token, in order. */
  public List<Change> changesIn(Response.Changes response) {
    return ResumableChanges.of(this, response);
  }

  /** Returns the binary encoding, which is empty for {@link #NOW}. */
  public Bytes encode() {
    return equals(NOW)
        ? Bytes.EMPTY
        : new BinaryWriter().octet(FORMAT).number(keyspace).bytes(positions.encode()).finish();
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @throws KvException {@code INVALID_ARGUMENT} if the input is malformed, or {@code
   *     FORMAT_TOO_NEW}
   */
  public static WatchToken decode(Bytes input) {
    if (input.isEmpty()) {
      return NOW;
    }
    BinaryReader in = new BinaryReader(input, "watch token");
    in.format(FORMAT);
    int keyspace = in.number("keyspace", NO_KEYSPACE, Integer.MAX_VALUE);
    ReadToken positions = ReadToken.decode(in.bytes("positions", in.remaining()));
    in.end();
    return new WatchToken(keyspace, positions);
  }

  /** Returns the token as applications see it, in URL-safe Base64 without padding. */
  public String text() {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(encode().toByteArray());
  }

  /** Parses the result of {@link #text}, throwing {@code INVALID_ARGUMENT} if it is malformed. */
  public static WatchToken parse(String text) {
    try {
      return decode(Bytes.copyOf(Base64.getUrlDecoder().decode(text.strip())));
    } catch (IllegalArgumentException | KvException e) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "invalid watch token '%s'; use a token that a watch returned".formatted(text),
          e);
    }
  }
}
