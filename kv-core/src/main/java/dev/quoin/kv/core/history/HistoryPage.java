package dev.quoin.kv.core.history;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;

/**
 * A group's encoded changes at positions in (from, until], as replicas transfer and save them. An
 * {@linkplain #isEmpty empty} page ends a history, and holds the {@link PreviousDemand} in place of
 * changes.
 *
 * @param isTails whether this is the oldest page, which holds only the {@link KeyspaceTails}
 */
public record HistoryPage(long from, long until, Bytes changes, boolean isTails) {
  private static final int FORMAT = 1;

  /** Earlier releases reject this format, and keep the pages that they have read before it. */
  private static final int TAILS_FORMAT = 2;

  /** Creates a page that has every change in its range. */
  public HistoryPage(long from, long until, Bytes changes) {
    this(from, until, changes, false);
  }

  public boolean isEmpty() {
    return from >= until;
  }

  public Bytes encode() {
    return new BinaryWriter()
        .octet(isTails ? TAILS_FORMAT : FORMAT)
        .number(from)
        .number(until)
        .bytes(changes)
        .finish();
  }

  /** Decodes a page. Throws INVALID_ARGUMENT or FORMAT_TOO_NEW if the input is not valid. */
  public static HistoryPage decode(Bytes input) {
    BinaryReader in = new BinaryReader(input, "history page");
    in.format(TAILS_FORMAT);
    HistoryPage page =
        new HistoryPage(
            in.number(),
            in.number(),
            in.bytes("changes", in.remaining()),
            input.byteAt(0) == TAILS_FORMAT);
    in.end();
    return page;
  }
}
