package dev.quoin.kv.cluster.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.BatchOperation;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.DeleteOperation;
import dev.quoin.kv.core.operation.DeleteRangeOperation;
import dev.quoin.kv.core.operation.EntryCodec;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.fault.CrashableFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Crashes a replica at random points, and replays the log from its engine's applied index. The
 * replica must end in the same state as one that never crashed, and must never read an entry that
 * it has reported as durable.
 */
class ReplicaCrashTest {
  private static final Path DIRECTORY = Path.of("/replica");
  private static final int ENTRIES = 60;
  private static final ReplicaOptions OPTIONS =
      new ReplicaOptions(
          100, 1 << 20, 8, 10, 2_000, Duration.ofMillis(1), 600, Duration.ofHours(1), 9);

  private static List<@Nullable Bytes> log(SplittableRandom random) {
    List<@Nullable Bytes> log = new ArrayList<>();
    log.add(encode(1, List.of(new Command.RegisterSession(1)), random));
    while (log.size() < ENTRIES) {
      if (random.nextInt(10) == 0) {
        log.add(null);
        continue;
      }
      List<Command> commands = new ArrayList<>();
      for (int n = random.nextInt(4); n >= 0; n--) {
        commands.add(command(random));
      }
      log.add(encode(log.size(), commands, random));
    }
    return log;
  }

  private static Bytes encode(int at, List<Command> commands, SplittableRandom random) {
    List<Submission> encoded = new ArrayList<>();
    for (Command command : commands) {
      long sequence = random.nextLong(1, 31);
      boolean plain = at == 1 || random.nextBoolean();
      encoded.add(
          plain
              ? Submission.of(command)
              : new Submission(1, sequence, random.nextLong(sequence), command));
    }
    return EntryCodec.encode(HybridLogicalClock.at(at), encoded, 0, true);
  }

  private static Command command(SplittableRandom random) {
    Bytes key = Bytes.utf8("k" + random.nextInt(12));
    Bytes value = Bytes.utf8("v" + random.nextInt());
    return switch (random.nextInt(6)) {
      case 0 -> new DeleteOperation(1, key, Condition.ALWAYS);
      case 1 -> new DeleteRangeOperation(1, KeyRange.atLeast(key), 3);
      case 2 ->
          new BatchOperation(
              1, Batch.builder().put(key, value).delete(Bytes.utf8("k1")).build().writes());
      case 3 -> new PutOperation(2, key, value, Condition.ABSENT, random.nextInt(60));
      default -> new PutOperation(1, key, value, Condition.ALWAYS, 0);
    };
  }

  /** Applies the rest of the log to the engine on this disk, unless the power is lost first. */
  private static void run(
      TestEngine kind,
      CrashableFiles files,
      List<@Nullable Bytes> log,
      long[] durable,
      SplittableRandom random) {
    Platform platform = Platform.system().withFiles(files);
    StorageEngine engine = kind.open(DIRECTORY, platform);
    try {
      TestGroup group = new TestGroup(engine, OPTIONS, log);
      assertThat(group.replica.appliedIndex()).isGreaterThanOrEqualTo(durable[0]);
      group.truncatedUpTo = durable[0];
      long at = group.replica.appliedIndex();
      while (at < log.size() && group.failures.isEmpty()) {
        long to = Math.min(log.size(), at + 1 + random.nextInt(8));
        if (random.nextBoolean()) {
          group.replica.committedTo(to);
        }
        for (long index = at + 1; index <= to; index++) {
          Bytes payload = log.get((int) index - 1);
          if (payload != null) {
            group.replica.committed(index, payload, null);
          }
        }
        group.clock.advance(Duration.ofMillis(random.nextInt(2)));
        group.replica.tick();
        group.settle();
        durable[0] = group.truncatedUpTo;
        at = to;
      }
      group.replica.committedTo(log.size());
      group.settle();
      durable[0] = Math.max(durable[0], group.truncatedUpTo);
      if (!files.isLost()) {
        assertThat(group.failures).isEmpty();
        assertThat(group.replica.appliedIndex()).isEqualTo(log.size());
      }
      group.replica.close();
    } finally {
      engine.close();
    }
  }

  private static void runUntilPowerLoss(
      TestEngine kind,
      CrashableFiles files,
      List<@Nullable Bytes> log,
      long[] durable,
      SplittableRandom random) {
    try {
      run(kind, files, log, durable, random);
    } catch (KvException e) {
      assertThat(files.isLost()).as(e.toString()).isTrue();
    }
  }

  @ParameterizedTest
  @EnumSource
  void replicaReplayingItsLogAfterRandomCrashesReachesTheCrashFreeState(TestEngine kind) {
    long seed = Seeds.next("crashes of a replica on " + kind);
    SplittableRandom random = new SplittableRandom(seed);
    List<@Nullable Bytes> log = log(random);
    CrashableFiles whole = new CrashableFiles();
    run(kind, whole, log, new long[1], random);
    List<String> expected = reference(kind, log);
    assertThat(expected).isNotEmpty();
    assertThat(content(kind, whole)).isEqualTo(expected);
    int rounds = Seeds.rounds(60);
    for (int round = 0; round < rounds; round++) {
      CrashableFiles files = new CrashableFiles();
      long[] durable = new long[1];
      for (int crash = random.nextInt(3); crash >= 0; crash--) {
        files.losePowerAt(files.operations() + 1 + random.nextLong(whole.operations()));
        runUntilPowerLoss(kind, files, log, durable, random);
        files =
            random.nextInt(3) == 0 ? files.afterKill() : files.afterPowerLoss(random.nextLong());
      }
      run(kind, files, log, durable, random);
      assertThat(content(kind, files)).as("round %d", round).isEqualTo(expected);
    }
  }

  /** Returns the expected content, by applying each entry in its own batch. */
  private static List<String> reference(TestEngine kind, List<@Nullable Bytes> log) {
    CrashableFiles files = new CrashableFiles();
    try (StorageEngine engine = kind.open(DIRECTORY, Platform.system().withFiles(files))) {
      KeyspaceStateMachine machine = KeyspaceStateMachine.open(engine, Durability.SYNC);
      for (int i = 0; i < log.size(); i++) {
        Bytes payload = log.get(i);
        if (payload != null) {
          machine.apply(List.of(EntryCodec.decode(i + 1, payload)));
        }
      }
      return TestEngine.content(engine);
    }
  }

  private static List<String> content(TestEngine kind, CrashableFiles files) {
    try (StorageEngine engine = kind.open(DIRECTORY, Platform.system().withFiles(files))) {
      return TestEngine.content(engine);
    }
  }
}
