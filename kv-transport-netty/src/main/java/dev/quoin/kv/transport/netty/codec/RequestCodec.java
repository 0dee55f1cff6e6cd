package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import dev.quoin.kv.internal.wire.KindTable;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import java.util.List;
import java.util.Set;

/**
 * Encodes and decodes requests, which are the body of a {@link Frame#REQUEST} frame.
 *
 * <pre>
 * +---------+------+------- … -+
 * | context | type | fields    |
 * +---------+------+------- … -+
 *
 * type              fields
 *  1 ping
 *  2 describe
 *  3 list keyspaces
 *  4 open session   session (8 bytes)
 *  5 get            keyspace (text), key (bytes), read options
 *  6 get all        keyspace, count (varint), keys (bytes each), read options
 *  7 put            keyspace, key, value (bytes), put options
 *  8 delete         keyspace, key, delete options
 *  9 delete range   keyspace, range
 * 10 batch          keyspace, count (varint), then for each: 1, key, value (put) or 2, key (delete)
 * 11 scan           keyspace, range, flags (1 reverse, 2 keys only, 4 with expiries),
 *                   limit (64-bit varint),
 *                   page size in bytes (varint), pages (varint), read options
 * 12 count          keyspace, range
 * 13 many           count (varint), then for each: type and fields of a get, put, delete or update
 * 14 to 18, 21,
 * 24 to 29          cluster administration: see {@code ClusterCodec}
 * 19, 20            expiry and updates: see {@code UpdateCodec}
 * 22                transactions: see {@code TransactionCodec}
 * 23                watches: see {@code WatchCodec}
 * 30 to 32          snapshots: see {@code SnapshotCodec}
 * 33, 34            near caches: see {@code NearCacheCodec}
 * 35 write all      as for batch
 * </pre>
 *
 * {@code ValueCodec} defines the encoding of options and ranges.
 */
public final class RequestCodec {
  private static final int BATCH_PUT = 1;
  private static final int BATCH_DELETE = 2;
  private static final int BATCH_EXPIRING_PUT = 3;

  private static final int REVERSE = 1;
  private static final int KEYS_ONLY = 2;
  private static final int EXPIRIES = 4;
  private static final int NO_LEASE_ENDS = 8;

  /** The minimum encoded size of a batch write: its tag and an empty key. */
  private static final int MIN_WRITE_BYTES = 2;

  /** The minimum encoded size of a nested request: type, empty keyspace, empty key and options. */
  private static final int MIN_PART_BYTES = 4;

  private static final Set<Class<?>> PARTS =
      Set.of(Request.Get.class, Request.Put.class, Request.Delete.class, Request.Update.class);

  private static final Set<Class<?>> QUERIES =
      Set.of(
          Request.GetAll.class, Request.Scan.class, Request.Count.class, Request.GetExpiry.class);

  private static final int GET = 5;
  private static final int PUT = 7;

  static final KindTable<Request, FrameWriter, FrameReader> KINDS = kinds();

  private RequestCodec() {}

