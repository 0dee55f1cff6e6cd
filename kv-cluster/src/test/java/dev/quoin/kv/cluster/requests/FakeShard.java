package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.Shard;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.cluster.shard.replica.ReadResult;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.core.operation.LogEntry;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.ReadMeter;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A single-replica shard that commits immediately, fails on demand, and records its reads. */
final class FakeShard implements Shard {
  /** A recorded read, in which {@code seen} is the minimum log index that it had to observe. */
  record Read(Query query, Consistency consistency, long seen) {}

  final List<Read> reads = new ArrayList<>();
  final List<Submission> submissions = new ArrayList<>();

  /** The responses to watch reads, by start position. */
  final Map<Long, CompletableFuture<Response.Changes.Part>> changes = new HashMap<>();

  /** The keys that the history reports as changed. */
  final List<Bytes> changedKeys = new ArrayList<>();

  Runnable beforeRead = () -> {};
  Runnable beforeSubmit = () -> {};
  @Nullable String leader = FakeCluster.NODE;
  @Nullable RuntimeException failure;
  int entriesReturned;

  private final long group;
  private final KeyspaceStateMachine machine;
  private long index;

  FakeShard(long group, StorageEngine engine) {
    this.group = group;
    this.machine = KeyspaceStateMachine.open(engine, Durability.NONE);
  }

  @Override
  public long group() {
    return group;
  }

  @Override
  public @Nullable String leader() {
    return leader;
  }

  @Override
  public Shard here() {
    return FakeCluster.NODE.equals(leader) ? this : new FollowerView();
  }

  /** The local view of the shard while this node is not its leader. */
  private final class FollowerView implements Shard {
    @Override
    public long group() {
      return group;
    }

    @Override
    public @Nullable String leader() {
      return leader;
    }

    @Override
    public Shard here() {
      return this;
    }

    @Override
    public CompletableFuture<Response.Changes.Part> changes(
        Query.ReadChanges query, long deadlineNanos) {
      return CompletableFuture.failedFuture(KvException.notApplied(ErrorCode.UNAVAILABLE, "no"));
    }

    @Override
    public CompletableFuture<Applied> submit(Submission submission, long deadlineNanos) {
      return CompletableFuture.failedFuture(KvException.notApplied(ErrorCode.UNAVAILABLE, "no"));
    }

    @Override
    public CompletableFuture<ReadResult> read(
        Query query, Consistency consistency, long seen, long deadlineNanos) {
      return CompletableFuture.failedFuture(KvException.notApplied(ErrorCode.UNAVAILABLE, "no"));
    }
  }

  @Override
  public CompletableFuture<Response.Changes.Part> changes(
      Query.ReadChanges query, long deadlineNanos) {
    return failure != null
        ? CompletableFuture.failedFuture(failure)
        : changes.computeIfAbsent(query.from(), from -> new CompletableFuture<>());
  }

  @Override
  public CompletableFuture<Applied> submit(Submission submission, long deadlineNanos) {
    if (failure != null) {
      return CompletableFuture.failedFuture(failure);
    }
    beforeSubmit.run();
    submissions.add(submission);
    index++;
    List<Result> results =
        machine.apply(List.of(new LogEntry(index, index, List.of(submission)))).get(0);
    return CompletableFuture.completedFuture(new Applied(index, results.get(0)));
  }

  @Override
  public CompletableFuture<ReadResult> read(
      Query query, Consistency consistency, long seen, long deadlineNanos) {
    reads.add(new Read(query, consistency, seen));
    if (failure != null) {
      return CompletableFuture.failedFuture(failure);
    } else if (query instanceof Query.ReadKeys keys) {
      Response changed = new Query.ReadKeys.Keys(keys.from(), changedKeys).toResponse();
      return CompletableFuture.completedFuture(new ReadResult(machine.visibleIndex(), changed));
    }
    beforeRead.run();
    try {
      Response response = machine.read(query, 0, () -> false).response();
      entriesReturned += ReadMeter.entries(response).size();
      return CompletableFuture.completedFuture(new ReadResult(machine.visibleIndex(), response));
    } catch (KvException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
