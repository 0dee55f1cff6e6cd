package dev.quoin.kv.cluster.shard.replica;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.history.HistoryBudget;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.tck.reference.ManualScheduler;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A single replica whose log is a list. The test decides when entries commit, and everything runs
 * on the test's thread.
 */
final class TestGroup implements ReplicaListener {
  final FakeClock clock = new FakeClock();
  private final ManualScheduler loop = new ManualScheduler();
  final ManualScheduler scheduler = new ManualScheduler();
  final List<@Nullable Bytes> log;
  final List<PendingEntry> pending = new ArrayList<>();
  final List<CompletableFuture<Long>> rounds = new ArrayList<>();
  final List<Throwable> failures = new ArrayList<>();
  final List<Integer> batches = new ArrayList<>();
  final StorageEngine engine;
  final Replica replica;
  boolean isOnSharedThread;
  int reads;

  long truncatedUpTo;

  TestGroup(StorageEngine engine, ReplicaOptions options, List<@Nullable Bytes> log) {
    this(engine, options, log, new ReplicaMemory(HeapShare.WHOLE, () -> Long.MAX_VALUE));
  }

  TestGroup(
      StorageEngine engine,
      ReplicaOptions options,
      List<@Nullable Bytes> log,
      ReplicaMemory memory) {
    this.engine = engine;
    this.log = log;
    Platform platform = Platform.system().withClock(clock).withScheduler(scheduler);
    this.replica =
        new Replica(
            KeyspaceStateMachine.open(engine, Durability.BUFFERED),
            new ReplicaParts(
                new ListLog(),
                this::propose,
                this::round,
                loop::execute,
                this::executeOnSharedThread,
                HistoryBudget.defaults(clock),
                memory,
                platform,
                options,
                this));
  }

  private void executeOnSharedThread(Runnable task) {
    scheduler.execute(() -> {
      isOnSharedThread = true;
      task.run();
      isOnSharedThread = false;
    });
  }

  static TestGroup of(StorageEngine engine, ReplicaOptions options) {
    return new TestGroup(engine, options, new ArrayList<>());
  }

  /** Opens a group on a new reference engine. */
  static TestGroup open(Path directory, ReplicaOptions options) {
    return of(TestEngine.REFERENCE.open(directory.resolve("e"), Platform.system()), options);
  }

  void close() {
    replica.close();
    engine.close();
  }

  /** Rejects reads of the entries that a real log could already have dropped. */
  private final class ListLog implements ReplicaLog {
    @Override
    public @Nullable Bytes read(long index) {
      if (index <= truncatedUpTo) {
        throw KvException.notApplied(ErrorCode.NOT_FOUND, "entry " + index + " was cut");
      }
      reads++;
      return log.get((int) index - 1);
    }

    @Override
    public void appliedDurably(long index) {
      truncatedUpTo = index;
    }
  }

  private void propose(Bytes payload, PendingEntry entry) {
    log.add(payload);
    pending.add(entry);
  }

  private CompletableFuture<Long> round() {
    CompletableFuture<Long> round = new CompletableFuture<>();
    rounds.add(round);
    return round;
  }

  @Override
  public void failed(Throwable error) {
    failures.add(error);
  }

  @Override
  public void applied(int entries, long lag, long nanos) {
    batches.add(entries);
  }

  /** Commits the pending entries, which are the last ones in the log. */
  void commitAll() {
    int from = log.size() - pending.size();
    for (int i = 0; i < pending.size(); i++) {
      Bytes payload = log.get(from + i);
      if (payload != null) {
        replica.committed(from + i + 1, payload, pending.get(i));
      }
    }
    pending.clear();
  }

  /** Runs the loop until it is idle, and returns whether it had any tasks. */
  boolean runLoop() {
    boolean hadTasks = loop.size() > 0;
    while (loop.size() > 0) {
      loop.runAll();
    }
    return hadTasks;
  }

  /** Ticks the replica, and runs the loop and the scheduler until both are idle. */
  void settle() {
    replica.tick();
    while (runLoop() || scheduler.size() > 0) {
      scheduler.runAll();
    }
  }

  /** Proposes, commits and applies everything. */
  void run() {
    settle();
    while (!pending.isEmpty()) {
      commitAll();
      settle();
    }
  }

  CompletableFuture<Result> submit(Command command) {
    return submit(Submission.of(command));
  }

  CompletableFuture<Result> submit(Submission submission) {
    CompletableFuture<Result> result = new CompletableFuture<>();
    CompletableFuture<Applied> applied = replica.submit(submission, clock.nanos() + 1_000_000_000L);
    var _ =
        applied.whenComplete((done, failure) -> {
          if (failure == null) {
            result.complete(done.result());
          } else {
            result.completeExceptionally(failure);
          }
        });
    return result;
  }

  /** Submits without looking at the result. */
  void write(Command command) {
    var _ = submit(command);
  }

  @Nullable String value(String key) {
    return replica.read(machine -> {
      var entry = machine.get(1, Bytes.utf8(key));
      return entry == null ? null : entry.value().toUtf8();
    });
  }

  static Operation put(String key, String value) {
    return new PutOperation(1, Bytes.utf8(key), Bytes.utf8(value), Condition.ALWAYS, 0);
  }

  static Operation put(String key, int bytes) {
    return new PutOperation(1, Bytes.utf8(key), Bytes.copyOf(new byte[bytes]), Condition.ALWAYS, 0);
  }

  static Command putIfAbsent(String key, String value) {
    return new PutOperation(1, Bytes.utf8(key), Bytes.utf8(value), Condition.ABSENT, 0);
  }
}
