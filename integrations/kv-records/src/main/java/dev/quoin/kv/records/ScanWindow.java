package dev.quoin.kv.records;

import static java.util.Objects.requireNonNull;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A range of index entries or rows, a direction, and how far a reader has come.
 *
 * @param last the position of the last row that was returned, or null at the start
 */
record ScanWindow(KeyRange range, boolean isReverse, @Nullable Position last) {
  private static final byte TOKEN_FORMAT = 1;
  private static final int TOKEN_HEADER_BYTES = 1 + 2 * Integer.BYTES;
  private static final Comparator<Position> ASCENDING =
      Comparator.comparing(Position::key).thenComparing(Position::id);

  /** The key of an entry and its row. Duplicates in a unique index differ only in the row. */
  record Position(Bytes key, Bytes id) {}

  Comparator<Position> order() {
    return isReverse ? ASCENDING.reversed() : ASCENDING;
  }

  ScanWindow after(Position position) {
    return new ScanWindow(range, isReverse, position);
  }

  boolean isAhead(Position position) {
    return last == null || order().compare(position, last) > 0;
  }

  /**
   * Returns a scan of the next entries. It also includes the last key, which may have a further
   * row.
   */
  Scan scan(long count) {
    Scan scan = Scan.range(range).limit(count);
    if (last != null) {
      scan =
          scan.limit(count + 1)
              .within(
                  isReverse
                      ? new KeyRange(range.from(), KeyRange.after(last.key))
                      : new KeyRange(last.key, range.to()));
    }
    return isReverse ? scan.reversed() : scan;
  }

  /**
   * Returns the Base64url encoding of a format byte, a CRC32C of the query and the position, the
   * length of the position's key, that key, and the row's ID.
   */
  String token(Position position) {
    CRC32C checksum = new CRC32C();
    checksum.update(isReverse ? 1 : 0);
    for (Bytes field :
        List.<Bytes>of(
            requireNonNull(range.from()), requireNonNull(range.to()), position.key, position.id)) {
      checksum.update(field.length());
      checksum.update(field.asByteBuffer());
    }
    Bytes both = position.key.concat(position.id);
    ByteBuffer bytes = ByteBuffer.allocate(TOKEN_HEADER_BYTES + both.length());
    bytes
        .put(TOKEN_FORMAT)
        .putInt((int) checksum.getValue())
        .putInt(position.key.length())
        .put(both.asByteBuffer());
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
  }

  /** Returns the rest of this window after a token, or null if the token does not belong to it. */
  @Nullable ScanWindow resume(String token) {
    try {
      byte[] array = Base64.getUrlDecoder().decode(token);
      int keyEnd = TOKEN_HEADER_BYTES + ByteBuffer.wrap(array).getInt(1 + Integer.BYTES);
      Bytes bytes = Bytes.copyOf(array);
      Position position =
          new Position(bytes.slice(TOKEN_HEADER_BYTES, keyEnd), bytes.slice(keyEnd, array.length));
      // Any caller can compute the checksum, so it is the range that confines a token.
      return range.contains(position.key) && token(position).equals(token) ? after(position) : null;
    } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
      return null;
    }
  }
}
