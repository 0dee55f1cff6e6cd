package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.Response;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Encodes and decodes the bodies of {@link Frame#ANSWER} frames (left) and {@link Frame#FAILURE}
 * frames (right).
 *
 * <pre>
 * +------+------- … -+      +------------+---------+---------+
 * | type | fields    |      | error code | outcome | message |
 * +------+------- … -+      | varint     | byte    | text    |
 *                           +------------+---------+---------+
 * type                 fields
 *  1 done
 *  2 described         count (varint), then for each: name, value (texts)
 *  3 names             count (varint), names (texts)
 *  4 found             0, or 1 followed by the entry
 *  5 entries           entries
 *  6 page              entries, more (0 or 1)
 *  7 written           version
 *  8 condition failed  0, or 1 followed by the current version
 *  9 counted           count (64-bit varint)
 * 10 removed           count (64-bit varint), more (0 or 1)
 * 11 many              count (varint), then for each: type and fields (not many or seen)
 * 12 failed            the same fields as a failure frame; only inside many
 * 13 seen              read token (bytes), then type and fields (not seen or failed)
 * 14 to 16, 21, 22     cluster administration: see {@code ClusterCodec}
 * 17, 18               expiry and updates: see {@code UpdateCodec}
 * 19                   transactions: see {@code TransactionCodec}
 * 20                   watches: see {@code WatchCodec}
 * </pre>
 *
 * An error code is encoded as its {@link ErrorCode#number}. The outcomes are 0 not applied, 1 in
 * doubt and 2 partial. {@code ValueCodec} defines the encoding of entries and versions.
 */
public final class ResponseCodec {
  private static final int DONE = 1;
  private static final int DESCRIBED = 2;
  private static final int NAMES = 3;
  private static final int FOUND = 4;
  private static final int ENTRIES = 5;
  private static final int PAGE = 6;
  private static final int WRITTEN = 7;
  private static final int CONDITION_FAILED = 8;
  private static final int COUNTED = 9;
  private static final int REMOVED = 10;
  private static final int MANY = 11;
  private static final int FAILED = 12;
  private static final int SEEN = 13;

  private static final ErrorCode[] CODES = codesByNumber();

  private ResponseCodec() {}

  /** Writes the body of a response frame. */
  public static void write(FrameWriter out, Response response) {
    if (response instanceof Response.Seen seen) {
      out.unsignedByte(SEEN);
      out.bytes(seen.token());
      writeTopLevel(out, seen.response());
    } else {
      writeTopLevel(out, response);
    }
  }

  private static void writeTopLevel(FrameWriter out, Response response) {
    if (response instanceof Response.Many many) {
      out.unsignedByte(MANY);
      writeParts(out, many.responses());
    } else if (response instanceof Response.Transacted transacted) {
      TransactionCodec.write(out, transacted);
    } else if (response instanceof Response.Changes changes) {
      WatchCodec.write(out, changes);
    } else {
      writePart(out, response);
    }
  }

  static void writeParts(FrameWriter out, List<Response> parts) {
    out.varInt(parts.size());
    for (Response part : parts) {
      writePart(out, part);
    }
  }

  /** Reads a response, which must fill the rest of the frame. */
  public static Response read(FrameReader in) {
    int type = in.unsignedByte();
    Response response = type == SEEN ? readSeen(in) : readTopLevel(in, type);
    in.expectEnd();
    return response;
  }

  private static Response readSeen(FrameReader in) {
    Bytes token = in.bytes();
    return new Response.Seen(readTopLevel(in, in.unsignedByte()), token);
  }

  private static Response readTopLevel(FrameReader in, int type) {
    if (type == FAILED) {
      throw Frame.malformed(
          "a failed response is valid only in a frame of kind 3 or as a nested response");
    }
    return switch (type) {
      case MANY -> new Response.Many(readParts(in));
      case TransactionCodec.TRANSACTED -> TransactionCodec.transacted(in);
      case WatchCodec.CHANGES -> WatchCodec.changes(in);
      default -> readPart(in, type);
    };
  }

  /** Writes the body of a failure frame. */
  public static void writeFailure(FrameWriter out, KvException failure) {
    writeFailed(out, Response.Failed.of(failure));
  }

  /** Reads a failure, which must fill the rest of the frame. */
  public static KvException readFailure(FrameReader in) {
    Response.Failed failed = readFailed(in);
    in.expectEnd();
    return failed.toException();
  }

  /** Returns the error code with the given number, or INTERNAL if this version does not know it. */
  static ErrorCode code(int number) {
    return number > 0 && number < CODES.length ? CODES[number] : ErrorCode.INTERNAL;
  }

  private static void writePart(FrameWriter out, Response response) {
    if (response instanceof Response.Found found) {
      Entry entry = found.entry();
      out.unsignedByte(FOUND);
      out.unsignedByte(entry == null ? 0 : 1);
      if (entry != null) {
        ValueCodec.write(out, entry);
      }
    } else if (response instanceof Response.Written written) {
      out.unsignedByte(WRITTEN);
      ValueCodec.write(out, written.version());
    } else if (response instanceof Response.Done) {
      out.unsignedByte(DONE);
    } else if (response instanceof Response.Counted counted) {
      out.unsignedByte(COUNTED);
      out.varLong(counted.count());
    } else if (response instanceof Response.ConditionFailed failed) {
      out.unsignedByte(CONDITION_FAILED);
      ValueCodec.writeOptional(out, failed.found());
    } else if (response instanceof Response.Page page) {
      out.unsignedByte(PAGE);
      ValueCodec.writeEntries(out, page.entries());
      out.unsignedByte(page.more() ? 1 : 0);
    } else if (response instanceof Response.Entries entries) {
      out.unsignedByte(ENTRIES);
      ValueCodec.writeEntries(out, entries.entries());
    } else if (response instanceof Response.Removed removed) {
      out.unsignedByte(REMOVED);
      out.varLong(removed.count());
      out.unsignedByte(removed.more() ? 1 : 0);
    } else if (response instanceof Response.Updated updated) {
      UpdateCodec.write(out, updated);
    } else if (response instanceof Response.Lifetime lifetime) {
      UpdateCodec.write(out, lifetime);
    } else if (response instanceof Response.Failed failed) {
      out.unsignedByte(FAILED);
      writeFailed(out, failed);
    } else {
      writeTexts(out, response);
    }
  }

  private static void writeTexts(FrameWriter out, Response response) {
    if (response instanceof Response.Described described) {
      out.unsignedByte(DESCRIBED);
      out.varInt(described.facts().size());
      described
          .facts()
          .forEach(
              (name, fact) -> {
                out.text(name);
                out.text(fact);
              });
    } else if (response instanceof Response.Names names) {
      out.unsignedByte(NAMES);
      out.varInt(names.names().size());
      names.names().forEach(out::text);
    } else {
      ClusterCodec.write(out, response);
    }
  }

  private static void writeFailed(FrameWriter out, Response.Failed failed) {
    out.varInt(failed.code().number());
    out.unsignedByte(
        switch (failed.outcome()) {
          case NOT_APPLIED -> 0;
          case IN_DOUBT -> 1;
          case PARTIAL -> 2;
        });
    out.text(failed.message());
  }

  private static Response readPart(FrameReader in, int type) {
    return switch (type) {
      case FOUND -> {
        boolean present = ValueCodec.flag(in, "entry presence flag");
        yield present ? new Response.Found(ValueCodec.entry(in)) : Response.Found.NOTHING;
      }
      case WRITTEN -> new Response.Written(ValueCodec.version(in));
      case DONE -> Response.Done.INSTANCE;
      case COUNTED -> new Response.Counted(in.varLong());
      case CONDITION_FAILED -> new Response.ConditionFailed(ValueCodec.optionalVersion(in));
      case PAGE ->
          new Response.Page(ValueCodec.entries(in), ValueCodec.flag(in, "more-pages flag"));
      case ENTRIES -> new Response.Entries(ValueCodec.entries(in));
      case REMOVED ->
          new Response.Removed(in.varLong(), ValueCodec.flag(in, "more-to-remove flag"));
      case DESCRIBED -> readDescribed(in);
      case NAMES -> new Response.Names(in.list(1, "number of names", FrameReader::text));
      case FAILED -> readFailed(in);
      case UpdateCodec.UPDATED -> UpdateCodec.updated(in);
      case UpdateCodec.LIFETIME -> UpdateCodec.lifetime(in);
      default -> ClusterCodec.readResponse(in, type);
    };
  }

  static List<Response> readParts(FrameReader in) {
    return in.list(1, "number of responses", part -> readPart(part, part.unsignedByte()));
  }

  private static Response readDescribed(FrameReader in) {
    int count = in.count(2, "number of facts");
    Map<String, String> facts = new LinkedHashMap<>();
    for (int i = 0; i < count; i++) {
      facts.put(in.text(), in.text());
    }
    return new Response.Described(facts);
  }

  private static Response.Failed readFailed(FrameReader in) {
    ErrorCode code = code(in.varInt());
    int outcome = in.unsignedByte();
    return switch (outcome) {
      case 0 -> new Response.Failed(code, Outcome.NOT_APPLIED, in.text());
      case 1 -> new Response.Failed(code, Outcome.IN_DOUBT, in.text());
      case 2 -> new Response.Failed(code, Outcome.PARTIAL, in.text());
      default -> throw Frame.malformed("outcome: " + outcome + " (expected: 0 to 2)");
    };
  }

  private static ErrorCode[] codesByNumber() {
    int highest = 0;
    for (ErrorCode code : ErrorCode.values()) {
      highest = Math.max(highest, code.number());
    }
    ErrorCode[] codes = new ErrorCode[highest + 1];
    Arrays.fill(codes, ErrorCode.INTERNAL);
    for (ErrorCode code : ErrorCode.values()) {
      codes[code.number()] = code;
    }
    return codes;
  }
}
