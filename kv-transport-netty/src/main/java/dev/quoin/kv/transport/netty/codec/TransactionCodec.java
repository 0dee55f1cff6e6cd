package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.ArrayList;
import java.util.List;

/**
 * Transactions as bytes. The types go on where those of {@code UpdateCodec} end. Only a node whose
 * {@link Welcome} has the feature {@code TRANSACTIONS} knows them.
 *
 * <pre>
 *  request              fields
 *  22 transact          checks, what is done if they hold, what is done if not: how many (varint),
 *                       and each
 *
 *  check                fields
 *  1 unchanged          keyspace, key (bytes), maybe a version
 *  2 range unchanged    keyspace, range, how many entries (varint of 64 bits), digest (8 bytes)
 *
 *  response
 *  19 transacted        0, or 1 + which check did not hold, from 0 (varint);
 *                       how many responses (varint), each: type and fields
 * </pre>
 *
 * What is done is written as the parts of a request of type many, and is answered as those are.
 */
final class TransactionCodec {
  static final int TRANSACT = 22;
  static final int TRANSACTED = 19;

  private static final int UNCHANGED = 1;
  private static final int RANGE_UNCHANGED = 2;

  /** The shortest check: its form, an empty keyspace, an empty key, no version. */
  private static final int LEAST_CHECK_BYTES = 4;

  private TransactionCodec() {}

  static void write(FrameWriter out, Request.Transact request) {

    out.varInt(request.checks().size());
    for (Check check : request.checks()) {
      write(out, check);
    }
    RequestCodec.writeParts(out, request.then());
    RequestCodec.writeParts(out, request.otherwise());
  }

  private static void write(FrameWriter out, Check check) {
    if (check instanceof Check.Unchanged one) {
      out.unsignedByte(UNCHANGED);
      out.name(one.keyspace());
      out.bytes(one.key());
      ValueCodec.writeMaybe(out, one.version());
    } else if (check instanceof Check.RangeUnchanged several) {
      out.unsignedByte(RANGE_UNCHANGED);
      out.name(several.keyspace());
      ValueCodec.write(out, several.range());
      out.varLong(several.count());
      out.fixedLong(several.digest());
    }
  }

  static Request transact(FrameReader in) {
    int count = in.count(LEAST_CHECK_BYTES, "number of checks");
    List<Check> checks = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      checks.add(check(in));
    }
    List<Request> then = RequestCodec.readParts(in);
    List<Request> otherwise = RequestCodec.readParts(in);
    try {
      return new Request.Transact(checks, then, otherwise);
    } catch (IllegalArgumentException e) {
      throw Frame.malformed(String.valueOf(e.getMessage()));
    }
  }

  private static Check check(FrameReader in) {
    int form = in.unsignedByte();
    return switch (form) {
      case UNCHANGED -> new Check.Unchanged(in.name(), in.bytes(), ValueCodec.maybeVersion(in));
      case RANGE_UNCHANGED ->
          new Check.RangeUnchanged(in.name(), ValueCodec.range(in), in.varLong(), in.fixedLong());
      default -> throw Frame.malformed("form of a check: " + form + " (expected: 1 or 2)");
    };
  }

  static void write(FrameWriter out, Response.Transacted response) {
    out.unsignedByte(TRANSACTED);
    out.varInt(response.failedCheck() + 1);
    ResponseCodec.writeParts(out, response.responses());
  }

  static Response transacted(FrameReader in) {
    int failedCheck = in.varInt() - 1;
    if (failedCheck < Response.Transacted.SUCCEEDED) {
      throw Frame.malformed("failed check: " + failedCheck + " (expected: >= 0)");
    }
    return new Response.Transacted(failedCheck, ResponseCodec.readParts(in));
  }
}
