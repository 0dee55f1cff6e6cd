package dev.quoin.kv.core.history;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;

/**
 * All changes of a group between two positions, as replicas pass them on and save them.
 *
 * @param from the changes come after this position
 * @param until and up to this one
 * @param changes their binary form
 */
public record HistoryPage(long from, long until, Bytes changes) {
  private static final int FORMAT = 1;

  /** Returns whether it covers no positions. */
  public boolean isEmpty() {
    return from >= until;
  }

  /** Returns the binary form. */
  public Bytes encode() {
    return new BinaryWriter().octet(FORMAT).number(from).number(until).bytes(changes).finish();
  }

  /** Returns the page of a binary form; throws INVALID_ARGUMENT or FORMAT_TOO_NEW. */
  public static HistoryPage decode(Bytes input) {
    BinaryReader in = new BinaryReader(input, "page of a history");
    in.format(FORMAT);
    HistoryPage page =
        new HistoryPage(in.number(), in.number(), in.bytes("changes", in.remaining()));
    in.end();
    return page;
  }
}
