package dev.quoin.kv.cluster.shard.snapshot;

import static dev.quoin.kv.tck.internal.FailureAssertions.assertFailed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.cluster.shard.replica.TestEngine;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.tck.fault.FileOperation;
import dev.quoin.kv.tck.internal.FakeClock;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("extended")
class SnapshotTest {
  @TempDir Path directory;
  private final FileStore files = Platform.system().files();

  private SnapshotNode node(TestEngine kind, String name) {
    return new SnapshotNode(kind, files, directory.resolve(name));
  }

  @ParameterizedTest
  @EnumSource
  void laggingReplicaInstallsASnapshotAndAppliesLaterEntries(TestEngine kind) throws IOException {
    try (SnapshotNode ahead = node(kind, "a");
        SnapshotNode behind = node(kind, "b")) {
      ahead.apply(1, 200);
      behind.apply(1, 3);
      CompletableFuture<Long> done = behind.install(ahead.source, 150).begin();
      while (behind.chunksRead == 0 && !done.isDone()) {
        ahead.scheduler.runAll();
        behind.scheduler.runAll();
      }
      ahead.apply(201, 230);
      assertThat(behind.engine.applied()).as("the old state during the transfer").isEqualTo(3);
      SnapshotNode.settle(ahead, behind);
      assertThat(done).isCompletedWithValue(200L);
      assertThat(behind.engine.applied()).isEqualTo(3);
      assertThat(behind.engine.adopt().appliedIndex()).isEqualTo(200);
      assertThat(behind.engine.machine().sessions()).isEqualTo(5);
      behind.apply(201, 230);
      assertThat(behind.content()).isEqualTo(ahead.content()).hasSizeGreaterThan(40);
      assertThat(files.list(directory.resolve("b")))
          .extracting(path -> path.getFileName().toString())
          .containsExactly("current", "engine-2");
    }
    try (SnapshotNode again = node(kind, "b")) {
      assertThat(again.engine.applied()).isEqualTo(230);
    }
  }

  /** A node polls the size of its replicas many times a second, and stops if that fails. */
  @ParameterizedTest
  @EnumSource
  void diskUsageStaysReadableWhileTheEngineIsReplaced(TestEngine kind) {
    try (SnapshotNode ahead = node(kind, "a");
        SnapshotNode behind = node(kind, "b")) {
      ahead.apply(1, 100);
      behind.apply(1, 3);
      assertThat(SnapshotNode.transfer(ahead, behind, 100)).isCompletedWithValue(100L);
      long before = behind.engine.diskBytes();
      List<Long> duringSwitch = new ArrayList<>();
      behind.opening = () -> duringSwitch.add(behind.engine.diskBytes());
      behind.engine.adopt();
      assertThat(duringSwitch).isNotEmpty().containsOnly(before);
      assertThat(behind.engine.diskBytes()).isPositive();
    }
  }

  @Test
  void snapshotSenderSharesOneCheckpointAmongReceiversAndDeletesItWhenIdle() throws IOException {
    try (SnapshotNode ahead = node(TestEngine.MMAP, "a");
        SnapshotNode one = node(TestEngine.MMAP, "b");
        SnapshotNode other = node(TestEngine.MMAP, "c")) {
      ahead.apply(1, 100);
      CompletableFuture<Long> first = one.install(ahead.source, 100).begin();
      CompletableFuture<Long> second = other.install(ahead.source, 90).begin();
      while (!first.isDone() || !second.isDone()) {
        SnapshotNode.settle(ahead, one);
        SnapshotNode.settle(ahead, other);
      }
      assertThat(files.list(directory.resolve("a"))).hasSize(2);
      assertThat(first.join()).isEqualTo(second.join());
      ahead.clock.advance(Duration.ofMillis(29_999));
      ahead.source.tick(Duration.ofSeconds(30));
      assertThat(ahead.source.hasCheckpoint()).isTrue();
      ahead.clock.advance(Duration.ofMillis(1));
      ahead.source.tick(Duration.ofSeconds(30));
      ahead.scheduler.runAll();
      assertThat(ahead.source.hasCheckpoint()).isFalse();
      assertThat(files.list(directory.resolve("a")))
          .extracting(path -> path.getFileName().toString())
          .containsExactly("engine-1");
    }
  }

