package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import java.util.List;
import java.util.Objects;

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
 * 11 scan           keyspace, range, flags (1 reverse, 2 keys only), limit (64-bit varint),
 *                   page size in bytes (varint), pages (varint), read options
 * 12 count          keyspace, range
 * 13 many           count (varint), then for each: type and fields of a get, put, delete or update
 * 14 to 18, 21,
 * 24 to 27          cluster administration: see {@code ClusterCodec}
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
  private static final int PING = 1;
  private static final int DESCRIBE = 2;
  private static final int LIST_KEYSPACES = 3;
  private static final int OPEN_SESSION = 4;
  private static final int GET = 5;
  private static final int GET_ALL = 6;
  private static final int PUT = 7;
  private static final int DELETE = 8;
  private static final int DELETE_RANGE = 9;
  private static final int BATCH = 10;
  private static final int SCAN = 11;
  private static final int COUNT = 12;
  private static final int MANY = 13;
  private static final int WRITE_ALL = 35;

  private static final int BATCH_PUT = 1;
  private static final int BATCH_DELETE = 2;
  private static final int BATCH_EXPIRING_PUT = 3;

  private static final int REVERSE = 1;
  private static final int KEYS_ONLY = 2;

  /** The minimum encoded size of a batch write: its tag and an empty key. */
  private static final int MIN_WRITE_BYTES = 2;

  /** The minimum encoded size of a nested request: type, empty keyspace, empty key and options. */
  private static final int MIN_PART_BYTES = 4;

  private RequestCodec() {}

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
    Request request = read(in, in.unsignedByte());
    in.expectEnd();
    return request;
  }

  private static int number(RequestType type, Request request) {
    return switch (type) {
      case PING -> PING;
      case DESCRIBE -> DESCRIBE;
      case LIST_KEYSPACES -> LIST_KEYSPACES;
      case OPEN_SESSION -> OPEN_SESSION;
      case GET -> GET;
      case GET_ALL -> GET_ALL;
      case PUT -> PUT;
      case DELETE -> DELETE;
      case DELETE_RANGE -> DELETE_RANGE;
      case BATCH -> BATCH;
      case SCAN -> SCAN;
      case COUNT -> COUNT;
      case MANY -> MANY;
      case WRITE_ALL -> WRITE_ALL;
      case GET_EXPIRY -> UpdateCodec.GET_EXPIRY;
      case UPDATE -> UpdateCodec.UPDATE;
      case TRANSACT -> TransactionCodec.TRANSACT;
      case WATCH -> WatchCodec.WATCH;
      case GET_SHARD_MAP -> ClusterCodec.GET_SHARD_MAP;
      case LIST_REPLICAS -> ClusterCodec.LIST_REPLICAS;
      case CREATE_POOL ->
          ((Request.CreatePool) request).replicas() == 0
              ? ClusterCodec.CREATE_POOL
              : ClusterCodec.CREATE_POOL_OF_REPLICAS;
      case ADMINISTER -> ClusterCodec.ADMINISTER;
      case GET_CAPACITY -> ClusterCodec.GET_CAPACITY;
      case SET_CAPACITY -> ClusterCodec.SET_CAPACITY;
      case CREATE_KEYSPACE -> ClusterCodec.CREATE_KEYSPACE;
      case DROP_KEYSPACE -> ClusterCodec.DROP_KEYSPACE;
      case CHANGE_NODE -> ClusterCodec.CHANGE_NODE;
      case FINISH_UPGRADE -> ClusterCodec.FINISH_UPGRADE;
      case OPEN_SNAPSHOT -> SnapshotCodec.OPEN;
      case READ_SNAPSHOT -> SnapshotCodec.READ;
      case CLOSE_SNAPSHOT -> SnapshotCodec.CLOSE;
      case LOAD -> NearCacheCodec.LOAD;
      case REVALIDATE -> NearCacheCodec.REVALIDATE;
      case EXPORT -> ClusterCodec.EXPORT;
      case GET_OVERVIEW ->
          throw new IllegalArgumentException(
              "the native protocol does not support " + type.label());
    };
  }

  static void write(FrameWriter out, Request request) {
    RequestType type = RequestType.of(request);
    out.unsignedByte(number(type, request));
    if (type.accessesEntries() && type.scope() != RequestType.Scope.PARTS) {
      out.name(Objects.requireNonNull(request.keyspace()));
    }
    if (type.scope() == RequestType.Scope.KEY) {
      out.bytes(Objects.requireNonNull(request.key()));
    } else if (type.scope() == RequestType.Scope.RANGE) {
      ValueCodec.write(out, Objects.requireNonNull(request.range()));
    }
    switch (type) {
      case PING,
          DESCRIBE,
          LIST_KEYSPACES,
          LIST_REPLICAS,
          FINISH_UPGRADE,
          DELETE_RANGE,
          COUNT,
          LOAD -> {}
      case REVALIDATE -> NearCacheCodec.write(out, (Request.Revalidate) request);
      case OPEN_SESSION -> out.fixedLong(((Request.OpenSession) request).session());
      case GET -> ValueCodec.write(out, ((Request.Get) request).options());
      case GET_EXPIRY -> ValueCodec.write(out, ((Request.GetExpiry) request).options());
      case GET_ALL -> writeGetAll(out, (Request.GetAll) request);
      case PUT -> {
        Request.Put put = (Request.Put) request;
        out.bytes(put.value());
        ValueCodec.write(out, put.options());
      }
      case DELETE -> ValueCodec.write(out, ((Request.Delete) request).options());
      case UPDATE -> UpdateCodec.write(out, ((Request.Update) request).edit());
      case BATCH -> writeBatch(out, (Request.Batch) request);
      case WRITE_ALL -> {
        Request.WriteAll all = (Request.WriteAll) request;
        out.name(all.keyspace());
        writeBatch(out, all.toBatch());
      }
      case SCAN -> writeScan(out, (Request.Scan) request);
      case MANY -> writeParts(out, ((Request.Many) request).requests());
      case TRANSACT -> TransactionCodec.write(out, (Request.Transact) request);
      case WATCH -> WatchCodec.write(out, (Request.Watch) request);
      case OPEN_SNAPSHOT, READ_SNAPSHOT, CLOSE_SNAPSHOT -> SnapshotCodec.write(out, request);
      default -> ClusterCodec.write(out, request);
    }
  }

  private static void writeGetAll(FrameWriter out, Request.GetAll request) {
    out.varInt(request.keys().size());
    request.keys().forEach(out::bytes);
    ValueCodec.write(out, request.options());
  }

  static void writeParts(FrameWriter out, List<Request> parts) {
    out.varInt(parts.size());
    for (Request part : parts) {
      write(out, part);
    }
  }

  private static void writeBatch(FrameWriter out, Request.Batch request) {

    List<Batch.Write> writes = request.batch().writes();
    out.varInt(writes.size());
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

    out.unsignedByte((scan.isReverse() ? REVERSE : 0) | (scan.isKeysOnly() ? KEYS_ONLY : 0));
    out.varLong(scan.limit());
    out.varInt(scan.pageBytes());
    out.varInt(request.pages());
    ValueCodec.write(out, scan.readOptions());
  }

  private static Request read(FrameReader in, int type) {
    return switch (type) {
      case GET, PUT, DELETE, UpdateCodec.UPDATE -> readPart(in, type);
      case UpdateCodec.GET_EXPIRY -> UpdateCodec.getExpiry(in);
      case PING -> new Request.Ping();
      case DESCRIBE -> new Request.Describe();
      case LIST_KEYSPACES -> new Request.ListKeyspaces();
      case OPEN_SESSION -> new Request.OpenSession(in.fixedLong());
      case GET_ALL -> readGetAll(in);
      case DELETE_RANGE -> new Request.DeleteRange(in.name(), ValueCodec.range(in));
      case BATCH -> readBatch(in);
      case WRITE_ALL -> Request.WriteAll.of(readBatch(in));
      case SCAN -> readScan(in);
      case COUNT -> new Request.Count(in.name(), ValueCodec.range(in));
      case MANY -> new Request.Many(readParts(in));
      case TransactionCodec.TRANSACT -> TransactionCodec.transact(in);
      case WatchCodec.WATCH -> WatchCodec.watch(in);
      case SnapshotCodec.OPEN, SnapshotCodec.READ, SnapshotCodec.CLOSE ->
          SnapshotCodec.read(in, type);
      case NearCacheCodec.LOAD -> new Request.Load(in.name(), in.bytes());
      case NearCacheCodec.REVALIDATE -> NearCacheCodec.revalidate(in);
      default -> ClusterCodec.readRequest(in, type);
    };
  }

  /** Reads the type and fields of a read from a snapshot. */
  static Request readQuery(FrameReader in) {
    int type = in.unsignedByte();
    return switch (type) {
      case GET_ALL, SCAN, COUNT, UpdateCodec.GET_EXPIRY -> read(in, type);
      default ->
          throw Frame.malformed("nested request type: " + type + " (expected: 6, 11, 12 or 19)");
    };
  }

  private static Request readPart(FrameReader in, int type) {
    return switch (type) {
      case GET -> new Request.Get(in.name(), in.bytes(), ValueCodec.readOptions(in));
      case PUT -> new Request.Put(in.name(), in.bytes(), in.bytes(), ValueCodec.putOptions(in));
      case DELETE -> new Request.Delete(in.name(), in.bytes(), ValueCodec.deleteOptions(in));
      case UpdateCodec.UPDATE -> UpdateCodec.update(in);
      default ->
          throw Frame.malformed("nested request type: " + type + " (expected: 5, 7, 8 or 20)");
    };
  }

  private static Request readGetAll(FrameReader in) {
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

  private static Request readScan(FrameReader in) {
    String keyspace = in.name();
    KeyRange range = ValueCodec.range(in);
    int tag = in.unsignedByte();
    if (tag > (REVERSE | KEYS_ONLY)) {
      throw Frame.malformed("scan flags: " + tag + " (expected: 0 to 3)");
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
    return new Request.Scan(keyspace, scan.with(ValueCodec.readOptions(in)), pages);
  }

  static List<Request> readParts(FrameReader in) {
    return in.keyList(
        MIN_PART_BYTES, "number of requests", part -> readPart(part, part.unsignedByte()));
  }
}