  private static KindTable<Request, FrameWriter, FrameReader> kinds() {
    KindTable<Request, FrameWriter, FrameReader> kinds =
        new KindTable<>(Request.class, FrameWriter::unsignedByte);
    kinds.addEmpty(1, Request.Ping.class, new Request.Ping());
    kinds.addIf(
        40,
        Request.Describe.class,
        Request.Describe::withStatus,
        (out, describe) -> {},
        in -> new Request.Describe(true));
    kinds.add(2, Request.Describe.class, (out, describe) -> {}, in -> new Request.Describe());
    kinds.addEmpty(3, Request.ListKeyspaces.class, new Request.ListKeyspaces());
    kinds.add(
        4,
        Request.OpenSession.class,
        (out, open) -> out.fixedLong(open.session()),
        in -> new Request.OpenSession(in.fixedLong()));
    kinds.add(GET, Request.Get.class, RequestCodec::writeGet, RequestCodec::readGet);
    kinds.add(6, Request.GetAll.class, RequestCodec::writeGetAll, RequestCodec::readGetAll);
    kinds.add(PUT, Request.Put.class, RequestCodec::writePut, RequestCodec::readPut);
    kinds.add(
        8,
        Request.Delete.class,
        (out, delete) ->
            ValueCodec.write(out.name(delete.keyspace()).bytes(delete.key()), delete.options()),
        in -> new Request.Delete(in.name(), in.bytes(), ValueCodec.deleteOptions(in)));
    kinds.add(
        9,
        Request.DeleteRange.class,
        (out, delete) -> ValueCodec.write(out.name(delete.keyspace()), delete.range()),
        in -> new Request.DeleteRange(in.name(), ValueCodec.range(in)));
    kinds.add(10, Request.Batch.class, RequestCodec::writeBatch, RequestCodec::readBatch);
    kinds.add(11, Request.Scan.class, RequestCodec::writeScan, RequestCodec::readScan);
    kinds.addIf(
        36,
        Request.Count.class,
        Request.Count::withBytes,
        (out, count) -> ValueCodec.write(out.name(count.keyspace()), count.range()),
        in -> new Request.Count(in.name(), ValueCodec.range(in), true));
    kinds.add(
        12,
        Request.Count.class,
        (out, count) -> ValueCodec.write(out.name(count.keyspace()), count.range()),
        in -> new Request.Count(in.name(), ValueCodec.range(in)));
    kinds.add(
        13,
        Request.Many.class,
        (out, many) -> writeParts(out, many.requests()),
        in -> new Request.Many(readParts(in)));
    kinds.add(
        35,
        Request.WriteAll.class,
        (out, all) -> writeBatch(out, all.toBatch()),
        in -> Request.WriteAll.of(readBatch(in)));
    ClusterCodec.addRequests(kinds);
    UpdateCodec.addRequests(kinds);
    TransactionCodec.addRequests(kinds);
    WatchCodec.addRequests(kinds);
    SnapshotCodec.addRequests(kinds);
    NearCacheCodec.addRequests(kinds);
    return kinds;
  }

  /** Returns the frame flags for a request with this context. */
  public static int flags(RequestContext context) {
    return ContextCodec.flags(context);
  }

  /** Writes the body of a request frame; {@code flags} must be the result of {@link #flags}. */
  public static void write(
      FrameWriter out, RequestContext context, int flags, long nowNanos, Request request) {
    ContextCodec.write(out, context, flags, nowNanos);
    write(out, request);
  }

  /** Reads the context at the start of a request frame. */
  public static RequestContext readContext(FrameReader in, long nowNanos) {
    return ContextCodec.read(in, nowNanos);
  }

  /** Reads the request that follows the context and fills the rest of the frame. */
  public static Request read(FrameReader in) {
    try {
      Request request = read(in, in.unsignedByte());
      in.expectEnd();
      return request;
    } finally {
      in.endKeys();
    }
  }

  /** Writes a request's type and fields. The two most frequent kinds skip the table. */
  static void write(FrameWriter out, Request request) {
    if (request instanceof Request.Get get) {
      writeGet(out.unsignedByte(GET), get);
    } else if (request instanceof Request.Put put) {
      writePut(out.unsignedByte(PUT), put);
    } else {
      KINDS.write(out, request);
    }
  }

  private static void writeGet(FrameWriter out, Request.Get get) {
    ValueCodec.write(out.name(get.keyspace()).bytes(get.key()), get.options());
  }

  private static void writePut(FrameWriter out, Request.Put put) {
    ValueCodec.write(out.name(put.keyspace()).bytes(put.key()).bytes(put.value()), put.options());
  }

  private static void writeGetAll(FrameWriter out, Request.GetAll request) {
    out.name(request.keyspace()).list(request.keys(), FrameWriter::bytes);
    ValueCodec.write(out, request.options());
  }

  static void writeParts(FrameWriter out, List<Request> parts) {
    out.list(parts, RequestCodec::write);
  }

  private static void writeBatch(FrameWriter out, Request.Batch request) {
    List<Batch.Write> writes = request.batch().writes();
    out.name(request.keyspace()).varInt(writes.size());
    for (Batch.Write write : writes) {
      if (write instanceof Batch.Put put) {
        int expiry = UpdateCodec.tag(put.expiry());
        out.unsignedByte(expiry == UpdateCodec.NEVER ? BATCH_PUT : BATCH_EXPIRING_PUT);
        out.bytes(put.key());
        out.bytes(put.value());
        if (expiry != UpdateCodec.NEVER) {
          out.unsignedByte(expiry);
          UpdateCodec.writeValue(out, put.expiry());
        }
      } else {
        out.unsignedByte(BATCH_DELETE);
        out.bytes(write.key());
      }
    }
  }

