package dev.quoin.kv.cluster.shard.peer;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.cluster.shard.replica.ReadResult;
import dev.quoin.kv.cluster.shard.replica.ShardQuery;
import dev.quoin.kv.cluster.shard.replica.TracedEntry;
import dev.quoin.kv.cluster.shard.snapshot.Difference;
import dev.quoin.kv.cluster.shard.snapshot.DifferenceCodec;
import dev.quoin.kv.cluster.shard.snapshot.DifferencePage;
import dev.quoin.kv.cluster.shard.snapshot.Provenance;
import dev.quoin.kv.cluster.shard.snapshot.SnapshotChunk;
import dev.quoin.kv.cluster.shard.snapshot.SnapshotCodec;
import dev.quoin.kv.cluster.shard.snapshot.SnapshotManifest;
import dev.quoin.kv.cluster.shard.snapshot.SnapshotPeer;
import dev.quoin.kv.core.history.HistoryPage;
import dev.quoin.kv.core.operation.CombinedWrites;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.CommandCodec;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.QueryCodec;
import dev.quoin.kv.core.operation.ResultCodec;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A client for the shards on other nodes. Each call is served by the named node and never
 * forwarded. Thread-safe and non-blocking. Futures fail with {@link KvException}.
 */
public final class ShardCalls implements GroupPeers {
  /** The timeout for opening a snapshot, which may read all data. A retry reuses that work. */
  private static final long OPEN_NANOS = TimeUnit.SECONDS.toNanos(120);

  private static final long PART_NANOS = TimeUnit.SECONDS.toNanos(15);

  /** The timeout for sending trace contexts, which are useless once their entry is applied. */
  private static final long TRACED_ENTRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final PeerCalls calls;
  private final Clock clock;
  private final Map<String, ForwardedWrites> forwarded = new ConcurrentHashMap<>();

  public ShardCalls(PeerCalls calls, Clock clock) {
    this.calls = calls;
    this.clock = clock;
  }

  @Override
  public CompletableFuture<Applied> submit(
      String node, long group, Submission submission, long deadlineNanos) {
    Bytes body = CommandCodec.encode(submission);
    if (submission.isExchange()) {
      return submit(node, Kind.SUBMIT_EXCHANGE, group, body, deadlineNanos);
    }
    if (CombinedWrites.accepts(submission.command())
        && body.length() <= ForwardedWrites.MAX_WRITE_BYTES
        && !calls.isRelayed(node)) {
      return forwarded.computeIfAbsent(node, this::forwardedTo).submit(group, body, deadlineNanos);
    }
    if (!(submission.command() instanceof Command.Traced traced)) {
      return submit(node, Kind.SUBMIT, group, body, deadlineNanos);
    }
    Bytes both = new BinaryWriter().text(traced.trace()).finish().concat(body);
    return submit(node, Kind.SUBMIT_TRACED, group, both, deadlineNanos);
  }

  private ForwardedWrites forwardedTo(String node) {
    return new ForwardedWrites(
        node,
        calls,
        clock,
        write -> submit(node, Kind.SUBMIT, write.group(), write.body(), write.deadlineNanos()));
  }

  private CompletableFuture<Applied> submit(
      String node, int kind, long group, Bytes body, long deadlineNanos) {
    return call(
        node,
        kind,
        ShardRequest.of(group, deadlineNanos - clock.nanos(), body),
        deadlineNanos,
        Outcome.IN_DOUBT,
        ShardCalls::applied);
  }

  /** Calls {@link LocalShard#write} on a node. */
  public CompletableFuture<Applied> write(
      String node, long group, EventualWrite write, long deadlineNanos) {
    return submit(node, Kind.WRITE, group, write.encode(), deadlineNanos);
  }

  /** Ignores the result, because a trace may be incomplete. */
  @Override
  public void traced(String node, long group, TracedEntry entry) {
    Bytes request = ShardRequest.of(group, 0, entry.encode()).encode();
    var _ = calls.call(node, Kind.TRACED_ENTRY, request, clock.nanos() + TRACED_ENTRY_NANOS);
  }

