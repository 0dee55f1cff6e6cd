package dev.quoin.kv.core.history;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;

/** A group's encoded changes at positions in (from, until], as replicas transfer and save them. */
public record HistoryPage(long from, long until, Bytes changes) {
  private static final int FORMAT = 1;

  public boolean isEmpty() {
    return from >= until;
  }

  public Bytes encode() {
    return new BinaryWriter().octet(FORMAT).number(from).number(until).bytes(changes).finish();
  }

  /** Decodes a page. Throws INVALID_ARGUMENT or FORMAT_TOO_NEW if the input is not valid. */
  public static HistoryPage decode(Bytes input) {
    BinaryReader in = new BinaryReader(input, "history page");
    in.format(FORMAT);
    HistoryPage page =
        new HistoryPage(in.number(), in.number(), in.bytes("changes", in.remaining()));
    in.end();
    return page;
  }
}
