package dev.quoin.kv.cluster.shard.peer;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.FailureAssertions.assertFailed;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.cluster.shard.replica.Completion;
import dev.quoin.kv.cluster.shard.replica.ReadResult;
import dev.quoin.kv.cluster.shard.replica.ShardQuery;
import dev.quoin.kv.cluster.shard.replica.TracedEntry;
import dev.quoin.kv.cluster.shard.snapshot.Difference;
import dev.quoin.kv.cluster.shard.snapshot.DifferencePage;
import dev.quoin.kv.cluster.shard.snapshot.DifferencePage.Stored;
import dev.quoin.kv.cluster.shard.snapshot.SnapshotChunk;
import dev.quoin.kv.cluster.shard.snapshot.SnapshotManifest;
import dev.quoin.kv.cluster.shard.snapshot.SnapshotManifest.SnapshotFile;
import dev.quoin.kv.cluster.shard.snapshot.SnapshotPeer;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.internal.concurrent.Burst;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ShardCallsTest {
  private static final long GROUP = 12;
  private static final Submission PUT =
      new Submission(9, 2, 1, new PutOperation(3, utf8("k"), utf8("v"), Condition.ABSENT, 0));
  private static final Query COUNT = new Query.Count(3, KeyRange.all());

  private static final DifferencePage PAGE =
      new DifferencePage(
          utf8("z"), List.of(new Stored(utf8("k"), Bytes.EMPTY)), utf8("1234"), -7, 900);

  private final PeerPair pair = new PeerPair();
  private final ShardCalls calls = new ShardCalls(pair.a, pair.time);
  private final StubShard replica = new StubShard();
  private final long soon = pair.deadlineIn(Duration.ofSeconds(1));

  ShardCallsTest() {
    ShardService.start(pair.b, pair.time, group -> group == GROUP ? replica : null);
  }

  /** A stub that returns preset results and records the arguments of its calls. */
  private static final class StubShard implements LocalShard {
    final List<Object> received = new ArrayList<>();
    CompletableFuture<Applied> applied = new CompletableFuture<>();
    CompletableFuture<ReadResult> reading = new CompletableFuture<>();
    CompletableFuture<Long> index = completedFuture(77L);
    final List<Completion> shared = new ArrayList<>();

    @Override
    public void submitWrite(Submission write, long deadlineNanos, Completion completion) {
      received.addAll(List.of(write, deadlineNanos));
      shared.add(completion);
    }

    @Override
    public CompletableFuture<Applied> submit(Submission submission, long deadlineNanos) {
      received.addAll(List.of(submission, deadlineNanos));
      return applied;
    }

    @Override
    public CompletableFuture<ReadResult> read(
        Query query, Consistency consistency, long seen, long deadlineNanos) {
      received.addAll(List.of(query, consistency, seen, deadlineNanos));
      return reading;
    }

    @Override
    public CompletableFuture<Long> readIndex() {
      return index;
    }

    @Override
    public Standing standing() {
      return new Standing(3, 0, 77);
    }

    @Override
    public void traced(TracedEntry entry) {
      received.add(entry);
    }

    @Override
    public SnapshotPeer snapshots() {
      return new SnapshotPeer() {
        @Override
        public CompletableFuture<SnapshotManifest> open(long index) {
          return completedFuture(new SnapshotManifest(5, index, List.of(new SnapshotFile("f", 2))));
        }

        @Override
        public CompletableFuture<SnapshotChunk> read(SnapshotChunk.Location location) {
          return completedFuture(new SnapshotChunk(location, utf8("ab"), 99));
        }

        @Override
        public CompletableFuture<Difference> compare(long index) {
          return completedFuture(new Difference(6, index, 1_000, List.of("d1", "meta")));
        }

        @Override
        public CompletableFuture<DifferencePage> page(DifferencePage.Location location) {
          received.add(location);
          return completedFuture(PAGE);
        }
      };
    }
  }

  @Test
  void submitForwardsTheCommandAndDeadlineAndReturnsTheResult() {
    CompletableFuture<Applied> call = calls.submit("b", GROUP, PUT, soon);
    pair.time.run();
    assertThat(replica.received).containsExactly(PUT, soon);
    Applied applied = new Applied(40, new Result.Written(new Version(40, 1)));
    replica.applied.complete(applied);
    pair.time.run();
    assertThat(call).isCompletedWithValue(applied);
  }

  @Test
  void forwardedWriteFailsAsNotAppliedIfRejectedAndAsInDoubtIfItTimesOut() {
    CompletableFuture<Applied> refused = calls.submit("b", GROUP, PUT, soon);
    CompletableFuture<Applied> elsewhere = calls.submit("b", GROUP + 1, PUT, soon);
    replica.applied.completeExceptionally(
        KvException.notApplied(ErrorCode.UNAVAILABLE, "not the leader"));
    pair.time.run();
    assertFailed(refused, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    assertFailed(elsewhere, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    replica.applied = new CompletableFuture<>();
    CompletableFuture<Applied> lost = calls.submit("b", GROUP, PUT, soon);
    pair.time.advance(Duration.ofSeconds(1));
    pair.a.tick();
    assertFailed(lost, ErrorCode.DEADLINE_EXCEEDED, Outcome.IN_DOUBT);
  }

  private List<CompletableFuture<Applied>> submitTogether(long... groups) {
    List<CompletableFuture<Applied>> results = new ArrayList<>();
    Burst.run(() ->
        LongStream.of(groups)
            .forEach(group -> results.add(calls.submit("b", group, PUT, soon + results.size()))));
    pair.time.run();
    return results;
  }

  @Test
  void writesOfABurstShareACallAndKeepTheirOwnDeadlinesAndResults() {
    List<CompletableFuture<Applied>> results = submitTogether(GROUP, GROUP, GROUP, GROUP + 1);
    assertThat(pair.b.serving()).isOne();
    assertThat(replica.received).containsExactly(PUT, soon, PUT, soon + 1, PUT, soon + 2);
    Applied first = new Applied(40, new Result.Written(new Version(40, 1)));
    Applied afterTheLock = new Applied(41, new Result.Written(new Version(41, 0)));
    replica.applied.complete(afterTheLock);

    replica.shared.get(0).applied(first.index(), first.result());
    replica.shared.get(1).failed(KvException.notApplied(ErrorCode.CONFLICT, "locked"));
    replica.shared.get(2).failed(new KvException(ErrorCode.CLOSED, Outcome.IN_DOUBT, "stopped"));
    pair.time.run();

    assertThat(results.get(0)).isCompletedWithValue(first);
    assertThat(results.get(1)).isCompletedWithValue(afterTheLock);
    assertFailed(results.get(2), ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    assertFailed(results.get(3), ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
  }

  @Test
  void sharedCallWithoutAResponseLeavesEveryWriteInDoubt() {
    List<CompletableFuture<Applied>> results = submitTogether(GROUP, GROUP);
    pair.time.advance(Duration.ofSeconds(2));
    pair.a.tick();
    pair.time.run();

    results.forEach(result -> assertFailed(result, ErrorCode.DEADLINE_EXCEEDED, Outcome.IN_DOUBT));
    assertThat(replica.received).containsExactly(PUT, soon, PUT, soon + 1);
  }

  @Test
  void stalledWriteDelaysNoWriteWithAnotherGroupOrAnEarlierDeadline() {
    List<CompletableFuture<Applied>> results = new ArrayList<>();
    long later = soon + Duration.ofMinutes(1).toNanos();
    Burst.run(() -> {
      results.add(calls.submit("b", GROUP + 1, PUT, later));
      results.add(calls.submit("b", GROUP, PUT, soon));
      results.add(calls.submit("b", GROUP, PUT, later));
    });
    pair.time.run();
    assertFailed(results.get(0), ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);

    pair.time.advance(Duration.ofMillis(1_100));
    pair.a.tick();
    pair.time.run();

    assertFailed(results.get(1), ErrorCode.DEADLINE_EXCEEDED, Outcome.IN_DOUBT);
    assertThat(results.get(2)).isNotDone();
  }

  @Test
  void olderNodeGetsTheWritesOfABurstOneByOne() {
    pair.b.serve(
        Kind.SUBMIT_MANY,
        (from, request) -> {
          throw KvException.notApplied(ErrorCode.UNSUPPORTED, "unknown request kind");
        });
    Applied applied = new Applied(40, new Result.Written(new Version(40, 1)));
    replica.applied.complete(applied);

    assertThat(submitTogether(GROUP, GROUP))
        .allSatisfy(result -> assertThat(result).isCompletedWithValue(applied));
  }

  @Test
  void traceContextIsForwardedWithCommandsAndEntries() {
    Submission traced = new Submission(9, 2, 1, new Command.Traced(PUT.command(), "00-a-b-01 c=d"));
    CompletableFuture<Applied> call = calls.submit("b", GROUP, traced, soon);
    TracedEntry entry = new TracedEntry(-7, List.of("00-a-b-01", "00-c-d-01 é=f"));
    calls.traced("b", GROUP, entry);
    pair.time.run();
    assertThat(replica.received).containsExactly(traced, soon, entry);
    assertThat(call).isNotDone();
  }

  @Test
  void exchangeKeepsItsMark() {
    var _ = calls.submit("b", GROUP, PUT.asExchange(true), soon);
    pair.time.run();
    assertThat(replica.received).containsExactly(PUT.asExchange(true), soon);
  }

  @Test
  void everyReadResponseTypeRoundTripsBetweenPeers() {
    Entry one = new Entry(utf8("a"), utf8("1"), new Version(300, 2));
    Entry other = new Entry(utf8("b"), Bytes.EMPTY, new Version(1, 0));
    for (Response response :
        List.of(
            Response.Found.NOTHING,
            new Response.Found(one),
            new Response.Entries(List.of()),
            new Response.Entries(List.of(one, other)),
            new Response.Page(List.of(other), true),
            new Response.Page(List.of(), false),
            new Response.Counted(1L << 40),
            new Response.Changes(
                7,
                List.of(
                    new Response.Changes.Part(GROUP, 12, List.of()),
                    new Response.Changes.Part(
                        GROUP,
                        15,
                        List.of(
                            new Response.Changed(
                                13, one.key(), one.value(), one.version(), 1L << 40, null),
                            new Response.Changed(
                                14, one.key(), null, one.version(), 5, one.value()))))))) {
      replica.reading = completedFuture(new ReadResult(41, response));
      CompletableFuture<ReadResult> call =
          calls.read("b", GROUP, COUNT, Consistency.SEQUENTIAL, 40, soon);
      pair.time.run();
      assertThat(call).isCompletedWithValue(new ReadResult(41, response));
    }
    assertThat(replica.received.subList(0, 4))
        .containsExactly(COUNT, Consistency.SEQUENTIAL, 40L, soon);
  }

  @Test
  void timedOutReadFailsAsNotApplied() {
    CompletableFuture<ReadResult> lost =
        calls.read("b", GROUP, COUNT, Consistency.LINEARIZABLE, 0, soon);
    pair.time.advance(Duration.ofSeconds(1));
    pair.a.tick();
    assertFailed(lost, ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED);
  }

  @Test
  void readIndexRequestToAPeerReturnsItsIndexOrPropagatesItsError() {
    CompletableFuture<Long> index = calls.readIndex("b", GROUP, soon);
    pair.time.run();
    assertThat(index).isCompletedWithValue(77L);
    replica.index =
        CompletableFuture.failedFuture(
            KvException.notApplied(ErrorCode.UNAVAILABLE, "not the leader"));
    CompletableFuture<Long> refused = calls.readIndex("b", GROUP, soon);
    pair.time.run();
    assertFailed(refused, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
  }

  @Test
  void snapshotManifestAndChunkAreFetchedFromAPeer() {
    SnapshotPeer peer = calls.snapshots("b", GROUP);
    CompletableFuture<SnapshotManifest> manifest = peer.open(30);
    SnapshotChunk.Location location = new SnapshotChunk.Location(5, 0, 0, 2);
    CompletableFuture<SnapshotChunk> chunk = peer.read(location);
    pair.time.run();
    assertThat(manifest)
        .isCompletedWithValue(new SnapshotManifest(5, 30, List.of(new SnapshotFile("f", 2))));
    assertThat(chunk).isCompletedWithValue(new SnapshotChunk(location, utf8("ab"), 99));
  }

  @Test
  void incrementalSnapshotAndItsPagesAreFetchedFromAPeer() {
    SnapshotPeer peer = calls.snapshots("b", GROUP);
    CompletableFuture<Difference> difference = peer.compare(30);
    DifferencePage.Location location = new DifferencePage.Location(6, 9, "d1", utf8("a"));
    CompletableFuture<DifferencePage> page = peer.page(location);
    pair.time.run();
    assertThat(difference)
        .isCompletedWithValue(new Difference(6, 30, 1_000, List.of("d1", "meta")));
    assertThat(page).isCompletedWithValue(PAGE);
    assertThat(replica.received).containsExactly(location);
  }

  @Test
  void malformedReplyIsInDoubtForWritesAndNotAppliedForReads() {
    pair.b.serve(Kind.SUBMIT, (from, request) -> completedFuture(Bytes.EMPTY));
    pair.b.serve(Kind.READ, (from, request) -> completedFuture(utf8("?")));
    CompletableFuture<Applied> write = calls.submit("b", GROUP, PUT, soon);
    CompletableFuture<ReadResult> read =
        calls.read("b", GROUP, COUNT, Consistency.EVENTUAL, 0, soon);
    pair.time.run();
    assertFailed(write, ErrorCode.INVALID_ARGUMENT, Outcome.IN_DOUBT);
    assertFailed(read, ErrorCode.FORMAT_TOO_NEW, Outcome.NOT_APPLIED);
  }

  @Test
  void readResultCodecRejectsNonQueryResponses() {
    ReadResult reading = new ReadResult(1, Response.Done.INSTANCE);
    assertThatThrownBy(() -> ReadResultCodec.encode(reading))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> ReadResultCodec.decode(Bytes.copyOf(new byte[] {1, 1, 11})))
        .hasMessageContaining("kind: 11 (expected: 1 to 10)");
  }

  @Test
  void multiShardReadReturnsTheResultOfOneShardEvenIfAnotherShardFails() {
    ReadResult result = new ReadResult(5, new Response.Counted(3));
    replica.reading.complete(result);
    var call =
        calls.read(
            "b",
            List.of(new ShardQuery(GROUP + 1, COUNT, 0), new ShardQuery(GROUP, COUNT, 4)),
            Consistency.SEQUENTIAL,
            soon);
    pair.time.run();
    assertThat(replica.received).containsExactly(COUNT, Consistency.SEQUENTIAL, 4L, soon);
    assertThat(call.join()).containsExactly(null, result);
  }

  @Test
  void raftStatusOfSeveralGroupsIsReturnedInRequestOrder() {
    var call = calls.standings("b", List.of(GROUP + 1, GROUP), soon);
    pair.time.run();
    assertThat(call).isCompletedWithValue(List.of(Standing.NONE, replica.standing()));
  }
}
