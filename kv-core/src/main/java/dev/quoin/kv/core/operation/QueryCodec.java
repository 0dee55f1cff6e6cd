package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;

/**
 * Encodes a {@link Query} with {@link BinaryWriter}: a format byte, a type byte, the keyspace, and
 * the other fields in record order. Type numbers are never reused. The read options of a scan are
 * omitted.
 */
public final class QueryCodec {
  private static final int FORMAT = 1;
  static final int GET = 1;
  static final int GET_ALL = 2;
  static final int READ_PAGE = 3;
  static final int COUNT = 4;
  static final int GET_EXPIRY = 5;
  static final int READ_CHANGES = 6;
  static final int READ_COPY = 7;
  static final int READ_SIZE = 8;
  static final int OPEN_SNAPSHOT = 9;
  static final int READ_SNAPSHOT = 10;
  static final int CLOSE_SNAPSHOT = 11;
  static final int LOAD = 12;
  static final int READ_KEYS = 13;
  static final int TRANSACTION = 14;
  static final int TAKE_SNAPSHOT = 15;
  static final int COUNT_BYTES = 16;
  private static final int REVERSE = 1;
  private static final int KEYS_ONLY = 2;
  private static final int EXPIRIES = 4;
  private static final int NO_LEASE_ENDS = 8;
  static final int PREVIOUS = 1;
  static final int WATCHED_EXPIRIES = 2;

  private QueryCodec() {}

  public static Bytes encode(Query query) {
    BinaryWriter out = new BinaryWriter().octet(FORMAT);
    query.encode(out);
    return out.finish();
  }

  /** Decodes like {@link CommandCodec#decode}: with the same errors, and without copying. */
  public static Query decode(Bytes input) {
    BinaryReader in = new BinaryReader(input, "query");
    in.format(FORMAT);
    int kind = in.octet();
    int keyspace = in.number("keyspace", 1, Integer.MAX_VALUE);
    Query query =
        switch (kind) {
          case GET -> new Query.Get(keyspace, key(in));
          case GET_ALL -> new Query.GetAll(keyspace, in.list("keys", QueryCodec::key));
          case READ_PAGE -> page(keyspace, in);
          case COUNT, COUNT_BYTES ->
              new Query.Count(keyspace, CommandCodec.range(in), kind == COUNT_BYTES);
          case GET_EXPIRY -> new Query.GetExpiry(keyspace, key(in));
          case READ_CHANGES -> changes(keyspace, in);
          case READ_COPY -> copy(in);
          case READ_SIZE -> new Query.ReadSize(keyspace, CommandCodec.range(in));
          case LOAD -> new Query.Load(keyspace, key(in));
          case READ_KEYS ->
              new Query.ReadKeys(
                  keyspace,
                  CommandCodec.range(in),
                  in.number(),
                  in.number("bytes", 0, Integer.MAX_VALUE));
          case TRANSACTION -> ReadOnlyTransaction.decode(in);
          case OPEN_SNAPSHOT, TAKE_SNAPSHOT, READ_SNAPSHOT, CLOSE_SNAPSHOT ->
              SnapshotQuery.decode(kind, in);
          default -> throw in.malformed("query type: " + kind + " (expected: 1 to 16)");
        };
    if (query.keyspace() != keyspace) {
      throw in.malformed("keyspace: " + keyspace + " (expected: none for this query)");
    }
    in.end();
    return query;
  }

  private static Bytes key(BinaryReader in) {
    return in.bytes("key", CommandCodec.MAX_KEY_BYTES);
  }

  static void page(Query.ReadPage query, BinaryWriter out) {
    Scan scan = query.scan();
    CommandCodec.range(out, scan.range());
    out.octet(
        (scan.isReverse() ? REVERSE : 0)
            | (scan.isKeysOnly() ? KEYS_ONLY : 0)
            | (query.expiries() != ScannedExpiries.NONE ? EXPIRIES : 0)
            | (query.expiries() == ScannedExpiries.OWN ? NO_LEASE_ENDS : 0));
    out.number(scan.limit()).number(scan.pageBytes());
  }

  private static Query page(int keyspace, BinaryReader in) {
    Scan scan = Scan.range(CommandCodec.range(in));
    int flags = in.number("flags", 0, REVERSE | KEYS_ONLY | EXPIRIES | NO_LEASE_ENDS);
    if ((flags & (EXPIRIES | NO_LEASE_ENDS)) == NO_LEASE_ENDS) {
      throw in.malformed("flags: " + flags + " (expected: 8 only with 4)");
    }
    scan = (flags & REVERSE) == 0 ? scan : scan.reversed();
    scan = (flags & KEYS_ONLY) == 0 ? scan : scan.keysOnly();
    long limit = in.number();
    if (limit < 0) {
      throw in.malformed("limit: " + limit + " (expected: >= 0)");
    }
    return new Query.ReadPage(
        keyspace,
        scan.limit(limit).pageBytes(in.number("page", 1, Integer.MAX_VALUE)),
        (flags & EXPIRIES) == 0
            ? ScannedExpiries.NONE
            : (flags & NO_LEASE_ENDS) == 0 ? ScannedExpiries.ALL : ScannedExpiries.OWN);
  }

  private static Query copy(BinaryReader in) {
    return new Query.ReadCopy(
        CopyPage.Position.read(in), in.number("page size", 1, CopyPage.MAX_BYTES));
  }

  private static Query changes(int keyspace, BinaryReader in) {
    KeyRange range = CommandCodec.range(in);
    long group = in.number();
    long from = in.number();
    int flags = in.number("flags", 0, PREVIOUS | WATCHED_EXPIRIES);
    return new Query.ReadChanges(
        keyspace,
        range,
        group,
        from,
        (flags & PREVIOUS) != 0,
        in.number("bytes", 1, Integer.MAX_VALUE),
        in.number("wait", 0, Integer.MAX_VALUE),
        (flags & WATCHED_EXPIRIES) != 0);
  }
}
