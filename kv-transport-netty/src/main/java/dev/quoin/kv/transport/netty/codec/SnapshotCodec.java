package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.spi.message.Request;

/**
 * Encodes the messages for snapshots, which require {@link Feature#SNAPSHOTS}.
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
  static final int OPEN = 30;
  static final int READ = 31;
  static final int CLOSE = 32;
  static final int OPENED = 23;

  /** An empty name and an unbounded range. */
  private static final int MIN_PART_BYTES = 2;

  private SnapshotCodec() {}

  static void write(FrameWriter out, Request request) {
    if (request instanceof Request.OpenSnapshot open) {
      out.varInt(open.parts().size());
      for (Request.OpenSnapshot.Part part : open.parts()) {
        out.name(part.keyspace());
        ValueCodec.write(out, part.range());
      }
      out.varLong(open.lifetimeMillis());
    } else if (request instanceof Request.ReadSnapshot read) {
      out.bytes(read.snapshot());
      RequestCodec.write(out, read.read());
    } else {
      out.bytes(((Request.CloseSnapshot) request).snapshot());
    }
  }

  static Request read(FrameReader in, int type) {
    return switch (type) {
      case OPEN ->
          new Request.OpenSnapshot(
              in.list(
                  MIN_PART_BYTES,
                  "number of ranges",
                  part -> new Request.OpenSnapshot.Part(part.name(), ValueCodec.range(part))),
              in.varLong());
      case READ -> new Request.ReadSnapshot(in.bytes(), RequestCodec.readQuery(in));
      default -> new Request.CloseSnapshot(in.bytes());
    };
  }
}
