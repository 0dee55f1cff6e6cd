package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.List;

/**
 * Encodes the messages for near caches, which require {@link Feature#NEAR_CACHES}.
 *
 * <pre>
 * request          fields
 * 33 load          keyspace, key
 * 34 revalidate    keyspace, count (varint), ranges, token (bytes)
 *
 * response         fields
 * 24 loaded        0, or 1 and the entry; lifetime in ms (64-bit varint)
 * 25 invalidated   token (bytes), count (varint), ranges, count (varint), keys, all (0 or 1)
 * </pre>
 */
final class NearCacheCodec {
  static final int LOAD = 33;
  static final int REVALIDATE = 34;
  static final int LOADED = 24;
  static final int INVALIDATED = 25;

  private NearCacheCodec() {}

  static void write(FrameWriter out, Request.Revalidate request) {
    out.name(request.name());
    write(out, request.ranges());
    out.bytes(request.token());
  }

  static Request revalidate(FrameReader in) {
    return new Request.Revalidate(in.name(), ranges(in), in.bytes());
  }

  static void write(FrameWriter out, Response.Loaded loaded) {
    Entry entry = loaded.entry();
    out.unsignedByte(LOADED);
    out.unsignedByte(entry == null ? 0 : 1);
    if (entry != null) {
      ValueCodec.write(out, entry);
    }
    out.varLong(loaded.lifetimeMillis());
  }

  static Response loaded(FrameReader in) {
    return new Response.Loaded(
        ValueCodec.flag(in, "entry presence flag") ? ValueCodec.entry(in) : null, in.varLong());
  }

  static void write(FrameWriter out, Response.Invalidated response) {
    out.unsignedByte(INVALIDATED);
    out.bytes(response.token());
    write(out, response.ranges());
    out.varInt(response.keys().size());
    response.keys().forEach(out::bytes);
    out.unsignedByte(response.all() ? 1 : 0);
  }

  static Response invalidated(FrameReader in) {
    return new Response.Invalidated(
        in.bytes(),
        ranges(in),
        in.list(1, "number of keys", FrameReader::bytes),
        ValueCodec.flag(in, "all flag"));
  }

  private static void write(FrameWriter out, List<KeyRange> ranges) {
    out.varInt(ranges.size());
    ranges.forEach(range -> ValueCodec.write(out, range));
  }

  private static List<KeyRange> ranges(FrameReader in) {
    return in.list(1, "number of ranges", ValueCodec::range);
  }
}
