package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.message.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A transaction of one shard whose steps are all gets. The response is its encoded {@link Result}.
 */
public record ReadOnlyTransaction(TransactOperation operation) implements CompoundQuery {
  /** Beyond this number of entries, the checks may take as long as a count. */
  private static final int MAX_PAGE_ENTRIES = 32_768;

  static ReadOnlyTransaction decode(BinaryReader in) {
    TransactOperation operation = TransactOperation.decode(in);
    if (!steps(operation).allMatch(ReadOperation.class::isInstance)) {
      throw in.malformed("a read-only transaction has a step that writes");
    }
    return new ReadOnlyTransaction(operation);
  }

  private static Stream<Operation> steps(TransactOperation operation) {
    return Stream.concat(operation.then().stream(), operation.otherwise().stream());
  }

  /** Returns the result in a response other than {@link #LOCKED}. */
  public static Result resultOf(Response response) {
    return ResultCodec.decode(((Response.Exported) response).answer());
  }

  @Override
  public List<Query> reads() {
    List<Query> reads = new ArrayList<>();
    for (Precondition check : operation.checks()) {
      if (check instanceof Precondition.OfKey entry) {
        reads.add(new Get(entry.keyspace(), entry.key()));
      } else if (check instanceof Precondition.OfRange range) {
        reads.add(new Count(range.keyspace(), range.range()));
      }
    }
    steps(operation)
        .map(ReadOperation.class::cast)
        .forEach(step -> reads.add(new Get(step.keyspace(), step.key())));
    return reads;
  }

  @Override
  public int keyspace() {
    return ReadChanges.NO_KEYSPACE;
  }

  @Override
  public Extent extent() {
    long entries = 0;
    for (Precondition check : operation.checks()) {
      entries += check instanceof Precondition.OfRange range ? range.count() : 1;
    }
    return entries > MAX_PAGE_ENTRIES ? Extent.RANGE : Extent.PAGE;
  }

  @Override
  public void encode(BinaryWriter out) {
    operation.encodeFields(out.octet(QueryCodec.TRANSACTION).number(keyspace()));
  }

  @Override
  public Response execute(@Nullable KeyspaceReader reader, long now, Runnable checkDeadline) {
    throw new IllegalArgumentException("a transaction may read several keyspaces");
  }

  /**
   * Executes the transaction exactly as a log entry with the hybrid time {@code now} would.
   *
   * @param readers returns the readers of one state, or null for a keyspace that was never written
   */
  public Response executeOn(
      IntFunction<@Nullable KeyspaceReader> readers, long now, Runnable checkDeadline) {
    Result result = operation.execute(new View(readers, now, checkDeadline));
    return new Response.Exported(ResultCodec.encode(result));
  }

  /** Has only what checks and gets use. */
  private record View(
      IntFunction<@Nullable KeyspaceReader> readers, long now, Runnable checkDeadline)
      implements WriteView {
    @Override
    public ValueHeader stamp() {
      return new ValueHeader(0, 0, now, ValueHeader.NEVER);
    }

    @Override
    public @Nullable StoredEntry find(int keyspace, Bytes key) {
      KeyspaceReader reader = readers.apply(keyspace);
      if (reader == null) {
        return null;
      }
      StoredEntry found = reader.stored(key);
      return found == null || reader.isExpired(found.header(), now) ? null : found;
    }

    @Override
    public Result.Measured measure(int keyspace, KeyRange range, long maxCount) {
      KeyspaceReader reader = readers.apply(keyspace);
      return reader == null || range.isEmpty()
          ? new Result.Measured(0, 0)
          : reader.measure(range, now, checkDeadline);
    }

    @Override
    public boolean hasRoom(int count, long keysAndValues) {
      throw readOnly();
    }

    @Override
    public void put(int keyspace, Bytes key, Bytes value, ValueHeader header) {
      throw readOnly();
    }

    @Override
    public void remove(int keyspace, Bytes key) {
      throw readOnly();
    }

    @Override
    public Keys keys(int keyspace, KeyRange range) {
      throw readOnly();
    }

    private static IllegalStateException readOnly() {
      return new IllegalStateException("a step of a read-only transaction has tried to write");
    }
  }
}