  @Test
  void checkpointExpiresIfAPeerKeepsOpeningItWithoutReading() {
    try (SnapshotNode ahead = node(TestEngine.MMAP, "a")) {
      ahead.apply(1, 10);
      for (int attempt = 0; attempt < 2; attempt++) {
        var _ = ahead.source.open(10);
        ahead.scheduler.runAll();
        assertThat(ahead.source.isPinning()).isTrue();
        ahead.clock.advance(Duration.ofSeconds(15));
      }
      ahead.source.tick(Duration.ofSeconds(30));
      ahead.scheduler.runAll();
      assertThat(ahead.source.isPinning()).isFalse();
    }
  }

  @Test
  void snapshotRequestForANewerLogIndexMakesTheSenderReplaceItsCheckpoint() {
    try (SnapshotNode ahead = node(TestEngine.MMAP, "a")) {
      ahead.apply(1, 10);
      CompletableFuture<SnapshotManifest> old = ahead.source.open(10);
      ahead.scheduler.runAll();
      ahead.apply(11, 20);
      CompletableFuture<SnapshotManifest> shared = ahead.source.open(9);
      CompletableFuture<SnapshotManifest> fresh = ahead.source.open(20);
      CompletableFuture<SnapshotManifest> tooNew = ahead.source.open(21);
      ahead.scheduler.runAll();
      ahead.scheduler.runAll();
      assertThat(shared.join()).isEqualTo(old.join());
      assertThat(fresh.join().index()).isEqualTo(20);
      assertThat(tooNew.join())
          .as("shares the checkpoint in progress, whose index the receiver checks")
          .isNotNull();
      CompletableFuture<SnapshotChunk> gone =
          ahead.source.read(new SnapshotChunk.Location(old.join().id(), 0, 0, 1));
      CompletableFuture<SnapshotManifest> missing = ahead.source.open(21);
      ahead.scheduler.runAll();
      assertFailed(gone, ErrorCode.NOT_FOUND);
      assertFailed(missing, ErrorCode.UNAVAILABLE);
    }
  }

  @Test
  void chunkRequestOutsideTheSnapshotFilesIsRejected() {
    try (SnapshotNode ahead = node(TestEngine.REFERENCE, "a")) {
      ahead.apply(1, 10);
      CompletableFuture<SnapshotManifest> opened = ahead.source.open(10);
      ahead.scheduler.runAll();
      long id = opened.join().id();
      long length = opened.join().files().get(0).length();
      for (SnapshotChunk.Location location :
          List.of(
              new SnapshotChunk.Location(id, -1, 0, 1),
              new SnapshotChunk.Location(id, opened.join().files().size(), 0, 1),
              new SnapshotChunk.Location(id, 0, -1, 1),
              new SnapshotChunk.Location(id, 0, length, 1),
              new SnapshotChunk.Location(id, 0, Long.MAX_VALUE, 2),
              new SnapshotChunk.Location(id, 0, 0, -1),
              new SnapshotChunk.Location(id, 0, 0, SnapshotChunk.MAX_BYTES + 1))) {
        CompletableFuture<SnapshotChunk> read = ahead.source.read(location);
        ahead.scheduler.runAll();
        assertFailed(read, ErrorCode.INVALID_ARGUMENT);
      }
    }
  }

  /** A peer that corrupts the chunk of request number {@code at}. */
  private record CorruptingPeer(
      SnapshotPeer source, int at, UnaryOperator<SnapshotChunk> corruption, AtomicInteger n)
      implements SnapshotPeer {
    @Override
    public CompletableFuture<SnapshotManifest> open(long index) {
      return source.open(index);
    }

    @Override
    public CompletableFuture<SnapshotChunk> read(SnapshotChunk.Location location) {
      CompletableFuture<SnapshotChunk> read = source.read(location);
      return n.incrementAndGet() == at ? read.thenApply(corruption) : read;
    }

    @Override
    public CompletableFuture<Difference> compare(long index) {
      return source.compare(index);
    }

    @Override
    public CompletableFuture<DifferencePage> page(DifferencePage.Location location) {
      return source.page(location);
    }
  }

  private static SnapshotChunk flipped(SnapshotChunk chunk) {
    byte[] content = chunk.content().toByteArray();
    content[content.length / 2] ^= 4;
    return new SnapshotChunk(chunk.location(), UnsafeBytes.wrap(content), chunk.checksum());
  }

