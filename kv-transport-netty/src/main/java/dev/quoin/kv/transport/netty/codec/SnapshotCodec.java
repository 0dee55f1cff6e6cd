package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.internal.wire.KindTable;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;

/**
 * Encodes the messages for snapshots.
 *
 * <pre>
 * request              fields
 * 30 open snapshot     count (varint), then for each: keyspace, range; lifetime in ms (64-bit varint)
 * 31 read snapshot     snapshot (bytes), then type and fields of a get all, get expiry, scan or count
 * 32 close snapshot    snapshot (bytes)
 *
 * response             fields
 * 23 snapshot opened   snapshot (bytes)
 * </pre>
 */
final class SnapshotCodec {
  /** An empty name and an unbounded range. */
  private static final int MIN_PART_BYTES = 2;

  private SnapshotCodec() {}

  static void addRequests(KindTable<Request, FrameWriter, FrameReader> kinds) {
    kinds.add(
        30,
        Request.OpenSnapshot.class,
        (out, open) -> out.list(open.parts(), SnapshotCodec::write).varLong(open.lifetimeMillis()),
        in ->
            new Request.OpenSnapshot(
                in.keyList(MIN_PART_BYTES, "number of ranges", SnapshotCodec::part), in.varLong()));
    kinds.add(
        31,
        Request.ReadSnapshot.class,
        (out, read) -> RequestCodec.write(out.bytes(read.snapshot()), read.read()),
        in -> new Request.ReadSnapshot(in.bytes(), RequestCodec.readQuery(in)));
    kinds.add(
        32,
        Request.CloseSnapshot.class,
        (out, close) -> out.bytes(close.snapshot()),
        in -> new Request.CloseSnapshot(in.bytes()));
  }

  static void addResponses(KindTable<Response, FrameWriter, FrameReader> kinds) {
    kinds.add(
        23,
        Response.SnapshotOpened.class,
        (out, opened) -> out.bytes(opened.snapshot()),
        in -> new Response.SnapshotOpened(in.bytes()));
  }

  private static void write(FrameWriter out, Request.OpenSnapshot.Part part) {
    ValueCodec.write(out.name(part.keyspace()), part.range());
  }

  private static Request.OpenSnapshot.Part part(FrameReader in) {
    return new Request.OpenSnapshot.Part(in.name(), ValueCodec.range(in));
  }
}
