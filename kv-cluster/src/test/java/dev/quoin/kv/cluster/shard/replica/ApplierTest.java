package dev.quoin.kv.cluster.shard.replica;

import static dev.quoin.kv.tck.internal.FailureAssertions.assertFailed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.EntryCodec;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.tck.fault.FileOperation;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApplierTest {
  private static final ReplicaOptions OPTIONS =
      new ReplicaOptions(
          1000, 64 << 20, 8, 10, 10_000, Duration.ofSeconds(1), 100_000, Duration.ofHours(1), 2);

  @TempDir Path directory;
  private final FaultyFiles files = new FaultyFiles(Platform.system().files());
  private StorageEngine engine;
  private TestGroup group;

  @BeforeEach
  void open() {
    engine = open("e");
    group = TestGroup.of(engine, OPTIONS);
  }

  private StorageEngine open(String name) {
    return TestEngine.MMAP.open(directory.resolve(name), Platform.system().withFiles(files));
  }

  @AfterEach
  void close() {
    group.replica.close();
    engine.close();
  }

  private static Bytes entry(String key, String value) {
    return EntryCodec.encode(1, List.of(Submission.of(TestGroup.put(key, value))), 0, false);
  }

  private void commit(@Nullable Bytes payload) {
    group.log.add(payload);
    if (payload != null) {
      group.replica.committed(group.log.size(), payload, null);
    }
  }

  @Test
  void queuedEntriesAreAppliedInBatches() {
    for (int i = 0; i < 100; i++) {
      commit(entry("k" + i, "v"));
    }
    assertThat(group.replica.appliedIndex()).isZero();
    assertThat(group.replica.committedIndex()).isEqualTo(100);
    group.settle();
    assertThat(group.batches).containsExactly(100);
    assertThat(group.replica.appliedIndex()).isEqualTo(100);
    assertThat(group.reads).as("nothing had to be read from the log").isZero();
    for (int i = 0; i < 300; i++) {
      commit(entry("k" + i, "w"));
    }
    group.settle();
    assertThat(group.batches).containsExactly(100, 256, 44);
    assertThat(group.value("k99")).isEqualTo("w");
  }

  @Test
  void committedEntryIsAppliedOnTheNextTimerTickUnlessAReadIsWaitingForIt() {
    commit(entry("a", "1"));
    assertThat(group.scheduler.size()).isZero();
    CompletableFuture<Long> reader = group.replica.sequential(1, Long.MAX_VALUE);
    group.scheduler.runAll();
    assertThat(reader).isCompletedWithValue(1L);
    commit(entry("a", "2"));
    assertThat(group.scheduler.size()).isZero();
    group.replica.tick();
    group.scheduler.runAll();
    assertThat(group.value("a")).isEqualTo("2");
    reader = group.replica.sequential(4, Long.MAX_VALUE);
    group.scheduler.runAll();
    commit(entry("a", "3"));
    commit(entry("a", "4"));
    group.scheduler.runAll();
    assertThat(reader).as("an entry committed after the read began").isCompletedWithValue(4L);
  }

  @Test
  void entriesBeyondTheMemoryLimitAreReadFromTheLog() {
    CompletableFuture<Result> own = group.submit(TestGroup.put("own", 20_000));
    group.runLoop();
    group.commitAll();
    for (int i = 0; i < 500; i++) {
      commit(entry("k" + i, "v".repeat(100)));
    }
    group.settle();
    assertThat(own).isCompleted();
    assertThat(group.reads).isBetween(420, 450);
    assertThat(group.replica.appliedIndex()).isEqualTo(501);
    assertThat(group.value("k499")).hasSize(100);
  }

  @Test
  void entriesWithoutCommandsAdvanceTheAppliedIndex() {
    commit(entry("a", "1"));
    commit(null);
    commit(null);
    commit(entry("a", "2"));
    group.settle();
    assertThat(group.replica.appliedIndex()).isEqualTo(4);
    assertThat(group.value("a")).isEqualTo("2");
    commit(null);
    group.replica.committedTo(5);
    group.settle();
    assertThat(group.replica.appliedIndex()).isEqualTo(5);
    group.replica.committed(4, entry("a", "again"), null);
    group.settle();
    assertThat(group.value("a")).isEqualTo("2");
  }

  @Test
  void unappliedEntriesAreReplayedFromTheLogAtStartup() {
    for (int i = 0; i < 30; i++) {
      commit(i % 7 == 3 ? null : entry("k" + i, "v"));
    }
    group.settle();
    group.replica.close();
    try (StorageEngine behind = open("f")) {
      TestGroup other = new TestGroup(behind, OPTIONS, group.log);
      other.replica.committedTo(20);
      other.replica.committed(21, java.util.Objects.requireNonNull(group.log.get(20)), null);
      other.settle();
      assertThat(other.replica.appliedIndex()).isEqualTo(21);
      other.replica.committedTo(30);
      other.settle();
      assertThat(TestEngine.content(behind)).isEqualTo(TestEngine.content(engine)).hasSize(26);
    }
  }

  @Test
  void replicaSyncsItsEngineAtATimeOrByteLimitAndThenAllowsLogTruncation() {
    commit(entry("a", "1"));
    group.settle();
    group.replica.tick();
    group.settle();
    assertThat(group.replica.durableIndex()).isZero();
    group.clock.advance(Duration.ofSeconds(1));
    group.replica.tick();
    group.settle();
    assertThat(group.replica.durableIndex()).isEqualTo(1);
    assertThat(group.truncatedUpTo).isEqualTo(1);
    long syncs = files.count(FileOperation.SYNC);
    group.clock.advance(Duration.ofSeconds(1));
    group.replica.tick();
    group.settle();
    assertThat(files.count(FileOperation.SYNC)).as("no sync without new entries").isEqualTo(syncs);
    commit(entry("b", "v".repeat(100_000)));
    group.settle();
    assertThat(group.replica.durableIndex()).as("synced because of the byte limit").isEqualTo(2);
  }

  @Test
  void engineWriteFailureStopsTheReplicaAndIsReported() {
    CompletableFuture<Result> before = group.submit(TestGroup.put("a", "1"));
    group.run();
    files.fail(FileOperation.WRITE);
    CompletableFuture<Result> failing = group.submit(TestGroup.put("a", "2"));
    group.runLoop();
    group.commitAll();
    CompletableFuture<Result> behind = group.submit(TestGroup.put("a", "3"));
    CompletableFuture<Long> read = group.replica.sequential(2, Long.MAX_VALUE / 2);
    group.settle();
    assertThat(before).isCompleted();
    assertFailed(failing, ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    assertThat(behind).isCompletedExceptionally();
    assertFailed(read, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    assertThat(group.failures).singleElement().isInstanceOf(KvException.class);
    files.heal();
    commit(entry("a", "4"));
    group.settle();
    assertThat(group.replica.appliedIndex()).isEqualTo(1);
    assertThat(group.failures).hasSize(1);
    assertThatThrownBy(() -> group.value("a"))
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
  }

  @Test
  void failedEngineSyncStopsTheReplica() {
    commit(entry("a", "1"));
    group.settle();
    files.fail(FileOperation.SYNC);
    group.clock.advance(Duration.ofSeconds(1));
    group.replica.tick();
    group.settle();
    assertThat(group.failures).hasSize(1);
    assertThat(group.replica.durableIndex()).isZero();
    assertThat(group.truncatedUpTo).isZero();
    assertThatThrownBy(engine::close).isInstanceOf(KvException.class);
  }

  @Test
  void malformedEntryStopsTheReplica() {
    commit(Bytes.utf8("no entry at all"));
    CompletableFuture<Long> read = group.replica.sequential(1, Long.MAX_VALUE / 2);
    group.settle();
    assertThat(group.failures).singleElement().asString().contains("log entry 1");
    assertFailed(read, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
  }

  @Test
  void replicaInstallsASnapshotAndThenAppliesOnlyTheEntriesAfterIt() {
    List<Bytes> entries = new ArrayList<>();
    for (int i = 1; i <= 10; i++) {
      entries.add(entry("k" + i, "v"));
    }
    StorageEngine ahead = open("ahead");
    TestGroup source = TestGroup.of(ahead, OPTIONS);
    for (int i = 1; i <= 8; i++) {
      source.log.add(entries.get(i - 1));
      source.replica.committed(i, entries.get(i - 1), null);
    }
    source.settle();
    source.replica.close();
    commit(entries.get(0));
    group.settle();
    CompletableFuture<Long> read = group.replica.sequential(8, Long.MAX_VALUE / 2);
    StorageEngine old = engine;
    CompletableFuture<Void> replaced =
        group.replica.replace(
            8,
            () -> {
              assertThatThrownBy(() -> group.value("k1"))
                  .hasMessageContaining("installing a snapshot");
              old.close();
              return KeyspaceStateMachine.open(ahead, Durability.BUFFERED);
            });
    group.replica.committed(2, entries.get(1), null);
    group.settle();
    engine = ahead;
    assertThat(replaced).isCompleted();
    assertThat(group.replica.appliedIndex()).isEqualTo(8);
    assertThat(group.truncatedUpTo).as("an installed snapshot is durable").isEqualTo(8);
    assertThat(read).isCompletedWithValue(8L);
    for (int i = 3; i <= 10; i++) {
      group.replica.committed(i, entries.get(i - 1), null);
    }
    group.settle();
    assertThat(group.replica.appliedIndex()).isEqualTo(10);
    assertThat(group.value("k10")).isEqualTo("v");
    assertThat(group.failures).isEmpty();
    assertThat(group.reads).isZero();
  }

  @Test
  void engineIsReplacedOffTheThreadsThatShardsShareEvenIfATurnIsAlreadyQueued() {
    commit(entry("a", "1"));
    group.replica.tick();
    List<Boolean> wasShared = new ArrayList<>();

    var _ =
        group.replica.replace(
            8,
            () -> {
              wasShared.add(group.isOnSharedThread);
              return KeyspaceStateMachine.open(engine, Durability.BUFFERED);
            });
    group.settle();

    assertThat(wasShared).containsExactly(false);
  }

  @Test
  void replicaSkipsInstallingASnapshotWhoseIndexItHasAlreadyApplied() {
    commit(entry("a", "1"));
    group.settle();
    CompletableFuture<Void> done =
        group.replica.replace(
            1,
            () -> {
              throw new AssertionError("the snapshot must not be installed");
            });
    group.settle();
    assertThat(group.failures).isEmpty();
    assertThat(done).isCompleted();
  }

  @Test
  void readDuringASnapshotInstallFailsAsRetryable() {
    commit(entry("a", "1"));
    group.settle();
    StorageEngine old = engine;
    engine = open("f");
    StorageEngine fresh = engine;
    assertThatThrownBy(() ->
            group.replica.read(machine -> {
              var _ =
                  group.replica.replace(
                      2,
                      () -> {
                        old.close();
                        return KeyspaceStateMachine.open(fresh, Durability.BUFFERED);
                      });
              group.settle();
              return machine.get(1, Bytes.utf8("a"));
            }))
        .isInstanceOfSatisfying(KvException.class, e -> assertThat(e.isRetryable()).isTrue());
  }

  /** Wraps an engine so that it rejects batches while {@code full} is set. */
  private static StorageEngine withFullDisk(StorageEngine engine, AtomicBoolean full) {
    return (StorageEngine)
        Proxy.newProxyInstance(
            ApplierTest.class.getClassLoader(),
            new Class<?>[] {StorageEngine.class},
            (proxy, method, arguments) -> {
              if (full.get() && method.getName().equals("write")) {
                throw KvException.notApplied(ErrorCode.NO_SPACE, "full");
              }
              try {
                return method.invoke(engine, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  @Test
  void entryBlockedByAFullDiskIsAppliedOnceSpaceIsFree() {
    AtomicBoolean full = new AtomicBoolean();
    group.replica.close();
    group = TestGroup.of(withFullDisk(engine, full), OPTIONS);
    group.write(new Command.RegisterSession(7));
    group.write(TestGroup.put("a", "1"));
    group.run();
    full.set(true);
    Submission once = new Submission(7, 1, 0, TestGroup.putIfAbsent("b", "2"));
    CompletableFuture<Result> waits = group.submit(once);
    group.run();
    assertThat(waits).isNotDone();
    assertThat(group.value("a")).isEqualTo("1");
    assertFailed(group.submit(TestGroup.put("c", "3")), ErrorCode.NO_SPACE, Outcome.NOT_APPLIED);

    full.set(false);
    group.clock.advance(Duration.ofMillis(500));
    group.settle();

    assertThat(waits.join()).isInstanceOf(Result.Written.class);
    assertThat(group.value("b")).isEqualTo("2");
    assertThat(group.failures).isEmpty();
    CompletableFuture<Result> repeated = group.submit(once);
    group.run();
    assertThat(repeated.join()).isEqualTo(waits.join());
  }
}