  @ParameterizedTest
  @EnumSource
  void corruptedChunkFailsTheInstallAndKeepsTheOldState(TestEngine kind) {
    try (SnapshotNode ahead = node(kind, "a");
        SnapshotNode behind = node(kind, "b")) {
      ahead.apply(1, 200);
      behind.apply(1, 3);
      List<String> before = behind.content();
      List<UnaryOperator<SnapshotChunk>> corruptions =
          List.of(
              SnapshotTest::flipped,
              chunk ->
                  SnapshotChunk.of(
                      new SnapshotChunk.Location(
                          chunk.location().id(), 0, 0, chunk.location().length()),
                      chunk.content()),
              // Corrupted on the source's disk, so the chunk's checksum is valid and only the
              // engine can detect the damage.
              chunk -> SnapshotChunk.of(chunk.location(), flipped(chunk).content()),
              chunk -> SnapshotChunk.of(chunk.location(), Bytes.EMPTY));
      for (UnaryOperator<SnapshotChunk> corruption : corruptions) {
        CorruptingPeer peer = new CorruptingPeer(ahead.source, 2, corruption, new AtomicInteger());
        CompletableFuture<Long> done = behind.install(peer, 200).begin();
        SnapshotNode.settle(ahead, behind);
        assertFailed(done, ErrorCode.DAMAGED);
        assertThat(behind.content()).isEqualTo(before);
      }
      assertThat(SnapshotNode.transfer(ahead, behind, 200)).isCompletedWithValue(200L);
      behind.engine.adopt();
      assertThat(behind.content()).isEqualTo(ahead.content());
    }
  }

  /** Not every engine detects damage when it opens. */
  @Test
  void installFailsIfTheReceivedEngineFailsVerification() {
    try (SnapshotNode ahead = node(TestEngine.REFERENCE, "a");
        SnapshotNode behind = node(TestEngine.REFERENCE, "b")) {
      ahead.apply(1, 10);
      behind.received = SnapshotTest::withDamage;
      CompletableFuture<Long> done = behind.install(ahead.source, 10).begin();
      SnapshotNode.settle(ahead, behind);
      assertFailed(done, ErrorCode.DAMAGED);
    }
  }

