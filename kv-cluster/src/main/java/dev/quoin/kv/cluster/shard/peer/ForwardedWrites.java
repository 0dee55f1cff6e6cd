package dev.quoin.kv.cluster.shard.peer;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.cluster.shard.replica.Completion;
import dev.quoin.kv.core.operation.CombinedWrites;
import dev.quoin.kv.core.operation.CommandCodec;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.ResultCodec;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.internal.concurrent.Burst;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Sends the puts and deletes that one {@link Burst} forwards to a node in few calls. Each keeps its
 * own deadline and result. Thread-safe and non-blocking.
 *
 * <p>A call ends with its slowest write, so writes share one only if they belong to the same group
 * and have nearly the same deadline.
 *
 * <p>No write of such a call waits for a lock, which would delay the others. One that is not
 * applied for any reason is repeated in a call of its own.
 *
 * <pre>
 * request:  group | remaining nanoseconds | submission | …
 * response: state | index, if applied | result, unless not applied | …
 * </pre>
 */
final class ForwardedWrites {
  /** The largest submission that shares a call. */
  static final int MAX_WRITE_BYTES = 4 << 10;

  /** Small enough to stay off the bulk link, where a call could wait behind a snapshot. */
  private static final int MAX_CALL_BYTES = 15 << 10;

  private static final long MAX_DEADLINE_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final int NOT_APPLIED = 0;
  private static final int APPLIED = 1;
  private static final int IN_DOUBT = 2;

  /** An encoded submission for a group. */
  record Write(long group, Bytes body, long deadlineNanos, CompletableFuture<Applied> result) {}

  private final String node;
  private final PeerCalls calls;
  private final Clock clock;
  private final Function<Write, CompletableFuture<Applied>> alone;
  private final Queue<Write> unsent = new ConcurrentLinkedQueue<>();
  private final Runnable flush = this::flush;

  ForwardedWrites(
      String node,
      PeerCalls calls,
      Clock clock,
      Function<Write, CompletableFuture<Applied>> alone) {
    this.node = node;
    this.calls = calls;
    this.clock = clock;
    this.alone = alone;
  }

  CompletableFuture<Applied> submit(long group, Bytes body, long deadlineNanos) {
    Write write = new Write(group, body, deadlineNanos, new CompletableFuture<>());
    unsent.add(write);
    Burst.atEnd(flush);
    return write.result;
  }

  private void flush() {
    Map<Long, Call> open = new LinkedHashMap<>();
    for (Write next; (next = unsent.poll()) != null; ) {
      Call call = open.get(next.group);
      if (call == null || !call.accepts(next)) {
        if (call != null) {
          send(call);
        }
        call = new Call();
        open.put(next.group, call);
      }
      call.add(next);
    }
    open.values().forEach(this::send);
  }

  /** The writes for one group that will share a call. */
  private static final class Call {
    final List<Write> writes = new ArrayList<>();
    int bytes;

    boolean accepts(Write write) {
      return bytes + sizeOf(write) <= MAX_CALL_BYTES
          && Math.abs(write.deadlineNanos - writes.get(0).deadlineNanos) <= MAX_DEADLINE_GAP_NANOS;
    }

    void add(Write write) {
      writes.add(write);
      bytes += sizeOf(write);
    }

    private static int sizeOf(Write write) {
      return write.body.length() + 2 * Long.BYTES;
    }
  }

  private void sendAlone(Write write) {
    var _ =
        alone
            .apply(write)
            .whenComplete((applied, failure) -> {
              if (failure == null) {
                write.result.complete(applied);
              } else {
                write.result.completeExceptionally(failure);
              }
            });
  }

  private void send(Call call) {
    List<Write> writes = call.writes;
    if (writes.size() == 1) {
      sendAlone(writes.get(0));
      return;
    }
    long now = clock.nanos();
    long longestNanos = 0;
    BinaryWriter out = new BinaryWriter().reserve(call.bytes);
    for (Write write : writes) {
      long remainingNanos = Math.max(0, write.deadlineNanos - now);
      longestNanos = Math.max(longestNanos, remainingNanos);
      out.number(write.group).number(remainingNanos).bytes(write.body);
    }
    var _ =
        calls
            .call(node, Kind.SUBMIT_MANY, out.finish(), now + longestNanos)
            .whenComplete((response, failure) -> {
              if (failure == null) {
                Burst.run(() -> complete(writes, response));
              } else if (((KvException) failure).outcome() == Outcome.NOT_APPLIED) {
                writes.forEach(this::sendAlone);
              } else {
                writes.forEach(write -> write.result.completeExceptionally(failure));
              }
            });
  }

