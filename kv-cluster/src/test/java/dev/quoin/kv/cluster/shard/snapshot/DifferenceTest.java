package dev.quoin.kv.cluster.shard.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.cluster.shard.replica.TestEngine;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.DeleteOperation;
import dev.quoin.kv.core.operation.DeleteRangeOperation;
import dev.quoin.kv.core.operation.LogEntry;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("extended")
class DifferenceTest {
  @TempDir Path directory;
  private final FileStore files = Platform.system().files();

  private SnapshotNode node(TestEngine kind, String name) {
    return new SnapshotNode(kind, files, directory.resolve(name));
  }

  private static void apply(SnapshotNode node, List<LogEntry> log) {
    for (int from = 0; from < log.size(); from += 500) {
      node.engine.machine().apply(log.subList(from, Math.min(log.size(), from + 500)));
    }
  }

  private static LogEntry entry(long index, Command... commands) {
    List<Submission> submissions = new ArrayList<>();
    for (Command command : commands) {
      submissions.add(Submission.of(command));
    }
    return new LogEntry(index, index << 16, submissions);
  }

  private static Operation put(int keyspace, Bytes key, int length, SplittableRandom random) {
    byte[] value = new byte[length];
    random.nextBytes(value);
    return new PutOperation(
        keyspace,
        key,
        UnsafeBytes.wrap(value),
        Condition.ALWAYS,
        random.nextInt(9) == 0 ? random.nextInt(1, 4_000) : 0);
  }

  /** Uses a random log, of which the lagging replica has a random prefix. */
  @ParameterizedTest
  @EnumSource
  void laggingReplicaCatchesUpByTransferringOnlyTheDifference(TestEngine kind) {
    SplittableRandom random = new SplittableRandom(Seeds.next("histories"));
    List<LogEntry> log = new ArrayList<>();
    for (long index = 1; index <= 3_000; index++) {
      int keyspace = random.nextInt(1, index < 2_900 ? 4 : 12);
      Bytes key = Bytes.utf8("key" + random.nextInt(700));
      log.add(
          switch (random.nextInt(12)) {
            case 0, 1 -> entry(index, new DeleteOperation(keyspace, key, Condition.ALWAYS));
            case 2 -> entry(index, new Command.RegisterSession(random.nextInt(1, 90)));
            case 3 ->
                entry(
                    index,
                    new DeleteRangeOperation(
                        keyspace, KeyRange.atLeast(key), random.nextInt(1, 9)));
            default ->
                entry(
                    index,
                    put(keyspace, key, random.nextInt(2_000), random),
                    put(keyspace, Bytes.utf8("x" + index % 50), 9, random));
          });
    }
    int cut = random.nextInt(2_000, 3_000);
    try (SnapshotNode ahead = node(kind, "a");
        SnapshotNode behind = node(kind, "b")) {
      apply(ahead, log);
      apply(behind, log.subList(0, cut));
      EncodingPeer peer = new EncodingPeer(ahead.source);
      CompletableFuture<Long> done = behind.install(peer, 2_900).begin();
      SnapshotNode.settle(ahead, behind);
      assertThat(done).isCompletedWithValue(3_000L);
      assertThat(behind.fullCopies()).isEmpty();
      assertThat(behind.engine.applied()).as("the old state until adopt()").isEqualTo(cut);
      assertThat(behind.engine.adopt().appliedIndex()).isEqualTo(3_000);
      assertThat(behind.content()).isEqualTo(ahead.content());
      assertThat(behind.engine.machine().sessions()).isEqualTo(ahead.engine.machine().sessions());
    }
  }

  /** Checks the transfer size that {@link DifferenceWriter} documents. */
  @Test
  void incrementalSnapshotOfAFifthOfTheKeysIsUnderAFifthOfTheFullSize() {
    int entries = 5_000;
    SplittableRandom random = new SplittableRandom(7);
    List<LogEntry> log = new ArrayList<>();
    for (int i = 0; i < entries; i++) {
      log.add(entry(i + 1, put(1, Bytes.utf8("user:%011d".formatted(i)), 256, random)));
    }
    List<LogEntry> later = new ArrayList<>();
    for (int i = 0; i < entries / 5; i++) {
      Bytes key = Bytes.utf8("user:%011d".formatted(i * 5 + random.nextInt(5)));
      later.add(
          entry(
              entries + i + 1,
              i % 4 == 0
                  ? new DeleteOperation(1, key, Condition.ALWAYS)
                  : put(1, key, 256, random)));
    }
    try (SnapshotNode ahead = node(TestEngine.MMAP, "a");
        SnapshotNode behind = node(TestEngine.MMAP, "b");
        SnapshotNode fresh = node(TestEngine.MMAP, "c")) {
      apply(ahead, log);
      apply(behind, log);
      apply(ahead, later);
      EncodingPeer part = new EncodingPeer(ahead.source);
      CompletableFuture<Long> done = behind.install(part, entries).begin();
      SnapshotNode.settle(ahead, behind);
      assertThat(done).isCompletedWithValue((long) entries + later.size());
      assertThat(behind.fullCopies()).isEmpty();
      behind.engine.adopt();
      assertThat(behind.content()).isEqualTo(ahead.content());

      EncodingPeer whole = new EncodingPeer(ahead.source);
      assertThat(fresh.install(whole, entries).begin()).isNotDone();
      SnapshotNode.settle(ahead, fresh);
      long live = ahead.engine.engine().statistics().liveBytes();
      assertThat(part.bytes / (double) Math.min(live, whole.bytes)).isLessThan(0.2);
    }
  }

