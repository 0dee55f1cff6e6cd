package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Watches as bytes. The types go on where those of {@code TransactionCodec} end. Only a node whose
 * {@link Welcome} has the feature {@code WATCHES} knows them.
 *
 * <pre>
 *  request      fields
 *  23 watch     keyspace, range, token (bytes), 1 if previous values are to be told, else 0,
 *               how long to wait (varint, milliseconds)
 *
 *  response     fields
 *  20 changes   number of the keyspace (varint), parts: how many (varint), and each
 *
 *  part         group, position (varints of 64 bits), changes: how many (varint), and each
 *  change       position (varint of 64 bits), key (bytes), maybe a value, version,
 *               time (varint of 64 bits, milliseconds since 1970), maybe a previous value,
 *               1 if the entry was removed because its time was up, else 0
 * </pre>
 *
 * A value that may be missing is 0, or 1 and bytes.
 */
final class WatchCodec {
  static final int WATCH = 23;
  static final int CHANGES = 20;

  /** The shortest part: its group, its position, no change. */
  private static final int LEAST_PART_BYTES = 3;

  /** The shortest change: an empty key, no values. */
  private static final int LEAST_CHANGE_BYTES = 8;

  private WatchCodec() {}

  static void write(FrameWriter out, Request.Watch request) {

    out.bytes(request.token());
    out.unsignedByte(request.previous() ? 1 : 0);
    out.varInt(request.waitMillis());
  }

  static Request watch(FrameReader in) {
    String keyspace = in.name();
    var range = ValueCodec.range(in);
    Bytes token = in.bytes();
    boolean previous = isThere(in);
    int wait = in.varInt();
    if (wait < 0) {
      throw Frame.malformed("time to wait: " + wait + " (expected: >= 0)");
    }
    return new Request.Watch(keyspace, range, token, previous, wait);
  }

  static void write(FrameWriter out, Response.Changes response) {
    out.unsignedByte(CHANGES);
    out.varInt(response.keyspace());
    out.varInt(response.parts().size());
    for (Response.Changes.Part part : response.parts()) {
      out.varLong(part.group());
      out.varLong(part.position());
      out.varInt(part.changes().size());
      for (Response.Changed each : part.changes()) {
        out.varLong(each.position());
        out.bytes(each.key());
        writeMaybe(out, each.value());
        ValueCodec.write(out, each.version());
        out.varLong(each.millis());
        writeMaybe(out, each.previous());
        out.unsignedByte(each.isExpiry() ? 1 : 0);
      }
    }
  }

  static Response changes(FrameReader in) {
    int keyspace = in.varInt();
    int count = in.count(LEAST_PART_BYTES, "number of parts");
    List<Response.Changes.Part> parts = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      parts.add(new Response.Changes.Part(in.varLong(), in.varLong(), changed(in)));
    }
    return new Response.Changes(keyspace, parts);
  }

  private static List<Response.Changed> changed(FrameReader in) {
    int count = in.count(LEAST_CHANGE_BYTES, "number of changes");
    List<Response.Changed> changes = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      changes.add(
          new Response.Changed(
              in.varLong(),
              in.bytes(),
              maybeBytes(in),
              ValueCodec.version(in),
              in.varLong(),
              maybeBytes(in),
              isThere(in)));
    }
    return changes;
  }

  private static void writeMaybe(FrameWriter out, @Nullable Bytes value) {
    out.unsignedByte(value == null ? 0 : 1);
    if (value != null) {
      out.bytes(value);
    }
  }

  private static @Nullable Bytes maybeBytes(FrameReader in) {
    return isThere(in) ? in.bytes() : null;
  }

  private static boolean isThere(FrameReader in) {
    int form = in.unsignedByte();
    if (form > 1) {
      throw Frame.malformed("yes or no: " + form + " (expected: 0 or 1)");
    }
    return form == 1;
  }
}
