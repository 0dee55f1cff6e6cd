package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A read. Each kind is one record with its encoding, the keys that it reads, and its execution.
 * Immutable. Keyspaces are identified by number.
 */
public sealed interface Query
    permits Query.Get,
        Query.GetExpiry,
        Query.GetAll,
        Query.ReadPage,
        Query.Count,
        Query.ReadCopy,
        Query.ReadSize,
        Query.ReadChanges,
        Query.Load,
        Query.ReadKeys,
        CompoundQuery,
        SnapshotQuery {
  /** How much a query reads, which decides the threads that run it. */
  enum Extent {
    /** One entry. */
    KEY,
    /** At most as many entries as a client reads for a batch of gets. */
    KEYS,
    /** As many entries as fit in a response. */
    PAGE,
    /** A range, for a count or a copy. It may take seconds. */
    RANGE,
    /** Recent changes, which are in memory. */
    HISTORY
  }

  /**
   * Validates a read request and returns its query. For a scan, that is the first page.
   *
   * @throws KvException INVALID_ARGUMENT or TOO_LARGE if the keyspace rejects a key
   */
  static Query of(KeyspaceRoute keyspace, Request read) {
    for (Bytes key : read.keys()) {
      KeyspaceLimits.checkKey(keyspace, key);
    }
    return of(keyspace.number(), read);
  }

  /** Returns the query of a read request without validating it. */
  static Query of(int keyspace, Request read) {
    return switch (read) {
      case Request.Get get -> new Get(keyspace, get.key());
      case Request.GetExpiry getExpiry -> new GetExpiry(keyspace, getExpiry.key());
      case Request.Load load -> new Load(keyspace, load.key());
      case Request.GetAll getAll -> new GetAll(keyspace, getAll.keys());
      case Request.Scan scan -> new ReadPage(keyspace, scan.scan(), ScannedExpiries.of(scan));
      case Request.Count count -> new Count(keyspace, count.range(), count.withBytes());
      default -> throw new IllegalArgumentException("not a read of entries: " + read);
    };
  }

  int keyspace();

  Extent extent();

  /** Returns the keys that the query reads, or null if it reads a {@link #range}. */
  default @Nullable List<Bytes> keys() {
    return null;
  }

  /** Returns a range that contains every key that the query reads. */
  default KeyRange range() {
    return KeyRange.all();
  }

  /**
   * Returns this query with a meter for the entries that it collects. The meter is not encoded. A
   * query that collects no more than a page ignores it.
   */
  default Query metered(ReadMeter meter) {
    return this;
  }

  /** Returns the meter to which the query reports. */
  default ReadMeter meter() {
    return ReadMeter.NONE;
  }

  /** Writes the query's type number and fields. */
  void encode(BinaryWriter out);

  /**
   * Executes the query.
   *
   * @param reader the keyspace, or null if nothing was ever written to it
   * @param now the hybrid time that decides which entries have expired
   * @param checkDeadline throws once the call has timed out
   */
  Response execute(@Nullable KeyspaceReader reader, long now, Runnable checkDeadline);

  record Get(int keyspace, Bytes key) implements Query {
    @Override
    public List<Bytes> keys() {
      return List.of(key);
    }

    @Override
    public Extent extent() {
      return Extent.KEY;
    }

    @Override
    public void encode(BinaryWriter out) {
      out.octet(QueryCodec.GET).number(keyspace).bytes(key);
    }

    @Override
    public Response execute(@Nullable KeyspaceReader reader, long now, Runnable checkDeadline) {
      return reader == null ? Response.Found.NOTHING : reader.found(key, now);
    }
  }

  record GetExpiry(int keyspace, Bytes key) implements Query {
    @Override
    public List<Bytes> keys() {
      return List.of(key);
    }

    @Override
    public Extent extent() {
      return Extent.KEY;
    }

    @Override
    public void encode(BinaryWriter out) {
      out.octet(QueryCodec.GET_EXPIRY).number(keyspace).bytes(key);
    }

    @Override
    public Response execute(@Nullable KeyspaceReader reader, long now, Runnable checkDeadline) {
      return reader == null ? Response.Lifetime.NOTHING : reader.lifetime(key, now);
    }
  }

  /** Reads an entry for a near cache. */
  record Load(int keyspace, Bytes key) implements Query {
    @Override
    public List<Bytes> keys() {
      return List.of(key);
    }

    @Override
    public Extent extent() {
      return Extent.KEY;
    }

    @Override
    public void encode(BinaryWriter out) {
      out.octet(QueryCodec.LOAD).number(keyspace).bytes(key);
    }

    @Override
    public Response execute(@Nullable KeyspaceReader reader, long now, Runnable checkDeadline) {
      return reader == null ? Response.Loaded.NOTHING : reader.load(key, now);
    }
  }

  /**
   * Reads the keys of a range that have changed since a position, including those of every write
   * that has returned. The response is an encoded {@link Keys}.
   *
   * @param from the position, or {@link ReadChanges#NOW}
   * @param bytes the size above which the keys are not listed
   */
  record ReadKeys(int keyspace, KeyRange range, long from, int bytes) implements Query {
    /** The position reached, and the keys, or null if any key may have changed. */
    public record Keys(long position, @Nullable List<Bytes> keys) {
      public Response toResponse() {
        BinaryWriter out = new BinaryWriter().number(position).flag(keys != null);
        return new Response.Exported((keys == null ? out : out.list(keys, out::bytes)).finish());
      }

      public static Keys of(Response response) {
        BinaryReader in = new BinaryReader(((Response.Exported) response).answer(), "keys");
        return new Keys(
            in.number(),
            in.flag("known") ? in.list("keys", it -> it.bytes("key", it.remaining())) : null);
      }
    }

    @Override
    public Extent extent() {
      return Extent.HISTORY;
    }

    @Override
    public void encode(BinaryWriter out) {
      CommandCodec.range(out.octet(QueryCodec.READ_KEYS).number(keyspace), range)
          .number(from)
          .number(bytes);
    }

    @Override
    public Response execute(@Nullable KeyspaceReader reader, long now, Runnable checkDeadline) {
      throw new IllegalArgumentException("keys are read from the history, not from the engine");
    }
  }

  /** Reads several entries from one snapshot, in the order of {@code keys}. */
  record GetAll(int keyspace, List<Bytes> keys, ReadMeter meter) implements Query {
    /** The default size of a client's batches. */
    private static final int MAX_BATCHED_GETS = 512;

    public GetAll {
      keys = List.copyOf(keys);
    }

    public GetAll(int keyspace, List<Bytes> keys) {
      this(keyspace, keys, ReadMeter.NONE);
    }

    @Override
    public Query metered(ReadMeter other) {
      return new GetAll(keyspace, keys, other);
    }

    @Override
    public Extent extent() {
      return keys.size() <= MAX_BATCHED_GETS ? Extent.KEYS : Extent.PAGE;
    }

    @Override
    public void encode(BinaryWriter out) {
      out.octet(QueryCodec.GET_ALL).number(keyspace).list(keys, out::bytes);
    }

    @Override
    public Response execute(@Nullable KeyspaceReader reader, long now, Runnable checkDeadline) {
      return new Response.Entries(
          reader == null
              ? List.of()
              : reader.getAll(keys, KeyspaceReader.MAX_RESPONSE_BYTES, meter, now, checkDeadline));
    }
  }

  /** Reads the first page of a scan. The scan's read options are ignored. */
  record ReadPage(int keyspace, Scan scan, ScannedExpiries expiries) implements Query {
    public ReadPage(int keyspace, Scan scan) {
      this(keyspace, scan, ScannedExpiries.NONE);
    }

    @Override
    public KeyRange range() {
      return scan.range();
    }

    @Override
    public Extent extent() {
      return Extent.PAGE;
    }

    @Override
    public void encode(BinaryWriter out) {
      out.octet(QueryCodec.READ_PAGE).number(keyspace);
      QueryCodec.page(this, out);
    }

    @Override
    public Response execute(@Nullable KeyspaceReader reader, long now, Runnable checkDeadline) {
      if (reader == null) {
        return new Response.Page(List.of(), false);
      }
      int pageBytes = Math.min(scan.pageBytes(), KeyspaceReader.MAX_PAGE_BYTES);
      Page page = reader.page(scan.pageBytes(pageBytes), expiries, now, checkDeadline);
      return new Response.Page(page.entries(), page.next() != null);
    }
  }

  record Count(int keyspace, KeyRange range, boolean withBytes) implements Query {
    public Count(int keyspace, KeyRange range) {
      this(keyspace, range, false);
    }

    @Override
    public Extent extent() {
      return Extent.RANGE;
    }

    @Override
    public void encode(BinaryWriter out) {
      out.octet(withBytes ? QueryCodec.COUNT_BYTES : QueryCodec.COUNT).number(keyspace);
      CommandCodec.range(out, range);
    }

    @Override
    public Response execute(@Nullable KeyspaceReader reader, long now, Runnable checkDeadline) {
      if (reader == null || range.isEmpty()) {
        return new Response.Counted(0);
      }
      return withBytes
          ? reader.size(range, Long.MAX_VALUE, now, checkDeadline).counted()
          : new Response.Counted(reader.count(range, now, checkDeadline));
    }
  }

  /**
   * Reads a {@link CopyPage} from the parent of a split, which is returned as {@link
   * Response.Exported}.
   */
  record ReadCopy(CopyPage.Position from, int pageBytes) implements Query {
    @Override
    public int keyspace() {
      return ReadChanges.NO_KEYSPACE;
    }

    @Override
    public Extent extent() {
      return Extent.RANGE;
    }

    @Override
    public void encode(BinaryWriter out) {
      from.write(out.octet(QueryCodec.READ_COPY).number(keyspace()));
      out.number(pageBytes);
    }

    @Override
    public Response execute(@Nullable KeyspaceReader reader, long now, Runnable checkDeadline) {
      throw new IllegalArgumentException("a copy reads all tables, not one keyspace");
    }
  }

  /** Measures the first entries of a range. The response is an encoded {@link Size}. */
  record ReadSize(int keyspace, KeyRange range) implements Query {
    /**
     * The size of some keys and values, and the key after them, or null at the end of the range.
     */
    public record Size(long bytes, @Nullable Bytes next) {
      public static Size of(Response response) {
        BinaryReader in = new BinaryReader(((Response.Exported) response).answer(), "size");
        return new Size(in.number(), in.optional("next", in.remaining()));
      }
    }

    @Override
    public Extent extent() {
      return Extent.RANGE;
    }

    @Override
    public void encode(BinaryWriter out) {
      CommandCodec.range(out.octet(QueryCodec.READ_SIZE).number(keyspace), range);
    }

    @Override
    public Response execute(@Nullable KeyspaceReader reader, long now, Runnable checkDeadline) {
      KeyspaceReader.Measurement size =
          reader == null
              ? KeyspaceReader.Measurement.EMPTY
              : reader.size(range, KeyspaceReader.MAX_PAGE_BYTES, now, () -> {});
      return new Response.Exported(
          new BinaryWriter().number(size.counted().bytes()).optional(size.next()).finish());
    }
  }

  /**
   * Long-polls a group for changes to a range. The response has one {@link Response.Changes.Part}.
   *
   * @param from the position after which to report changes, or {@link #NOW}
   * @param previous whether to include the previous values
   * @param bytes the size at which the response is full
   * @param withExpiries whether to include the expiries of the written entries
   */
  record ReadChanges(
      int keyspace,
      KeyRange range,
      long group,
      long from,
      boolean previous,
      int bytes,
      int waitMillis,
      boolean withExpiries)
      implements Query {

    /** The position that asks only for the group's current position. */
    public static final long NOW = 0;

    /** Stands for a keyspace that does not exist yet, and so has no changes. */
    public static final int NO_KEYSPACE = Integer.MAX_VALUE;

    /** The interval between checks whether a watched keyspace has been created. */
    public static final int KEYSPACE_POLL_MILLIS = 100;

    /** Creates a query without expiries. */
    public ReadChanges(
        int keyspace,
        KeyRange range,
        long group,
        long from,
        boolean previous,
        int bytes,
        int waitMillis) {
      this(keyspace, range, group, from, previous, bytes, waitMillis, false);
    }

    /** Returns the query for the current position. */
    public ReadChanges begin() {
      return new ReadChanges(keyspace, range, group, NOW, previous, bytes, 0);
    }

    /** Returns this query with another position and maximum wait. */
    public ReadChanges from(long position, int millis) {
      return new ReadChanges(
          keyspace, range, group, position, previous, bytes, millis, withExpiries);
    }

    @Override
    public Extent extent() {
      return Extent.HISTORY;
    }

    @Override
    public void encode(BinaryWriter out) {
      out.octet(QueryCodec.READ_CHANGES).number(keyspace);
      CommandCodec.range(out, range).number(group).number(from);
      out.octet(
          (previous ? QueryCodec.PREVIOUS : 0) | (withExpiries ? QueryCodec.WATCHED_EXPIRIES : 0));
      out.number(bytes).number(waitMillis);
    }

    @Override
    public Response execute(@Nullable KeyspaceReader reader, long now, Runnable checkDeadline) {
      throw new IllegalArgumentException("changes are read from the history, not from the engine");
    }
  }
}