  @Test
  void divergedReplicaFallsBackToAFullSnapshotCopy() {
    SplittableRandom random = new SplittableRandom(1);
    Bytes key = Bytes.utf8("key");
    Bytes other = Bytes.utf8("other");
    try (SnapshotNode ahead = node(TestEngine.MMAP, "a");
        SnapshotNode behind = node(TestEngine.MMAP, "b")) {
      apply(ahead, List.of(entry(1, put(1, key, 9, random)), entry(2, put(1, other, 9, random))));
      apply(behind, List.of(entry(1, put(1, key, 9, random)), entry(2, put(1, other, 9, random))));
      assertThat(SnapshotNode.transfer(ahead, behind, 2)).isCompletedWithValue(2L);
      assertThat(behind.fullCopies())
          .singleElement()
          .isInstanceOfSatisfying(
              KvException.class, why -> assertThat(why.code()).isEqualTo(ErrorCode.DAMAGED));
      behind.engine.adopt();
      assertThat(behind.content()).isEqualTo(ahead.content());
    }
  }

  @Test
  void incrementalSnapshotRetriesALostPageAndFallsBackToAFullCopyOnCorruption() {
    try (SnapshotNode ahead = node(TestEngine.MMAP, "a");
        SnapshotNode behind = node(TestEngine.MMAP, "b")) {
      ahead.apply(1, 60);
      behind.apply(1, 50);
      EncodingPeer peer = new EncodingPeer(ahead.source);
      peer.pageFault =
          page -> {
            if (peer.pages % 3 != 0) {
              throw KvException.notApplied(ErrorCode.DEADLINE_EXCEEDED, "timed out");
            }
            return page;
          };
      CompletableFuture<Long> retried = behind.install(peer, 60).begin();
      SnapshotNode.settle(ahead, behind);
      assertThat(retried).isCompletedWithValue(60L);
      assertThat(behind.fullCopies()).isEmpty();

      peer.pageFault =
          page -> {
            byte[] changed = page.toByteArray();
            changed[changed.length / 2] ^= 1;
            return UnsafeBytes.wrap(changed);
          };
      CompletableFuture<Long> corrupted = behind.install(peer, 60).begin();
      SnapshotNode.settle(ahead, behind);
      assertThat(corrupted).isCompletedWithValue(60L);
      assertThat(behind.fullCopies()).hasSize(1);
      behind.engine.adopt();
      assertThat(behind.content()).isEqualTo(ahead.content());
    }
  }

  @Test
  void snapshotSenderEvictsIncrementalTransfersThatAreIdleOrOverTheLimit() {
    try (SnapshotNode ahead = node(TestEngine.MMAP, "a")) {
      ahead.apply(1, 20);
      List<CompletableFuture<Difference>> held = new ArrayList<>();
      for (int i = 0; i < 5; i++) {
        held.add(ahead.source.compare(20));
        ahead.clock.advance(Duration.ofMillis(1));
        ahead.scheduler.runAll();
      }
      assertThat(read(ahead, held.get(0))).as("evicted by the fifth comparison").isFalse();
      assertThat(read(ahead, held.get(1))).isTrue();
      ahead.clock.advance(Duration.ofMillis(29_999));
      assertThat(read(ahead, held.get(2))).isTrue();
      ahead.clock.advance(Duration.ofMillis(1));
      ahead.source.tick(Duration.ofSeconds(30));
      assertThat(read(ahead, held.get(1))).isFalse();
      assertThat(read(ahead, held.get(2))).isTrue();
      CompletableFuture<Difference> later = ahead.source.compare(21);
      ahead.scheduler.runAll();
      assertThat(later).isCompletedExceptionally();
    }
  }

  private static boolean read(SnapshotNode node, CompletableFuture<Difference> held) {
    CompletableFuture<DifferencePage> page =
        node.source.page(new DifferencePage.Location(held.join().id(), 0, "d1", null));
    node.scheduler.runAll();
    return !page.isCompletedExceptionally();
  }

  @ParameterizedTest
  @EnumSource
  void keyspaceThatIsPurgedDuringATransferKeepsItsTableUntilTheTransferEnds(TestEngine kind) {
    try (SnapshotNode ahead = node(kind, "a")) {
      apply(ahead, List.of(entry(1, put(1, Bytes.utf8("k"), 9, new SplittableRandom(1)))));
      DifferenceSource source = new DifferenceSource(ahead.engine, Platform.system());
      DifferencePage.Location first =
          new DifferencePage.Location(source.open().id(), 0, "d1", null);

      apply(ahead, List.of(entry(2, new Command.Purge(1, 10))));

      assertThat(source.page(first).written()).hasSize(1);
      source.close();
      apply(ahead, List.of(entry(3, put(2, Bytes.utf8("k"), 9, new SplittableRandom(1)))));
      assertThat(ahead.engine.engine().tableNames()).doesNotContain("d1");
    }
  }

  @ParameterizedTest
  @EnumSource
  void pageOfATableThatWasDroppedDuringTheTransferFailsInsteadOfBeingEmpty(TestEngine kind) {
    try (SnapshotNode ahead = node(kind, "a")) {
      apply(ahead, List.of(entry(1, put(1, Bytes.utf8("k"), 9, new SplittableRandom(1)))));
      DifferenceSource source = new DifferenceSource(ahead.engine, Platform.system());
      DifferencePage.Location first =
          new DifferencePage.Location(source.open().id(), 0, "d1", null);

      ahead.engine.engine().dropTable(ahead.engine.engine().table("d1"));

      assertThatThrownBy(() -> source.page(first))
          .isInstanceOfSatisfying(
              KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_FOUND));

      source.close();
    }
  }
}
