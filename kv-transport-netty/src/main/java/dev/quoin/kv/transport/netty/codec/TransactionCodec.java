package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.internal.wire.KindTable;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.List;

/**
 * Encodes transactions.
 *
 * <pre>
 * request              fields
 * 22 transact          three lists, each a count (varint) and its elements: the checks, the
 *                      requests to run if all checks hold, and the requests to run otherwise
 *
 * check                fields
 * 1 unchanged          keyspace, key (bytes), optional version
 * 2 range unchanged    keyspace, range, entry count (64-bit varint), digest (8 bytes)
 * 3 counter between    keyspace, key (bytes), least and greatest value (8 bytes each, signed);
 *                      requires the feature {@code COUNTER_CHECKS}
 *
 * response             fields
 * 19 transacted        0 on success, or 1 + the index of the failed check (varint);
 *                      response count (varint), then for each: type and fields
 * </pre>
 *
 * The nested requests and responses are encoded like those of type many.
 */
final class TransactionCodec {
  private static final int UNCHANGED = 1;
  private static final int RANGE_UNCHANGED = 2;
  private static final int COUNTER_BETWEEN = 3;

  /** The minimum encoded size of a check: a tag, an empty keyspace and key, and no version. */
  private static final int MIN_CHECK_BYTES = 4;

  private TransactionCodec() {}

  static void addRequests(KindTable<Request, FrameWriter, FrameReader> kinds) {
    kinds.add(22, Request.Transact.class, TransactionCodec::write, TransactionCodec::transact);
  }

  static void addResponses(KindTable<Response, FrameWriter, FrameReader> kinds) {
    kinds.add(
        19,
        Response.Transacted.class,
        (out, transacted) ->
            ResponseCodec.writeParts(
                out.varInt(transacted.failedCheck() + 1), transacted.responses()),
        TransactionCodec::transacted);
  }

  private static void write(FrameWriter out, Request.Transact request) {
    out.list(request.checks(), TransactionCodec::write);
    RequestCodec.writeParts(out, request.then());
    RequestCodec.writeParts(out, request.otherwise());
  }

  private static void write(FrameWriter out, Check check) {
    if (check instanceof Check.Unchanged one) {
      out.unsignedByte(UNCHANGED);
      out.name(one.keyspace());
      out.bytes(one.key());
      ValueCodec.writeOptional(out, one.version());
    } else if (check instanceof Check.RangeUnchanged several) {
      out.unsignedByte(RANGE_UNCHANGED);
      out.name(several.keyspace());
      ValueCodec.write(out, several.range());
      out.varLong(several.count());
      out.fixedLong(several.digest());
    } else if (check instanceof Check.CounterBetween counter) {
      out.unsignedByte(COUNTER_BETWEEN);
      out.name(counter.keyspace());
      out.bytes(counter.key());
      out.fixedLong(counter.min());
      out.fixedLong(counter.max());
    }
  }

  private static Request.Transact transact(FrameReader in) {
    List<Check> checks = in.keyList(MIN_CHECK_BYTES, "number of checks", TransactionCodec::check);
    List<Request> then = RequestCodec.readParts(in);
    List<Request> otherwise = RequestCodec.readParts(in);
    try {
      return new Request.Transact(checks, then, otherwise);
    } catch (IllegalArgumentException e) {
      throw Frame.malformed(String.valueOf(e.getMessage()));
    }
  }

  private static Check check(FrameReader in) {
    int tag = in.unsignedByte();
    return switch (tag) {
      case UNCHANGED -> new Check.Unchanged(in.name(), in.bytes(), ValueCodec.optionalVersion(in));
      case RANGE_UNCHANGED ->
          new Check.RangeUnchanged(in.name(), ValueCodec.range(in), in.varLong(), in.fixedLong());
      case COUNTER_BETWEEN ->
          new Check.CounterBetween(in.name(), in.bytes(), in.fixedLong(), in.fixedLong());
      default -> throw Frame.malformed("check type: " + tag + " (expected: 1 to 3)");
    };
  }

  private static Response.Transacted transacted(FrameReader in) {
    int failedCheck = in.varInt() - 1;
    if (failedCheck < Response.Transacted.SUCCEEDED) {
      throw Frame.malformed("failed check index: " + failedCheck + " (expected: >= 0)");
    }
    return new Response.Transacted(failedCheck, ResponseCodec.readParts(in));
  }
}
