package dev.quoin.kv.resp.codec;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** Writes RESP replies. Methods whose encoding differs between RESP2 and RESP3 take the version. */
public final class RespWriter {
  private static final byte[] OK = "+OK\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] NULL2 = "$-1\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] NO_ARRAY2 = "*-1\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] NULL3 = "_\r\n".getBytes(StandardCharsets.US_ASCII);

  /** The maximum length of a header: type byte, sign, 19 digits and CRLF. */
  private static final int MAX_HEADER_BYTES = 23;

  private static final int CRLF = '\r' << 8 | '\n';

  private RespWriter() {}

  public static void ok(ByteBuf out) {
    out.writeBytes(OK);
  }

  /** Writes a simple string, which must not contain line breaks. */
  public static void status(ByteBuf out, String text) {
    out.writeByte('+').writeCharSequence(text, StandardCharsets.UTF_8);
    out.writeShort(CRLF);
  }

  /** Writes an error, replacing line breaks with spaces. */
  public static void error(ByteBuf out, String text) {
    out.writeByte('-')
        .writeCharSequence(text.replace('\r', ' ').replace('\n', ' '), StandardCharsets.UTF_8);
    out.writeShort(CRLF);
  }

  public static void integer(ByteBuf out, long number) {
    header(out, ':', number);
  }

  public static void bulk(ByteBuf out, Bytes bytes) {
    bulk(out, UnsafeBytes.array(bytes), UnsafeBytes.offset(bytes), bytes.length());
  }

  public static void bulk(ByteBuf out, String text) {
    byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
    bulk(out, encoded, 0, encoded.length);
  }

  private static void bulk(ByteBuf out, byte[] array, int offset, int length) {
    out.ensureWritable(MAX_HEADER_BYTES + length + 2);
    header(out, '$', length);
    out.writeBytes(array, offset, length);
    out.writeShort(CRLF);
  }

  /** Writes a null bulk string. */
  public static void nullBulk(ByteBuf out, RespVersion session) {
    out.writeBytes(session.isResp3() ? NULL3 : NULL2);
  }

  /** Writes a bulk string, or a null reply if {@code value} is null. */
  public static void bulkOrNull(ByteBuf out, RespVersion session, @Nullable Bytes value) {
    if (value == null) {
      nullBulk(out, session);
    } else {
      bulk(out, value);
    }
  }

  /** Writes a null array. */
  public static void nullArray(ByteBuf out, RespVersion session) {
    out.writeBytes(session.isResp3() ? NULL3 : NO_ARRAY2);
  }

  /** Writes an array header. The caller then writes the elements. */
  public static void array(ByteBuf out, int elements) {
    header(out, '*', elements);
  }

  /** Writes an array of bulk strings. */
  public static void bulks(ByteBuf out, Collection<Bytes> elements) {
    array(out, elements.size());
    elements.forEach(element -> bulk(out, element));
  }

  /** Writes the header of a push message, which is an array in RESP2. */
  public static void push(ByteBuf out, RespVersion session, int elements) {
    header(out, session.isResp3() ? '>' : '*', elements);
  }

  /** Writes a map header. The caller then writes alternating keys and values. */
  public static void map(ByteBuf out, RespVersion session, int pairs) {
    if (session.isResp3()) {
      header(out, '%', pairs);
    } else {
      header(out, '*', 2L * pairs);
    }
  }

  /** Writes one entry of a map. */
  public static void entry(ByteBuf out, String key, String value) {
    bulk(out, key);
    bulk(out, value);
  }

  public static void entry(ByteBuf out, String key, long value) {
    bulk(out, key);
    integer(out, value);
  }

  /** Writes human-readable text: a verbatim string in RESP3, a bulk string in RESP2. */
  public static void verbatim(ByteBuf out, RespVersion session, String text) {
    if (!session.isResp3()) {
      bulk(out, text);
      return;
    }
    byte[] encoded = ("txt:" + text).getBytes(StandardCharsets.UTF_8);
    header(out, '=', encoded.length);
    out.writeBytes(encoded);
    out.writeShort(CRLF);
  }

  private static void header(ByteBuf out, char type, long number) {
    out.ensureWritable(MAX_HEADER_BYTES);
    if (number < 0) {
      out.writeByte(type).writeCharSequence(Long.toString(number), StandardCharsets.US_ASCII);
      out.writeShort(CRLF);
      return;
    }
    int digits = 1;
    for (long left = number; left >= 10; left /= 10) {
      digits++;
    }
    int start = out.writerIndex();
    out.setByte(start, type);
    long left = number;
    for (int at = start + digits; at > start; at--) {
      out.setByte(at, (int) ('0' + left % 10));
      left /= 10;
    }
    out.setShort(start + digits + 1, CRLF);
    out.writerIndex(start + digits + 3);
  }
}
