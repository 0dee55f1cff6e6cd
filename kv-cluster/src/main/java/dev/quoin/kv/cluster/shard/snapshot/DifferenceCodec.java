package dev.quoin.kv.cluster.shard.snapshot;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.cluster.shard.snapshot.DifferencePage.Stored;
import dev.quoin.kv.core.operation.CommandCodec;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Encodes the messages of an incremental snapshot transfer as a format byte followed by the
 * record's fields in order. A page is preceded by its CRC32C, because it determines which keys are
 * deleted. Decoded byte strings are views of the input.
 */
public final class DifferenceCodec {
  private static final int FORMAT = 1;
  private static final int MAX_NAME_BYTES = 64;

  private DifferenceCodec() {}

  public static Bytes encode(Difference difference) {
    BinaryWriter out = new BinaryWriter().octet(FORMAT).number(difference.id());
    out.number(difference.index()).number(difference.bytes());
    return out.list(difference.tables(), out::text).finish();
  }

  public static Difference difference(Bytes input) {
    BinaryReader in = open(input, "difference");
    long id = in.number();
    long index = in.number();
    long bytes = in.number();
    List<String> tables = in.list("tables", from -> from.text("table", MAX_NAME_BYTES));
    in.end();
    return new Difference(id, index, bytes, tables);
  }

  public static Bytes encode(DifferencePage.Location location) {
    return new BinaryWriter()
        .octet(FORMAT)
        .number(location.id())
        .number(location.since())
        .text(location.table())
        .optional(location.after())
        .finish();
  }

  public static DifferencePage.Location location(Bytes input) {
    BinaryReader in = open(input, "snapshot page request");
    long id = in.number();
    long since = in.number();
    String table = in.text("table", MAX_NAME_BYTES);
    DifferencePage.Location location =
        new DifferencePage.Location(
            id, since, table, in.optional("after", CommandCodec.MAX_KEY_BYTES));
    in.end();
    return location;
  }

  public static Bytes encode(DifferencePage page) {
    BinaryWriter out = new BinaryWriter().octet(FORMAT).optional(page.end());
    out.list(page.written(), entry -> out.bytes(entry.key()).bytes(entry.value()));
    out.bytes(page.kept()).number(Integer.toUnsignedLong(page.keptKeys())).number(page.bytes());
    Bytes body = out.finish();
    byte[] checksum = ByteBuffer.allocate(Integer.BYTES).putInt(checksum(body)).array();
    return UnsafeBytes.wrap(checksum).concat(body);
  }

  /** Decodes a page, or throws DAMAGED if its checksum does not match. */
  public static DifferencePage page(Bytes input) {
    int head = Math.min(Integer.BYTES, input.length());
    Bytes body = input.slice(head, input.length());
    if (head < Integer.BYTES || input.asByteBuffer().getInt() != checksum(body)) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED, "snapshot page was corrupted in transit (checksum mismatch)");
    }
    BinaryReader in = open(body, "snapshot page");
    Bytes end = in.optional("end", CommandCodec.MAX_KEY_BYTES);
    // An entry takes at least two bytes, which bounds the allocation for corrupt input.
    int count = in.number("entries", 0, in.remaining() / 2);
    List<Stored> written = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      Bytes key = in.bytes("key", CommandCodec.MAX_KEY_BYTES);
      written.add(new Stored(key, in.bytes("value", in.remaining())));
    }
    Bytes kept = in.bytes("checksums", in.remaining());
    int keptKeys = (int) in.number();
    DifferencePage page = new DifferencePage(end, written, kept, keptKeys, in.number());
    in.end();
    return page;
  }

  private static BinaryReader open(Bytes input, String what) {
    BinaryReader in = new BinaryReader(input, what);
    in.format(FORMAT);
    return in;
  }

  private static int checksum(Bytes body) {
    CRC32C crc = new CRC32C();
    crc.update(body.asByteBuffer());
    return (int) crc.getValue();
  }
}