  private void complete(List<Write> writes, Bytes response) {
    BinaryReader in = new BinaryReader(response, "results of forwarded writes");
    for (int i = 0; i < writes.size(); i++) {
      try {
        complete(writes.get(i), in);
      } catch (KvException e) {
        KvException why =
            KvException.inDoubt(
                e.code(), "cannot decode the response from node " + node + ": " + e, e);
        writes.subList(i, writes.size()).forEach(write -> write.result.completeExceptionally(why));
        return;
      }
    }
  }

  private void complete(Write write, BinaryReader in) {
    switch (in.number("state", NOT_APPLIED, IN_DOUBT)) {
      case NOT_APPLIED -> sendAlone(write);
      case APPLIED ->
          write.result.complete(
              new Applied(
                  in.number(), ResultCodec.decode(in.bytes("result", PeerCalls.MAX_BYTES))));
      default ->
          write.result.completeExceptionally(
              PeerCalls.remoteFailure(
                  node, CallMessage.toException(in.bytes("failure", PeerCalls.MAX_BYTES))));
    }
  }

  /** Serves a call on the receiving node. Applies nothing if the request is malformed. */
  static CompletableFuture<Bytes> serve(
      Bytes request, long now, LongFunction<@Nullable LocalShard> shards) {
    Results results = new Results();
    for (BinaryReader in = new BinaryReader(request, "forwarded writes"); in.remaining() > 0; ) {
      Received write =
          new Received(
              results,
              in.number(),
              now + in.number(),
              CommandCodec.decode(in.bytes("write", MAX_WRITE_BYTES)));
      if (!CombinedWrites.accepts(write.submission.command())) {
        throw in.malformed("a forwarded write is not a put or delete");
      }
      results.writes.add(write);
    }
    results.missing.addAndGet(results.writes.size());
    Burst.run(() -> results.writes.forEach(write -> write.submitTo(shards.apply(write.group))));
    results.oneEnded();
    return results.response;
  }

  /** The writes of a call that is being served. */
  private static final class Results {
    final List<Received> writes = new ArrayList<>();
    final CompletableFuture<Bytes> response = new CompletableFuture<>();

    /** The writes without an outcome, plus one until all are submitted. */
    final AtomicInteger missing = new AtomicInteger(1);

    void oneEnded() {
      if (missing.decrementAndGet() == 0) {
        BinaryWriter out = new BinaryWriter();
        writes.forEach(write -> write.encodeOutcome(out));
        response.complete(out.finish());
      }
    }
  }

  private static final class Received implements Completion {
    private final Results results;
    private final long group;
    private final long deadlineNanos;
    private final Submission submission;
    private long index;
    private @Nullable Result result;
    private @Nullable KvException failure;

    Received(Results results, long group, long deadlineNanos, Submission submission) {
      this.results = results;
      this.group = group;
      this.deadlineNanos = deadlineNanos;
      this.submission = submission;
    }

    void submitTo(@Nullable LocalShard shard) {
      if (shard == null) {
        results.oneEnded();
      } else {
        shard.submitWrite(submission, deadlineNanos, this);
      }
    }

    @Override
    public void applied(long index, Result result) {
      this.index = index;
      this.result = result;
      results.oneEnded();
    }

    @Override
    public void failed(KvException failure) {
      this.failure = failure;
      results.oneEnded();
    }

    void encodeOutcome(BinaryWriter out) {
      if (result != null) {
        out.number(APPLIED).number(index).bytes(ResultCodec.encode(result));
      } else if (failure != null && failure.outcome() != Outcome.NOT_APPLIED) {
        out.number(IN_DOUBT).bytes(CallMessage.failure(0, failure).payload());
      } else {
        out.number(NOT_APPLIED);
      }
    }
  }
}
