package dev.quoin.kv.cluster.shard.peer;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.replica.TracedEntry;
import dev.quoin.kv.cluster.shard.snapshot.DifferenceCodec;
import dev.quoin.kv.cluster.shard.snapshot.Provenance;
import dev.quoin.kv.cluster.shard.snapshot.SnapshotCodec;
import dev.quoin.kv.cluster.shard.snapshot.SnapshotPeer;
import dev.quoin.kv.core.ResponseBudget;
import dev.quoin.kv.core.history.HistoryPage;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.CommandCodec;
import dev.quoin.kv.core.operation.QueryCodec;
import dev.quoin.kv.core.operation.ReadMeter;
import dev.quoin.kv.core.operation.ReadTally;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.internal.concurrent.Burst;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Serves other nodes' {@link ShardCalls} from the local replicas. Requests that only another node
 * could serve are rejected, not forwarded.
 */
public final class ShardService {
  private interface Handler {
    CompletableFuture<Bytes> serve(LocalShard shard, ShardRequest request);
  }

  private interface SnapshotHandler {
    CompletableFuture<Bytes> serve(SnapshotPeer state, Bytes body);
  }

  private final PeerCalls calls;
  private final LongFunction<@Nullable LocalShard> shards;

  private ShardService(PeerCalls calls, LongFunction<@Nullable LocalShard> shards) {
    this.calls = calls;
    this.shards = shards;
  }

  /**
   * Registers the services.
   *
   * @param shards returns a local replica, or null; must be thread-safe
   */
  public static void start(
      PeerCalls calls, Clock clock, LongFunction<@Nullable LocalShard> shards) {
    ShardService service = new ShardService(calls, shards);
    service.serveCommands(clock);
    service.serveSnapshots();
    service.serveComparisons();
    calls.serve(
        Kind.STANDINGS,
        (from, input) -> CompletableFuture.completedFuture(service.standings(input)));
    calls.serve(
        Kind.SUBMIT_MANY, (from, input) -> ForwardedWrites.serve(input, clock.nanos(), shards));
    calls.serve(
        Kind.READ_MANY,
        (from, input) ->
            service.counted(
                ResponseBudget.MAX_BYTES, tally -> service.readMany(input, tally, clock.nanos())));
  }

  private void serveCommands(Clock clock) {
    serve(
        Kind.SUBMIT,
        (shard, request) ->
            shard
                .submit(CommandCodec.decode(request.body()), request.deadline(clock.nanos()))
                .thenApply(ShardCalls::encode));
    serve(
        Kind.WRITE,
        (shard, request) ->
            shard
                .write(EventualWrite.decode(request.body()), request.deadline(clock.nanos()))
                .thenApply(ShardCalls::encode));
    serve(
        Kind.SUBMIT_TRACED,
        (shard, request) ->
            shard
                .submit(traced(request.body()), request.deadline(clock.nanos()))
                .thenApply(ShardCalls::encode));
    serve(
        Kind.SUBMIT_EXCHANGE,
        (shard, request) ->
            shard
                .submit(
                    CommandCodec.decode(request.body()).asExchange(true),
                    request.deadline(clock.nanos()))
                .thenApply(ShardCalls::encode));
    serve(
        Kind.TRACED_ENTRY,
        (shard, request) -> {
          shard.traced(TracedEntry.decode(request.body()));
          return CompletableFuture.completedFuture(Bytes.EMPTY);
        });
    serve(
        Kind.READ,
        (shard, request) ->
            counted(Long.MAX_VALUE, tally -> read(shard, request, tally, clock.nanos())));
    serve(
        Kind.HISTORY,
        (shard, request) ->
            shard.history(ShardCalls.number(request.body())).thenApply(HistoryPage::encode));
    serve(Kind.READ_INDEX, (shard, request) -> shard.readIndex().thenApply(ShardCalls::number));
  }

  /** Runs reads whose entries count against this node's memory until the response is encoded. */
  private CompletableFuture<Bytes> counted(
      long maxBytes, Function<ReadTally, CompletableFuture<Bytes>> reads) {
    ReadTally tally = new ReadTally(calls.workingMemory().reserve(), maxBytes);
    try {
      return reads.apply(tally).whenComplete((response, failure) -> tally.close());
    } catch (RuntimeException | Error e) {
      tally.close();
      throw e;
    }
  }