  /** Calls {@link LocalShard#read} on a node. Every failure is NOT_APPLIED. */
  public CompletableFuture<ReadResult> read(
      String node,
      long group,
      Query query,
      Consistency consistency,
      long seen,
      long deadlineNanos) {
    long left = deadlineNanos - clock.nanos();
    return call(
        node,
        Kind.READ,
        ShardRequest.read(group, left, consistency, seen, QueryCodec.encode(query)),
        deadlineNanos,
        Outcome.NOT_APPLIED,
        ReadResultCodec::decode);
  }

  /**
   * Calls {@link LocalShard#read} for several shards of a node, in one request.
   *
   * @return one result for each query, or null for a query that failed
   */
  public CompletableFuture<List<@Nullable ReadResult>> read(
      String node, List<ShardQuery> queries, Consistency consistency, long deadlineNanos) {
    long left = deadlineNanos - clock.nanos();
    BinaryWriter out = new BinaryWriter();
    out.list(
        queries,
        each ->
            out.bytes(
                ShardRequest.read(
                        each.group(),
                        left,
                        consistency,
                        each.seen(),
                        QueryCodec.encode(each.query()))
                    .encode()));
    return call(
        node,
        Kind.READ_MANY,
        out.finish(),
        deadlineNanos,
        Outcome.NOT_APPLIED,
        response ->
            ShardCalls.<@Nullable ReadResult>list(
                response,
                queries.size(),
                in -> {
                  Bytes result = in.optional("result", PeerCalls.MAX_BYTES);
                  return result == null ? null : ReadResultCodec.decode(result);
                }));
  }

  @Override
  public CompletableFuture<List<Standing>> standings(
      String node, List<Long> groups, long deadlineNanos) {
    BinaryWriter out = new BinaryWriter();
    return call(
        node,
        Kind.STANDINGS,
        out.list(groups, out::number).finish(),
        deadlineNanos,
        Outcome.NOT_APPLIED,
        response -> list(response, groups.size(), Standing::decode));
  }

  private static <T extends @Nullable Object> List<T> list(
      Bytes response, int count, Function<BinaryReader, T> element) {
    BinaryReader in = new BinaryReader(response, "response for several shards");
    List<T> elements = new ArrayList<>(count);
    while (elements.size() < count) {
      elements.add(element.apply(in));
    }
    in.end();
    return elements;
  }

  @Override
  public CompletableFuture<Long> readIndex(String node, long group, long deadlineNanos) {
    return call(
        node,
        Kind.READ_INDEX,
        ShardRequest.of(group, 0, Bytes.EMPTY),
        deadlineNanos,
        Outcome.NOT_APPLIED,
        ShardCalls::number);
  }

  @Override
  public CompletableFuture<HistoryPage> history(
      String node, long group, long position, long deadlineNanos) {
    return call(
        node,
        Kind.HISTORY,
        ShardRequest.of(group, 0, number(position)),
        deadlineNanos,
        Outcome.NOT_APPLIED,
        HistoryPage::decode);
  }

  @Override
  public SnapshotPeer snapshots(String node, long group) {
    return new SnapshotPeer() {
      @Override
      public CompletableFuture<SnapshotManifest> open(long index) {
        return callWithin(
            node, group, Kind.SNAPSHOT_OPEN, number(index), OPEN_NANOS, SnapshotCodec::manifest);
      }

      @Override
      public CompletableFuture<SnapshotChunk> read(SnapshotChunk.Location location) {
        Bytes body = SnapshotCodec.encode(location);
        return callWithin(node, group, Kind.SNAPSHOT_READ, body, PART_NANOS, SnapshotCodec::chunk);
      }

      @Override
      public CompletableFuture<Difference> compare(long index) {
        return callWithin(
            node,
            group,
            Kind.DIFFERENCE_OPEN,
            number(index),
            OPEN_NANOS,
            DifferenceCodec::difference);
      }

      @Override
      public CompletableFuture<DifferencePage> page(DifferencePage.Location location) {
        Bytes body = DifferenceCodec.encode(location);
        return callWithin(
            node, group, Kind.DIFFERENCE_PAGE, body, PART_NANOS, DifferenceCodec::page);
      }
    };
  }

