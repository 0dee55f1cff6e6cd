package dev.quoin.kv.core.operation;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.internal.call.DistinctKeys;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The puts and deletes of a {@link Request.WriteAll}. The result is a {@link Result.Transacted}
 * with the result of each write, which is {@link Result.Locked} if the write was left out.
 *
 * <p>A write that cannot be executed keeps its position. The attempts of one request may leave out
 * different writes, but the session stores the result of the first that reaches the log, and that
 * result then says for all attempts which writes were applied.
 *
 * @param writes the writes in the order of the request, with null for each that is left out
 */
public record WriteAllOperation(List<@Nullable OnKey> writes) implements Operation {
  /** Stands in the log where a write would have its type, which is never 0. */
  private static final int LEFT_OUT = 0;

  /** The size of the largest result of a write, with its length. */
  private static final int RESULT_BYTES = 20;

  private static final Result NOT_EXECUTED = new Result.Locked();

  /**
   * Returns the operation of a request, without its excluded, invalid and repeated writes.
   *
   * @param admits decides whether a valid write is executed
   * @throws KvException TOO_LARGE if the request as a whole exceeds its limits
   */
  public static WriteAllOperation of(
      KeyspaceRoute keyspace, Request.WriteAll request, BiPredicate<Request, OnKey> admits) {
    List<Request> parts = request.writes();
    if (parts.size() > Request.WriteAll.MAX_WRITES
        || request.bytes() > Request.WriteAll.MAX_BYTES) {
      throw KvException.notApplied(
          ErrorCode.TOO_LARGE,
          "the request has %s writes with %s bytes (expected: <= %s writes and <= %s bytes)"
              .formatted(
                  parts.size(),
                  request.bytes(),
                  Request.WriteAll.MAX_WRITES,
                  Request.WriteAll.MAX_BYTES));
    }
    DistinctKeys keys = new DistinctKeys(parts.size());
    List<@Nullable OnKey> writes = new ArrayList<>(parts.size());
    for (Request part : parts) {
      OnKey write = request.isExcluded(writes.size()) ? null : validOrNull(keyspace, part);
      writes.add(write != null && keys.add(write.key()) && admits.test(part, write) ? write : null);
    }
    return new WriteAllOperation(Collections.unmodifiableList(writes));
  }

  private static @Nullable OnKey validOrNull(KeyspaceRoute keyspace, Request write) {
    try {
      OnKey operation = Operation.step(keyspace, write);
      return CombinedWrites.accepts(operation) ? operation : null;
    } catch (KvException invalid) {
      // The client sends the write again by itself, and gets this failure then.
      return null;
    }
  }

  static WriteAllOperation decode(BinaryReader in) {
    int count = in.number("writes", 0, Math.min(in.remaining(), Request.WriteAll.MAX_WRITES));
    List<@Nullable OnKey> writes = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      int type = in.octet();
      writes.add(type == LEFT_OUT ? null : Type.decodePutOrDelete(type, in));
    }
    return new WriteAllOperation(Collections.unmodifiableList(writes));
  }

  /** Returns a copy that also leaves out the writes that {@code isLeftOut} accepts. */
  public WriteAllOperation without(Predicate<OnKey> isLeftOut) {
    List<@Nullable OnKey> rest = new ArrayList<>(writes.size());
    for (OnKey write : writes) {
      rest.add(write == null || isLeftOut.test(write) ? null : write);
    }
    return new WriteAllOperation(Collections.unmodifiableList(rest));
  }

  /** Passes each write that is not left out to {@code action}. */
  public void forEach(Consumer<OnKey> action) {
    for (OnKey write : writes) {
      if (write != null) {
        action.accept(write);
      }
    }
  }

  /** Returns the approximate encoded size. */
  int bytes() {
    int bytes = 0;

    for (OnKey write : writes) {
      bytes += write == null ? 1 : CombinedWrites.bytes(write);
    }
    return bytes;
  }

  @Override
  public Type type() {
    return Type.WRITE_ALL;
  }

  @Override
  public void encodeFields(BinaryWriter out) {
    out.number(writes.size());
    for (OnKey write : writes) {
      if (write == null) {
        out.octet(LEFT_OUT);
      } else {
        write.encode(out);
      }
    }
  }

  @Override
  public boolean addsData() {
    return writes.stream().anyMatch(PutOperation.class::isInstance);
  }

  @Override
  public void addKeysTo(ReadWriteSet keys) {
    forEach(write -> write.addKeysTo(keys));
  }

  @Override
  public void addCostTo(WriteCost cost) {
    forEach(write -> write.addCostTo(cost));
    cost.result((writes.size() + 1L) * RESULT_BYTES);
  }

  @Override
  public Result execute(WriteView view) {
    List<Result> results = new ArrayList<>(writes.size());
    for (OnKey write : writes) {
      Result result = write == null ? NOT_EXECUTED : write.execute(view);
      results.add(result instanceof Result.Refused ? NOT_EXECUTED : result);
    }
    return new Result.Transacted(Result.Transacted.ALL_HOLD, results);
  }

  /** Returns the result of a request of which no write is executed. */
  public static Result noneExecuted(Request.WriteAll request) {
    return new Result.Transacted(
        Result.Transacted.ALL_HOLD, Collections.nCopies(request.writes().size(), NOT_EXECUTED));
  }

  /** Returns the response for the results of a request's writes. */
  static Response respond(Request.WriteAll request, List<Result> results) {
    List<Request> parts = request.writes();
    if (results.size() != parts.size()) {
      throw new KvException(
          ErrorCode.INVALID_ARGUMENT,
          Outcome.IN_DOUBT,
          "the session has used this sequence number for a request with %s writes instead of %s"
              .formatted(results.size(), parts.size()));
    }
    List<Response> responses = new ArrayList<>(parts.size());
    for (Result result : results) {
      responses.add(
          result instanceof Result.Locked
              ? Request.WriteAll.LEFT_OUT
              : result.toResponse(parts.get(responses.size())));
    }
    return new Response.Many(responses);
  }
}