  private static CompletableFuture<Bytes> read(
      LocalShard shard, ShardRequest request, ReadTally tally, long now) {
    ReadMeter meter = tally.newMeter();
    return shard
        .read(
            QueryCodec.decode(request.body()).metered(meter),
            request.consistency(),
            request.seen(),
            request.deadline(now))
        .thenApply(result -> {
          meter.collected(result.response());
          return ReadResultCodec.encode(result);
        });
  }

  private Bytes standings(Bytes input) {
    BinaryWriter out = new BinaryWriter();
    for (long group : new BinaryReader(input, "groups").list("groups", BinaryReader::number)) {
      LocalShard shard = shards.apply(group);
      (shard == null ? Standing.NONE : shard.standing()).encode(out);
    }
    return out.finish();
  }

  /** Omits the result of a read that fails. The caller repeats it alone and then gets the error. */
  private CompletableFuture<Bytes> readMany(Bytes input, ReadTally tally, long now) {
    List<ShardRequest> requests =
        new BinaryReader(input, "reads")
            .list("reads", in -> ShardRequest.decode(in.bytes("read", PeerCalls.MAX_BYTES)));
    List<CompletableFuture<Optional<Bytes>>> results = new ArrayList<>();
    Burst.run(() -> {
      for (ShardRequest request : requests) {
        LocalShard shard = shards.apply(request.group());
        results.add(
            shard == null
                ? CompletableFuture.completedFuture(Optional.empty())
                : read(shard, request, tally, now)
                    .handle((result, failure) -> Optional.ofNullable(result)));
      }
    });
    return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
        .thenApply(all -> {
          BinaryWriter out = new BinaryWriter();
          results.forEach(result -> out.optional(result.join().orElse(null)));
          return out.finish();
        });
  }

  private static Submission traced(Bytes input) {
    BinaryReader in = new BinaryReader(input, "traced command");
    String trace = in.text("trace", TracedEntry.MAX_TRACE_BYTES);
    Submission plain =
        CommandCodec.decode(input.slice(input.length() - in.remaining(), input.length()));
    return new Submission(
        plain.session(),
        plain.sequence(),
        plain.acknowledged(),
        new Command.Traced(plain.command(), trace));
  }

  private void serveSnapshots() {
    serve(
        Kind.ENTRIES,
        (shard, request) ->
            shard.entries(LogPage.Request.decode(request.body())).thenApply(LogPage::encode));
    serveSnapshot(
        Kind.SNAPSHOT_OPEN,
        (state, index) -> state.open(ShardCalls.number(index)).thenApply(SnapshotCodec::encode));
    serveSnapshot(
        Kind.SNAPSHOT_READ,
        (state, location) ->
            state.read(SnapshotCodec.location(location)).thenApply(SnapshotCodec::encode));
    serveSnapshot(
        Kind.DIFFERENCE_OPEN,
        (state, index) ->
            state.compare(ShardCalls.number(index)).thenApply(DifferenceCodec::encode));
    serveSnapshot(
        Kind.DIFFERENCE_PAGE,
        (state, location) ->
            state.page(DifferenceCodec.location(location)).thenApply(DifferenceCodec::encode));
  }

  private void serveComparisons() {
    serve(
        Kind.DIGEST,
        (shard, request) ->
            shard
                .compared()
                .digest(ComparedReplica.Request.decode(request.body()))
                .thenApply(ComparedReplica.Reply::encode));
    serve(
        Kind.REBUILD,
        (shard, request) -> shard.compared().rebuild().thenApply(done -> Bytes.EMPTY));
    serve(
        Kind.PROVENANCE,
        (shard, request) -> shard.compared().provenance().thenApply(Provenance::encode));
    serve(
        Kind.VERDICT,
        (shard, request) ->
            shard
                .compared()
                .record(ComparedReplica.Finding.decode(request.body()))
                .thenApply(done -> Bytes.EMPTY));
  }

  private void serveSnapshot(int kind, SnapshotHandler handler) {
    serve(kind, (shard, request) -> handler.serve(shard.snapshots(), request.body()));
  }

  private void serve(int kind, Handler handler) {
    calls.serve(
        kind,
        (from, input) -> {
          ShardRequest request = ShardRequest.decode(input);
          LocalShard shard = shards.apply(request.group());
          if (shard == null) {
            throw KvException.notApplied(
                ErrorCode.UNAVAILABLE, "this node has no replica of group " + request.group());
          }
          return handler.serve(shard, request);
        });
  }
}
