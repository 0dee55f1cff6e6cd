package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.internal.wire.KindTable;
import dev.quoin.kv.spi.message.Response;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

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
 * 23                   snapshots: see {@code SnapshotCodec}
 * 24, 25               near caches: see {@code NearCacheCodec}
 * </pre>
 *
 * An error code is encoded as its {@link ErrorCode#number}. The outcomes are 0 not applied, 1 in
 * doubt and 2 partial. {@code ValueCodec} defines the encoding of entries and versions.
 */
public final class ResponseCodec {
  private static final int FOUND = 4;
  private static final int WRITTEN = 7;
  private static final int FAILED = 12;
  private static final int SEEN = 13;

  /** The responses that cannot be one part of another. */
  private static final Set<Class<?>> WHOLE =
      Set.of(
          Response.Many.class,
          Response.Seen.class,
          Response.Transacted.class,
          Response.Changes.class);

  private static final ErrorCode[] CODES = codesByNumber();

  static final KindTable<Response, FrameWriter, FrameReader> KINDS = kinds();

  private ResponseCodec() {}

  private static KindTable<Response, FrameWriter, FrameReader> kinds() {
    KindTable<Response, FrameWriter, FrameReader> kinds =
        new KindTable<>(Response.class, FrameWriter::unsignedByte);
    kinds.addEmpty(1, Response.Done.class, Response.Done.INSTANCE);
    kinds.addIf(
        30,
        Response.Described.class,
        described -> described.status() != null,
        (out, described) -> {
          writeDescribed(out, described);
          ClusterCodec.write(out, Objects.requireNonNull(described.status()));
        },
        in -> new Response.Described(readDescribed(in).facts(), ClusterCodec.status(in)));
    kinds.add(
        2, Response.Described.class, ResponseCodec::writeDescribed, ResponseCodec::readDescribed);
    kinds.add(
        3,
        Response.Names.class,
        (out, names) -> out.list(names.names(), FrameWriter::text),
        in -> new Response.Names(in.list(1, "number of names", FrameReader::text)));
    kinds.add(
        FOUND,
        Response.Found.class,
        (out, found) -> writeOptional(out, found.entry()),
        ResponseCodec::readFound);
    kinds.add(
        5,
        Response.Entries.class,
        (out, entries) -> ValueCodec.writeEntries(out, entries.entries()),
        in -> new Response.Entries(ValueCodec.entries(in)));
    kinds.add(
        6,
        Response.Page.class,
        (out, page) -> {
          ValueCodec.writeEntries(out, page.entries());
          out.flag(page.more());
        },
        in -> new Response.Page(ValueCodec.entries(in), ValueCodec.flag(in, "more-pages flag")));
    kinds.add(
        WRITTEN,
        Response.Written.class,
        (out, written) -> ValueCodec.write(out, written.version()),
        ResponseCodec::readWritten);
    kinds.add(
        8,
        Response.ConditionFailed.class,
        (out, failed) -> ValueCodec.writeOptional(out, failed.found()),
        in -> new Response.ConditionFailed(ValueCodec.optionalVersion(in)));
    kinds.addIf(
        26,
        Response.Counted.class,
        counted -> counted.bytes() != 0,
        (out, counted) -> out.varLong(counted.count()).varLong(counted.bytes()),
        in -> new Response.Counted(in.varLong(), in.varLong()));
    kinds.add(
        9,
        Response.Counted.class,
        (out, counted) -> out.varLong(counted.count()),
        in -> new Response.Counted(in.varLong()));
    kinds.add(
        10,
        Response.Removed.class,
        (out, removed) -> out.varLong(removed.count()).flag(removed.more()),
        in -> new Response.Removed(in.varLong(), ValueCodec.flag(in, "more-to-remove flag")));
    kinds.add(
        11,
        Response.Many.class,
        (out, many) -> writeParts(out, many.responses()),
        in -> new Response.Many(readParts(in)));
    kinds.add(FAILED, Response.Failed.class, ResponseCodec::writeFailed, ResponseCodec::readFailed);
    kinds.add(
        SEEN,
        Response.Seen.class,
        (out, seen) -> write(out.bytes(seen.token()), seen.response()),
        ResponseCodec::readSeen);
    ClusterCodec.addResponses(kinds);
    UpdateCodec.addResponses(kinds);
    TransactionCodec.addResponses(kinds);
    WatchCodec.addResponses(kinds);
    SnapshotCodec.addResponses(kinds);
    NearCacheCodec.addResponses(kinds);
    return kinds;
  }

  /** Writes the body of a response frame. The responses to a get and a put skip the table. */
  public static void write(FrameWriter out, Response response) {
    if (response instanceof Response.Found found) {
      writeOptional(out.unsignedByte(FOUND), found.entry());
    } else if (response instanceof Response.Written written) {
      ValueCodec.write(out.unsignedByte(WRITTEN), written.version());
    } else {
      KINDS.write(out, response);
    }
  }

  static void writeParts(FrameWriter out, List<Response> parts) {
    out.varInt(parts.size());
    for (Response part : parts) {
      if (WHOLE.contains(part.getClass())) {
        throw new IllegalArgumentException(
            "a nested response cannot be " + part.getClass().getSimpleName());
      }
      write(out, part);
    }
  }

  /** Reads a response, which must fill the rest of the frame. */
  public static Response read(FrameReader in) {
    Response response = readTopLevel(in, in.unsignedByte());
    in.expectEnd();
    return response;
  }

  private static Response.Seen readSeen(FrameReader in) {
    Bytes token = in.bytes();
    int type = in.unsignedByte();
    if (type == SEEN) {
      throw cannotBeNested(type);
    }
    return new Response.Seen(readTopLevel(in, type), token);
  }

  private static Response readTopLevel(FrameReader in, int type) {
    if (type == FAILED) {
      throw Frame.malformed(
          "a failed response is valid only in a frame of kind 3 or as a nested response");
    }
    return read(in, type);
  }

  private static Response read(FrameReader in, int type) {
    return switch (type) {
      case FOUND -> readFound(in);
      case WRITTEN -> readWritten(in);
      default -> KINDS.read(in, type, text -> Frame.malformed("response type: " + text));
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

  static void writeOptional(FrameWriter out, @Nullable Entry entry) {
    out.flag(entry != null);
    if (entry != null) {
      ValueCodec.write(out, entry);
    }
  }

  static @Nullable Entry optionalEntry(FrameReader in) {
    return ValueCodec.flag(in, "entry presence flag") ? ValueCodec.entry(in) : null;
  }

  private static void writeDescribed(FrameWriter out, Response.Described described) {
    out.varInt(described.facts().size());
    described.facts().forEach((name, fact) -> out.text(name).text(fact));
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

  private static Response.Found readFound(FrameReader in) {
    Entry entry = optionalEntry(in);
    return entry == null ? Response.Found.NOTHING : new Response.Found(entry);
  }

  private static Response.Written readWritten(FrameReader in) {
    return new Response.Written(ValueCodec.version(in));
  }

  static List<Response> readParts(FrameReader in) {
    return in.list(1, "number of responses", ResponseCodec::readPart);
  }

  /** Checks the type before it reads any field, so that a frame cannot nest without a bound. */
  private static Response readPart(FrameReader in) {
    int type = in.unsignedByte();
    if (KINDS.isOneOf(type, WHOLE)) {
      throw cannotBeNested(type);
    }
    return read(in, type);
  }

  private static KvException cannotBeNested(int type) {
    return Frame.malformed("response type: " + type + " cannot be nested");
  }

  private static Response.Described readDescribed(FrameReader in) {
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
