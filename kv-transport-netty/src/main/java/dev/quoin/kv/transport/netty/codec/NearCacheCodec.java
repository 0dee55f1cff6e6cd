package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.internal.wire.KindTable;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;

/**
 * Encodes the messages for near caches.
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
  private NearCacheCodec() {}

  static void addRequests(KindTable<Request, FrameWriter, FrameReader> kinds) {
    kinds.add(
        33,
        Request.Load.class,
        (out, load) -> out.name(load.keyspace()).bytes(load.key()),
        in -> new Request.Load(in.name(), in.bytes()));
    kinds.add(
        34,
        Request.Revalidate.class,
        (out, request) ->
            out.name(request.name())
                .list(request.ranges(), ValueCodec::write)
                .bytes(request.token()),
        in ->
            new Request.Revalidate(
                in.name(), in.keyList(1, "number of ranges", ValueCodec::range), in.bytes()));
  }

  static void addResponses(KindTable<Response, FrameWriter, FrameReader> kinds) {
    kinds.add(
        24,
        Response.Loaded.class,
        (out, loaded) -> {
          ResponseCodec.writeOptional(out, loaded.entry());
          out.varLong(loaded.lifetimeMillis());
        },
        in -> new Response.Loaded(ResponseCodec.optionalEntry(in), in.varLong()));
    kinds.add(
        25,
        Response.Invalidated.class,
        (out, response) ->
            out.bytes(response.token())
                .list(response.ranges(), ValueCodec::write)
                .list(response.keys(), FrameWriter::bytes)
                .flag(response.all()),
        in ->
            new Response.Invalidated(
                in.bytes(),
                in.list(1, "number of ranges", ValueCodec::range),
                in.list(1, "number of keys", FrameReader::bytes),
                ValueCodec.flag(in, "all flag")));
  }
}
