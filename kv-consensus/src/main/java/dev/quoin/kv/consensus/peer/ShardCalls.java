package dev.quoin.kv.consensus.peer;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.consensus.replica.Applied;
import dev.quoin.kv.consensus.replica.ReadResult;
import dev.quoin.kv.consensus.replica.TracedEntry;
import dev.quoin.kv.consensus.replica.snapshot.Difference;
import dev.quoin.kv.consensus.replica.snapshot.DifferenceCodec;
import dev.quoin.kv.consensus.replica.snapshot.DifferencePage;
import dev.quoin.kv.consensus.replica.snapshot.SnapshotChunk;
import dev.quoin.kv.consensus.replica.snapshot.SnapshotCodec;
import dev.quoin.kv.consensus.replica.snapshot.SnapshotManifest;
import dev.quoin.kv.consensus.replica.snapshot.SnapshotPeer;
import dev.quoin.kv.core.command.Command;
import dev.quoin.kv.core.command.CommandCodec;
import dev.quoin.kv.core.command.Query;
import dev.quoin.kv.core.command.QueryCodec;
import dev.quoin.kv.core.command.ResultCodec;
import dev.quoin.kv.core.command.Submission;
import dev.quoin.kv.core.history.HistoryPage;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The shards of other nodes, as this node uses them: each call goes to the node that is named, and
 * ends there. Thread-safe; nothing blocks. Futures fail with {@link KvException}s.
 */
public final class ShardCalls implements GroupPeers {
  /** A checkpoint may be a copy of all data; whoever asks again later is given it. */
  private static final long OPEN_NANOS = TimeUnit.SECONDS.toNanos(120);

  private static final long PART_NANOS = TimeUnit.SECONDS.toNanos(15);

  /** By then an entry is applied, or its trace goes without. */
  private static final long TRACED_ENTRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final PeerCalls calls;
  private final Clock clock;

  /** Makes calls on this node's links. */
  public ShardCalls(PeerCalls calls, Clock clock) {
    this.calls = calls;
    this.clock = clock;
  }

  /** Has a command carried out, as {@link LocalShard#submit} of that node. */
  public CompletableFuture<Applied> submit(
      String node, long group, Submission submission, long deadlineNanos) {
    Bytes subject = CommandCodec.encode(submission);
    if (!(submission.command() instanceof Command.Traced traced)) {
      return submit(node, Kind.SUBMIT, group, subject, deadlineNanos);
    }
    Bytes both = new BinaryWriter().text(traced.trace()).finish().concat(subject);
    return submit(node, Kind.SUBMIT_TRACED, group, both, deadlineNanos)
        .exceptionallyCompose(
            failure ->
                failure instanceof KvException why
                        && why.code() == ErrorCode.UNSUPPORTED
                        && why.outcome() == Outcome.NOT_APPLIED
                    // A node of an earlier build, which knows nothing of traces.
                    ? submit(node, Kind.SUBMIT, group, subject, deadlineNanos)
                    : CompletableFuture.failedFuture(failure));
  }

  private CompletableFuture<Applied> submit(
      String node, int kind, long group, Bytes subject, long deadlineNanos) {
    return call(
        node,
        kind,
        ShardRequest.of(group, deadlineNanos - clock.nanos(), subject),
        deadlineNanos,
        Outcome.IN_DOUBT,
        ShardCalls::applied);
  }

  /** Has a command carried out on an eventual shard, as {@link LocalShard#write} of that node. */
  public CompletableFuture<Applied> write(
      String node, long group, EventualWrite write, long deadlineNanos) {
    return submit(node, Kind.WRITE, group, write.encode(), deadlineNanos);
  }

  /** Whoever does not know of traces refuses this, which changes nothing. */
  @Override
  public void traced(String node, long group, TracedEntry entry) {
    Bytes request = ShardRequest.of(group, 0, entry.encode()).encode();
    var unused = calls.call(node, Kind.TRACED_ENTRY, request, clock.nanos() + TRACED_ENTRY_NANOS);
  }

  /** Reads, as {@link LocalShard#read} of that node; a failure is NOT_APPLIED. */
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
        return ask(Kind.SNAPSHOT_OPEN, number(index), OPEN_NANOS, SnapshotCodec::manifest);
      }

      @Override
      public CompletableFuture<SnapshotChunk> read(SnapshotChunk.Place place) {
        Bytes subject = SnapshotCodec.encode(place);
        return ask(Kind.SNAPSHOT_READ, subject, PART_NANOS, SnapshotCodec::chunk);
      }

      @Override
      public CompletableFuture<Difference> compare(long index) {
        return ask(Kind.DIFFERENCE_OPEN, number(index), PART_NANOS, DifferenceCodec::difference);
      }

      @Override
      public CompletableFuture<DifferencePage> page(DifferencePage.Place place) {
        Bytes subject = DifferenceCodec.encode(place);
        return ask(Kind.DIFFERENCE_PAGE, subject, PART_NANOS, DifferenceCodec::page);
      }

      private <T> CompletableFuture<T> ask(
          int kind, Bytes subject, long timeoutNanos, Function<Bytes, T> decode) {
        ShardRequest request = ShardRequest.of(group, timeoutNanos, subject);
        long deadlineNanos = clock.nanos() + timeoutNanos;
        return call(node, kind, request, deadlineNanos, Outcome.NOT_APPLIED, decode);
      }
    };
  }

  /**
   * Asks a node.
   *
   * @param worst what a failure can have done at most: NOT_APPLIED where nothing is written
   */
  private <T> CompletableFuture<T> call(
      String node,
      int kind,
      ShardRequest request,
      long deadlineNanos,
      Outcome worst,
      Function<Bytes, T> decode) {
    CompletableFuture<T> answered = new CompletableFuture<>();
    var unused =
        calls
            .call(node, kind, request.encode(), deadlineNanos)
            .whenComplete(
                (answer, failure) -> {
                  try {
                    if (failure == null) {
                      answered.complete(decode.apply(answer));
                    } else {
                      answered.completeExceptionally(atWorst(worst, (KvException) failure));
                    }
                  } catch (KvException e) {
                    answered.completeExceptionally(
                        new KvException(e.code(), worst, "answer of " + node + ": " + e, e));
                  }
                });
    return answered;
  }

  private static KvException atWorst(Outcome worst, KvException why) {
    return worst != Outcome.NOT_APPLIED || why.outcome() == Outcome.NOT_APPLIED
        ? why
        : KvException.notApplied(why.code(), String.valueOf(why.getMessage()), why);
  }

  static Bytes encode(Applied applied) {
    return number(applied.index()).concat(ResultCodec.encode(applied.result()));
  }

  private static Applied applied(Bytes answer) {
    BinaryReader in = new BinaryReader(answer, "result of a shard");
    long index = in.number();
    Bytes result = answer.slice(answer.length() - in.remaining(), answer.length());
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