  private static StorageEngine withDamage(StorageEngine engine) {
    return (StorageEngine)
        Proxy.newProxyInstance(
            SnapshotTest.class.getClassLoader(),
            new Class<?>[] {StorageEngine.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("verify")) {
                throw KvException.notApplied(ErrorCode.DAMAGED, "a page is corrupt");
              }
              return method.invoke(engine, arguments);
            });
  }

  @Test
  void snapshotInstallRejectsUnsafeFileNamesAndOutdatedManifests() {
    try (SnapshotNode behind = node(TestEngine.REFERENCE, "b")) {
      for (String name : List.of("../engine-1/journal", "/etc/passwd", "..", "", "a/b", ".x")) {
        SnapshotManifest manifest =
            new SnapshotManifest(1, 9, List.of(new SnapshotManifest.SnapshotFile(name, 1)));
        CompletableFuture<Long> done = behind.install(offering(manifest), 9).begin();
        SnapshotNode.settle(behind, behind);
        assertFailed(done, ErrorCode.DAMAGED);
      }
      SnapshotManifest old = new SnapshotManifest(1, 8, List.of());
      CompletableFuture<Long> done = behind.install(offering(old), 9).begin();
      SnapshotNode.settle(behind, behind);
      assertFailed(done, ErrorCode.UNAVAILABLE);
    }
  }

  private static SnapshotPeer offering(SnapshotManifest manifest) {
    return new SnapshotPeer() {
      @Override
      public CompletableFuture<SnapshotManifest> open(long index) {
        return CompletableFuture.completedFuture(manifest);
      }

      @Override
      public CompletableFuture<SnapshotChunk> read(SnapshotChunk.Location location) {
        return CompletableFuture.failedFuture(new IllegalStateException("nothing to read"));
      }

      @Override
      public CompletableFuture<Difference> compare(long index) {
        return CompletableFuture.failedFuture(
            KvException.notApplied(ErrorCode.NOT_FOUND, "nothing to compare"));
      }

      @Override
      public CompletableFuture<DifferencePage> page(DifferencePage.Location location) {
        return CompletableFuture.failedFuture(new IllegalStateException("nothing to compare"));
      }
    };
  }

  /** After closing a replica, the caller may delete or reopen its directory at once. */
  @ParameterizedTest
  @ValueSource(longs = {3, 190})
  void abortedSnapshotInstallWritesNoMoreFiles(long here) throws IOException {
    try (SnapshotNode ahead = node(TestEngine.MMAP, "a");
        SnapshotNode behind = node(TestEngine.MMAP, "b")) {
      ahead.apply(1, 200);
      behind.apply(1, here);
      for (int rounds = 0; rounds < 12; rounds += 3) {
        SnapshotInstall install = behind.install(ahead.source, 200);
        CompletableFuture<Long> done = install.begin();
        for (int i = 0; i < rounds; i++) {
          behind.scheduler.runAll();
          ahead.scheduler.runAll();
        }
        boolean whole = done.isDone();
        install.close();
        behind.home.remove(behind.home.incoming());
        SnapshotNode.settle(ahead, behind);
        assertThat(files.exists(behind.home.incoming())).isFalse();
        if (!whole) {
          assertFailed(done, ErrorCode.CLOSED);
        }
      }
    }
  }

  @Test
  void snapshotInstallFailsWhenTheSenderClosesOrTheLocalDiskFails() {
    FaultyFiles faulty = new FaultyFiles(files);
    try (SnapshotNode ahead = node(TestEngine.MMAP, "a");
        SnapshotNode behind = new SnapshotNode(TestEngine.MMAP, faulty, directory.resolve("b"))) {
      ahead.apply(1, 200);
      CompletableFuture<Long> cut = behind.install(ahead.source, 200).begin();
      for (int i = 0; i < 4; i++) {
        ahead.scheduler.runAll();
        behind.scheduler.runAll();
      }
      ahead.source.close();
      SnapshotNode.settle(ahead, behind);
      assertFailed(cut, ErrorCode.NOT_FOUND);
    }
    try (SnapshotNode ahead = node(TestEngine.MMAP, "a");
        SnapshotNode behind = new SnapshotNode(TestEngine.MMAP, faulty, directory.resolve("b"))) {
      faulty.limitSpace(1_000_000);
      assertFailed(SnapshotNode.transfer(ahead, behind, 200), ErrorCode.NO_SPACE);
      faulty.heal();
      faulty.failAfter(FileOperation.SYNC, 1);
      assertFailed(SnapshotNode.transfer(ahead, behind, 200), ErrorCode.IO_ERROR);
      faulty.heal();
      assertThat(SnapshotNode.transfer(ahead, behind, 200)).isCompletedWithValue(200L);
    }
  }

  @Test
  void failedCheckpointLeavesNoFilesAndTheNextOneSucceeds() throws IOException {
    FaultyFiles faulty = new FaultyFiles(files);
    try (SnapshotNode ahead = new SnapshotNode(TestEngine.MMAP, faulty, directory.resolve("a"))) {
      ahead.apply(1, 100);
      for (int allowed = 0; allowed < 2; allowed++) {
        faulty.failAfter(FileOperation.OPEN, allowed);
        CompletableFuture<SnapshotManifest> failed = ahead.source.open(100);
        ahead.scheduler.runAll();
        faulty.heal();
        assertFailed(failed, ErrorCode.IO_ERROR);
        assertThat(files.list(directory.resolve("a"))).hasSize(1);
      }
      CompletableFuture<SnapshotManifest> made = ahead.source.open(100);
      ahead.scheduler.runAll();
      assertThat(made.join().index()).isEqualTo(100);
    }
  }

  @Test
  void throttleDelaysTransfersToTheConfiguredRate() {
    FakeClock clock = new FakeClock();
    Throttle throttle = new Throttle(clock, 1_000_000);
    assertThat(throttle.take(500_000)).isZero();
    assertThat(throttle.take(500_000)).isEqualTo(500_000_000L);
    clock.advance(Duration.ofMillis(700));
    assertThat(throttle.take(100_000)).isEqualTo(300_000_000L);
    clock.advance(Duration.ofSeconds(10));
    assertThat(throttle.take(100_000)).as("unused capacity does not accumulate").isZero();
    assertThat(throttle.take(1)).isEqualTo(100_000_000L);
    assertThatThrownBy(() -> new Throttle(clock, 0)).hasMessageContaining("expected: > 0");
  }

  @Test
  void checkpointThatCannotBeDeletedIsLogged() {
    FaultyFiles faulty = new FaultyFiles(files);
    try (LoggedRecords log = new LoggedRecords(SnapshotSource.class);
        SnapshotNode node = new SnapshotNode(TestEngine.MMAP, faulty, directory.resolve("a"))) {
      node.apply(1, 3);
      CompletableFuture<SnapshotManifest> opened = node.source.open(3);
      node.scheduler.runAll();
      Path checkpoint = node.home.snapshot(opened.join().id());
      faulty.fail(FileOperation.DELETE);
      node.source.close();
      node.scheduler.runAll();
      faulty.heal();
      assertThat(log.all()).anyMatch(it -> it.getMessage().contains(checkpoint.toString()));
    }
  }
}
