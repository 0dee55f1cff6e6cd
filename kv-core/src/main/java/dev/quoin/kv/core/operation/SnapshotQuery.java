package dev.quoin.kv.core.operation;

import dev.quoin.kv.KeyRange;
import dev.quoin.kv.internal.wire.SnapshotToken;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A query that takes, reads or ends a replica's part of a snapshot. */
public sealed interface SnapshotQuery extends Query {
  /**
   * Identifies a snapshot.
   *
   * @param lock a unique number; in a cluster, the transaction under whose locks it is taken
   * @param owner the user who has opened it, or empty
   */
  record Id(TransactionId lock, String owner) {
    /** Returns the id that a token stands for in a request of the given context. */
    public static Id of(SnapshotToken token, RequestContext context) {
      return of(new TransactionId(token.high(), token.low()), context);
    }

    public static Id of(TransactionId lock, RequestContext context) {
      return new Id(lock, Objects.requireNonNullElse(context.principal(), ""));
    }
  }

  /** A range of one keyspace. */
  record Part(int keyspace, KeyRange range) {
    /** Returns the check that locks this range. */
    public Precondition lock() {
      return new Precondition.OfRange(keyspace, range, Precondition.OfRange.ONLY_LOCKS, 0, false);
    }
  }

  /**
   * The result of {@link Open} and {@link Take}: the node that holds the snapshot, and its hybrid
   * time.
   */
  record Opened(String node, long time) {
    public Response toResponse() {
      return new Response.Exported(new BinaryWriter().text(node).number(time).finish());
    }

    public static Opened of(Response response) {
      BinaryReader in = new BinaryReader(((Response.Exported) response).answer(), "snapshot");
      return new Opened(in.text("node", in.remaining()), in.number());
    }
  }

  Id id();

  @Override
  default int keyspace() {
    return ReadChanges.NO_KEYSPACE;
  }

  @Override
  default Extent extent() {
    return Extent.PAGE;
  }

  @Override
  default Response execute(@Nullable KeyspaceReader reader, long now, Runnable checkDeadline) {
    throw new IllegalArgumentException("a snapshot is not part of the current state");
  }

  private static BinaryWriter head(SnapshotQuery query, int type, BinaryWriter out) {
    return TransactionCodec.id(query.id().lock(), out.octet(type).number(query.keyspace()))
        .text(query.id().owner());
  }

  private static BinaryWriter encodeParts(List<Part> parts, BinaryWriter out) {
    return out.list(parts, part -> CommandCodec.range(out.number(part.keyspace()), part.range()));
  }

  private static List<Part> decodeParts(BinaryReader in) {
    return in.list("parts", it -> new Part(CommandCodec.keyspace(it), CommandCodec.range(it)));
  }

  /** Decodes the fields that follow the type and the keyspace. */
  static SnapshotQuery decode(int type, BinaryReader in) {
    Id id = new Id(TransactionCodec.id(in), in.text("owner", in.remaining()));
    return switch (type) {
      case QueryCodec.OPEN_SNAPSHOT -> new Open(id, decodeParts(in), in.number(), in.flag("trial"));
      case QueryCodec.TAKE_SNAPSHOT -> new Take(id, decodeParts(in), in.number());
      case QueryCodec.READ_SNAPSHOT ->
          new Read(id, in.number(), QueryCodec.decode(in.bytes("read", in.remaining())));
      default -> new Close(id);
    };
  }

  /**
   * Takes a snapshot, and fails with HISTORY_GONE unless its ranges are still locked.
   *
   * @param isTrial whether to keep nothing and need no locks. A trial finds most reasons to fail,
   *     and lets the engine do its slow work, before writers have to wait. A replica's trial
   *     returns the time of its log, or 0 if nothing there expires
   */
  record Open(Id id, List<Part> parts, long lifetimeMillis, boolean isTrial)
      implements SnapshotQuery {
    @Override
    public void encode(BinaryWriter out) {
      encodeParts(parts, head(this, QueryCodec.OPEN_SNAPSHOT, out))
          .number(lifetimeMillis)
          .flag(isTrial);
    }
  }

  /** Takes a whole snapshot, whose ranges are all in this shard, and so needs no locks. */
  record Take(Id id, List<Part> parts, long lifetimeMillis)
      implements SnapshotQuery, CompoundQuery {
    @Override
    public List<Query> reads() {
      return parts.stream().<Query>map(part -> new Count(part.keyspace(), part.range())).toList();
    }

    @Override
    public void encode(BinaryWriter out) {
      encodeParts(parts, head(this, QueryCodec.TAKE_SNAPSHOT, out)).number(lifetimeMillis);
    }
  }

  /** Executes a query on a snapshot, whose entries expire as of the hybrid time {@code now}. */
  record Read(Id id, long now, Query read) implements SnapshotQuery {
    @Override
    public Extent extent() {
      return read.extent();
    }

    @Override
    public Query metered(ReadMeter meter) {
      return new Read(id, now, read.metered(meter));
    }

    @Override
    public void encode(BinaryWriter out) {
      head(this, QueryCodec.READ_SNAPSHOT, out).number(now).bytes(QueryCodec.encode(read));
    }
  }

  /** Ends a snapshot. The response counts the snapshots that were ended. */
  record Close(Id id) implements SnapshotQuery {
    @Override
    public void encode(BinaryWriter out) {
      head(this, QueryCodec.CLOSE_SNAPSHOT, out);
    }
  }
}
