package dev.quoin.kv.spi.routing;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.util.Map;

/**
 * The log positions that a session has observed. A replica serves a {@code SEQUENTIAL} read only
 * after applying its log up to that position, which gives the session read-your-writes and
 * monotonic reads. Immutable. Clients treat the token as opaque bytes.
 *
 * <p>Every cluster numbers its groups and log entries from the start, so a token also names its
 * {@linkplain #history history}. That number takes the place of the index of group 0, the catalog,
 * which holds no keys.
 *
 * @param seen the highest log index observed, for each replica group
 */
public record ReadToken(Map<Long, Long> seen) {
  /** The token of a session that has not observed anything yet. */
  public static final ReadToken NOTHING = new ReadToken(Map.of());

  /** The group whose index is the token's history. */
  public static final long HISTORY_GROUP = 0;

  /**
   * The history of a token that names none, such as a watch token that an earlier release has
   * issued.
   */
  public static final long NO_HISTORY = 0;

  private static final int FORMAT = 1;

  /**
   * Copies the map, throwing {@link IllegalArgumentException} for a negative group or an index
   * below 1.
   */
  public ReadToken {
    seen = Positions.copyOf(seen);
  }

  private Positions positions() {
    return (Positions) seen;
  }

  /** Returns the log index that a replica of the group must have applied, or 0 if there is none. */
  public long index(long group) {
    return positions().index(group);
  }

  /** Returns the history of the cluster with the given ID, a positive number of up to 48 bits. */
  public static long historyOf(String clusterId) {
    return Math.max(1, KeyHash.of(Bytes.utf8(clusterId)) >>> 16);
  }

  /** Returns the history that the positions belong to, or {@link #NO_HISTORY}. */
  public long history() {
    return index(HISTORY_GROUP);
  }

  /** Returns whether this token names a history other than the given one. */
  public boolean isForeignTo(long history) {
    long named = history();
    return named != NO_HISTORY && named != history;
  }

  /** Returns this token's positions under the given history, which must be positive. */
  public ReadToken withHistory(long history) {
    return history == history() ? this : new ReadToken(positions().with(HISTORY_GROUP, history));
  }

  /** Returns this token advanced to {@code index} in one group. An index never decreases. */
  public ReadToken with(long group, long index) {
    return index <= index(group) ? this : new ReadToken(positions().with(group, index));
  }

  /** Returns a token with the higher index of the two tokens for each group. */
  public ReadToken merge(ReadToken other) {
    if (seen.isEmpty() || other.seen.isEmpty()) {
      return seen.isEmpty() ? other : this;
    }
    return new ReadToken(positions().merge(other.positions()));
  }

  /** Returns this token restricted to one group, for use in a request to that group. */
  public ReadToken only(long group) {
    return NOTHING.with(group, index(group));
  }

  /**
   * Returns the binary encoding: a format byte, a count, and then each group's delta-encoded number
   * and its index.
   */
  public Bytes encode() {
    BinaryWriter out = new BinaryWriter().octet(FORMAT).number(seen.size());
    long previous = -1;
    Positions all = positions();
    for (int i = 0; i < all.size(); i++) {
      out.number(all.groupAt(i) - previous - 1).number(all.indexAt(i));
      previous = all.groupAt(i);
    }
    return out.finish();
  }

  /**
   * Decodes the result of {@link #encode}. Empty input decodes to {@link #NOTHING}, so a client can
   * start without knowing the format.
   *
   * @throws dev.quoin.kv.KvException {@code INVALID_ARGUMENT} if the input is malformed, or {@code
   *     FORMAT_TOO_NEW}
   */
  public static ReadToken decode(Bytes input) {
    if (input.isEmpty()) {
      return NOTHING;
    }
    BinaryReader in = new BinaryReader(input, "read token");
    in.format(FORMAT);
    int count = in.number("groups", 0, in.remaining() / 2);
    long[] pairs = new long[2 * count];
    long previous = -1;
    for (int i = 0; i < count; i++) {
      long distance = in.number();
      if (distance < 0 || distance > Long.MAX_VALUE - 1 - previous) {
        throw in.malformed("a group number exceeds 63 bits");
      }
      previous += distance + 1;
      long index = in.number();
      if (index < 1) {
        throw in.malformed("index: " + index + " (expected: >= 1)");
      }
      pairs[2 * i] = previous;
      pairs[2 * i + 1] = index;
    }
    in.end();
    return new ReadToken(new Positions(pairs));
  }
}