  @Override
  public CompletableFuture<LogPage> entries(String node, long group, LogPage.Request request) {
    return callWithin(node, group, Kind.ENTRIES, request.encode(), PART_NANOS, LogPage::decode);
  }

  @Override
  public CompletableFuture<Provenance> provenance(String node, long group) {
    return callWithin(node, group, Kind.PROVENANCE, Bytes.EMPTY, PART_NANOS, Provenance::decode);
  }

  /** Returns a client for comparing the group's replica on another node. */
  public ComparedReplica compared(String node, long group) {
    return new ComparedReplica() {
      @Override
      public CompletableFuture<Reply> digest(Request request) {
        return callWithin(node, group, Kind.DIGEST, request.encode(), PART_NANOS, Reply::decode);
      }

      @Override
      public CompletableFuture<Void> rebuild() {
        return callWithin(node, group, Kind.REBUILD, Bytes.EMPTY, PART_NANOS, response -> response)
            .thenAccept(response -> {});
      }

      @Override
      public CompletableFuture<Provenance> provenance() {
        return ShardCalls.this.provenance(node, group);
      }

      @Override
      public CompletableFuture<Void> record(Finding finding) {
        return callWithin(node, group, Kind.VERDICT, finding.encode(), PART_NANOS, reply -> reply)
            .thenAccept(reply -> {});
      }
    };
  }

  private <T> CompletableFuture<T> callWithin(
      String node, long group, int kind, Bytes body, long timeoutNanos, Function<Bytes, T> decode) {
    ShardRequest request = ShardRequest.of(group, timeoutNanos, body);
    return call(node, kind, request, clock.nanos() + timeoutNanos, Outcome.NOT_APPLIED, decode);
  }

  /**
   * Sends a request to a node and decodes the response.
   *
   * @param worst the worst possible outcome of a failure: NOT_APPLIED for read-only requests
   */
  private <T> CompletableFuture<T> call(
      String node,
      int kind,
      ShardRequest request,
      long deadlineNanos,
      Outcome worst,
      Function<Bytes, T> decode) {
    return call(node, kind, request.encode(), deadlineNanos, worst, decode);
  }

  private <T> CompletableFuture<T> call(
      String node,
      int kind,
      Bytes request,
      long deadlineNanos,
      Outcome worst,
      Function<Bytes, T> decode) {
    CompletableFuture<T> future = new CompletableFuture<>();
    var _ =
        calls
            .call(node, kind, request, deadlineNanos)
            .whenComplete((response, failure) -> {
              try {
                if (failure == null) {
                  future.complete(decode.apply(response));
                } else {
                  future.completeExceptionally(atWorst(worst, (KvException) failure));
                }
              } catch (KvException e) {
                future.completeExceptionally(
                    new KvException(
                        e.code(),
                        worst,
                        "cannot decode the response from node " + node + ": " + e,
                        e));
              }
            });
    return future;
  }

  private static KvException atWorst(Outcome worst, KvException why) {
    return worst != Outcome.NOT_APPLIED || why.outcome() == Outcome.NOT_APPLIED
        ? why
        : KvException.notApplied(why.code(), String.valueOf(why.getMessage()), why);
  }

  static Bytes encode(Applied applied) {
    return number(applied.index()).concat(ResultCodec.encode(applied.result()));
  }

  private static Applied applied(Bytes response) {
    BinaryReader in = new BinaryReader(response, "command result");
    long index = in.number();
    Bytes result = response.slice(response.length() - in.remaining(), response.length());
    return new Applied(index, ResultCodec.decode(result));
  }

  static Bytes number(long value) {
    return new BinaryWriter().number(value).finish();
  }

  static long number(Bytes input) {
    BinaryReader in = new BinaryReader(input, "index");
    long value = in.number();
    in.end();
    return value;
  }
}