  private static void writeScan(FrameWriter out, Request.Scan request) {
    Scan scan = request.scan();
    ValueCodec.write(out.name(request.keyspace()), scan.range());
    out.unsignedByte(
        (scan.isReverse() ? REVERSE : 0)
            | (scan.isKeysOnly() ? KEYS_ONLY : 0)
            | (request.withExpiries() ? EXPIRIES : 0)
            | (request.omitsLeaseEnds() ? NO_LEASE_ENDS : 0));
    out.varLong(scan.limit());
    out.varInt(scan.pageBytes());
    out.varInt(request.pages());
    ValueCodec.write(out, scan.readOptions());
  }

  private static Request read(FrameReader in, int type) {
    return switch (type) {
      case GET -> readGet(in);
      case PUT -> readPut(in);
      default -> KINDS.read(in, type, text -> Frame.malformed("request type: " + text));
    };
  }

  /** Reads the type and fields of a read from a snapshot. */
  static Request readQuery(FrameReader in) {
    return readNested(in, QUERIES, "6, 11, 12 or 19");
  }

  /** Checks the type before it reads any field, so that a frame cannot nest without a bound. */
  private static Request readNested(FrameReader in, Set<Class<?>> allowed, String expected) {
    int type = in.unsignedByte();
    if (!KINDS.isOneOf(type, allowed)) {
      throw Frame.malformed("nested request type: " + type + " (expected: " + expected + ")");
    }
    return read(in, type);
  }

  private static Request.Get readGet(FrameReader in) {
    return new Request.Get(in.name(), in.bytes(), ValueCodec.readOptions(in));
  }

  private static Request.Put readPut(FrameReader in) {
    return new Request.Put(in.name(), in.bytes(), in.bytes(), ValueCodec.putOptions(in));
  }

  private static Request.GetAll readGetAll(FrameReader in) {
    String keyspace = in.name();
    List<Bytes> keys = in.keyList(1, "number of keys", FrameReader::bytes);
    return new Request.GetAll(keyspace, keys, ValueCodec.readOptions(in));
  }

  private static Request.Batch readBatch(FrameReader in) {
    String keyspace = in.name();
    int count = in.keyCount(MIN_WRITE_BYTES, "number of writes");
    Batch.Builder batch = Batch.builder();
    for (int i = 0; i < count; i++) {
      int tag = in.unsignedByte();
      switch (tag) {
        case BATCH_PUT -> batch.put(in.bytes(), in.bytes());
        case BATCH_DELETE -> batch.delete(in.bytes());
        case BATCH_EXPIRING_PUT ->
            batch.put(in.bytes(), in.bytes(), UpdateCodec.expiry(in, in.unsignedByte()));
        default -> throw Frame.malformed("batch write type: " + tag + " (expected: 1 to 3)");
      }
    }
    return new Request.Batch(keyspace, batch.build());
  }

  private static Request.Scan readScan(FrameReader in) {
    String keyspace = in.name();
    KeyRange range = ValueCodec.range(in);
    int tag = in.unsignedByte();
    if (tag > (REVERSE | KEYS_ONLY | EXPIRIES | NO_LEASE_ENDS)) {
      throw Frame.malformed("scan flags: " + tag + " (expected: 0 to 15)");
    }
    long limit = in.varLong();
    int pageBytes = in.varInt();
    int pages = in.varInt();
    if (limit < 0 || pageBytes <= 0 || pages <= 0) {
      throw Frame.malformed(
          "scan limit, page size and page count: %s, %s, %s (expected: >= 0, > 0, > 0)"
              .formatted(limit, pageBytes, pages));
    }
    Scan scan = Scan.range(range).limit(limit).pageBytes(pageBytes);
    scan = (tag & REVERSE) != 0 ? scan.reversed() : scan;
    scan = (tag & KEYS_ONLY) != 0 ? scan.keysOnly() : scan;
    return new Request.Scan(
        keyspace,
        scan.with(ValueCodec.readOptions(in)),
        pages,
        (tag & EXPIRIES) != 0,
        (tag & NO_LEASE_ENDS) != 0);
  }

  static List<Request> readParts(FrameReader in) {
    return in.keyList(
        MIN_PART_BYTES, "number of requests", part -> readNested(part, PARTS, "5, 7, 8 or 20"));
  }
}
