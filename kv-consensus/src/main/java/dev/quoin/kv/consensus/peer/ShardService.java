package dev.quoin.kv.consensus.peer;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.replica.TracedEntry;
import dev.quoin.kv.consensus.replica.snapshot.DifferenceCodec;
import dev.quoin.kv.consensus.replica.snapshot.SnapshotCodec;
import dev.quoin.kv.consensus.replica.snapshot.SnapshotPeer;
import dev.quoin.kv.core.command.Command;
import dev.quoin.kv.core.command.CommandCodec;
import dev.quoin.kv.core.command.QueryCodec;
import dev.quoin.kv.core.command.Submission;
import dev.quoin.kv.core.history.HistoryPage;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * What serves {@link ShardCalls} of other nodes by the replicas that are here. A request ends here:
 * one that only another node could serve is refused.
 */
public final class ShardService {
  /** Serves a request by the replica it is for. */
  private interface Verb {
    CompletableFuture<Bytes> serve(LocalShard shard, ShardRequest request);
  }

  /** Tells of the state of a replica. */
  private interface StateVerb {
    CompletableFuture<Bytes> serve(SnapshotPeer state, Bytes subject);
  }

  private final PeerCalls calls;
  private final LongFunction<@Nullable LocalShard> shards;

  private ShardService(PeerCalls calls, LongFunction<@Nullable LocalShard> shards) {
    this.calls = calls;
    this.shards = shards;
  }

  /**
   * Has requests to shards served from now on.
   *
   * @param shards finds the replica of a group on this node, or null; called by any thread
   */
  public static void start(
      PeerCalls calls, Clock clock, LongFunction<@Nullable LocalShard> shards) {
    ShardService service = new ShardService(calls, shards);
    service.serveCommands(clock);
    service.serveStates();
  }

  private void serveCommands(Clock clock) {
    serve(
        Kind.SUBMIT,
        (shard, request) ->
            shard
                .submit(CommandCodec.decode(request.subject()), request.deadline(clock.nanos()))
                .thenApply(ShardCalls::encode));
    serve(
        Kind.WRITE,
        (shard, request) ->
            shard
                .write(EventualWrite.decode(request.subject()), request.deadline(clock.nanos()))
                .thenApply(ShardCalls::encode));
    serve(
        Kind.SUBMIT_TRACED,
        (shard, request) ->
            shard
                .submit(traced(request.subject()), request.deadline(clock.nanos()))
                .thenApply(ShardCalls::encode));
    serve(
        Kind.TRACED_ENTRY,
        (shard, request) -> {
          shard.traced(TracedEntry.decode(request.subject()));
          return CompletableFuture.completedFuture(Bytes.EMPTY);
        });
    serve(
        Kind.READ,
        (shard, request) ->
            shard
                .read(
                    QueryCodec.decode(request.subject()),
                    request.consistency(),
                    request.seen(),
                    request.deadline(clock.nanos()))
                .thenApply(ReadResultCodec::encode));
    serve(
        Kind.HISTORY,
        (shard, request) ->
            shard.history(ShardCalls.number(request.subject())).thenApply(HistoryPage::encode));
    serve(Kind.READ_INDEX, (shard, request) -> shard.readIndex().thenApply(ShardCalls::number));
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

  private void serveStates() {
    serveState(
        Kind.SNAPSHOT_OPEN,
        (state, index) -> state.open(ShardCalls.number(index)).thenApply(SnapshotCodec::encode));
    serveState(
        Kind.SNAPSHOT_READ,
        (state, place) -> state.read(SnapshotCodec.place(place)).thenApply(SnapshotCodec::encode));
    serveState(
        Kind.DIFFERENCE_OPEN,
        (state, index) ->
            state.compare(ShardCalls.number(index)).thenApply(DifferenceCodec::encode));
    serveState(
        Kind.DIFFERENCE_PAGE,
        (state, place) ->
            state.page(DifferenceCodec.place(place)).thenApply(DifferenceCodec::encode));
  }

  private void serveState(int kind, StateVerb verb) {
    serve(kind, (shard, request) -> verb.serve(shard.snapshots(), request.subject()));
  }

  private void serve(int kind, Verb verb) {
    calls.serve(
        kind,
        (from, input) -> {
          ShardRequest request = ShardRequest.decode(input);
          LocalShard shard = shards.apply(request.group());
          if (shard == null) {
            throw KvException.notApplied(
                ErrorCode.UNAVAILABLE, "there is no replica of group " + request.group() + " here");
          }
          return verb.serve(shard, request);
        });
  }
}
