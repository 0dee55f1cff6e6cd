package dev.quoin.kv.cluster.shard.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.replica.TestEngine;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("extended")
class StreamedCopyTest {
  @TempDir Path directory;

  private SnapshotNode node(TestEngine kind, String name) {
    SnapshotNode node = new SnapshotNode(kind, Platform.system().files(), directory.resolve(name));
    node.streams = true;
    return node;
  }

  @ParameterizedTest
  @EnumSource
  void emptyReplicaIsFilledWithoutACheckpointOnTheSender(TestEngine kind) {
    try (SnapshotNode sender = node(kind, "a");
        SnapshotNode empty = node(kind, "b")) {
      sender.apply(1, 200);

      assertThat(SnapshotNode.transfer(sender, empty, 200)).isCompletedWithValue(200L);

      assertThat(sender.source.hasCheckpoint()).isFalse();
      assertThat(empty.engine.adopt().sessions()).isEqualTo(5);
      assertThat(empty.content()).isEqualTo(sender.content());
    }
  }

  @Test
  void senderReleasesItsOldFilesSoonAfterTheLastPage() {
    try (SnapshotNode sender = node(TestEngine.MMAP, "a");
        SnapshotNode empty = node(TestEngine.MMAP, "b")) {
      sender.apply(1, 60);
      assertThat(SnapshotNode.transfer(sender, empty, 60)).isCompletedWithValue(60L);

      sender.clock.advance(Duration.ofSeconds(2));
      sender.source.tick(Duration.ofMinutes(1));

      assertThat(sender.source.isPinning()).isFalse();
    }
  }

  @Test
  void damagedLiveEntryFailsTheCopyAndIsReportedOnTheSender() {
    try (SnapshotNode sender = node(TestEngine.MMAP, "a");
        SnapshotNode empty = node(TestEngine.MMAP, "b")) {
      sender.apply(1, 20);
      List<KvException> reported = new ArrayList<>();
      sender.engine.follow(() -> 20, reported::add);
      StorageEngine engine = sender.engine.engine();
      engine.put(engine.table("d1"), Bytes.utf8("k7"), Bytes.utf8("noise"), Durability.BUFFERED);

      assertThat(SnapshotNode.transfer(sender, empty, 20)).isCompletedExceptionally();

      assertThat(reported).extracting(KvException::code).containsOnly(ErrorCode.DAMAGED);
    }
  }

  @Test
  void filesAreCopiedIfTheSendersSnapshotLosesATable() {
    try (SnapshotNode sender = node(TestEngine.MMAP, "a");
        SnapshotNode empty = node(TestEngine.MMAP, "b")) {
      sender.apply(1, 20);
      EncodingPeer peer = new EncodingPeer(sender.source);
      peer.pageFault =
          page -> {
            throw KvException.notApplied(ErrorCode.NOT_FOUND, "the table was dropped");
          };

      CompletableFuture<Long> done = empty.install(peer, 20).begin();
      SnapshotNode.settle(sender, empty);

      assertThat(done).isCompletedWithValue(20L);
      assertThat(sender.source.hasCheckpoint()).isTrue();
    }
  }

  @Test
  void replicaWithoutRoomForASecondCopyIsFilledAfterItDiscardsItsData() {
    try (SnapshotNode sender = node(TestEngine.MMAP, "a");
        SnapshotNode stale = node(TestEngine.MMAP, "b")) {
      sender.apply(1, 60);
      stale.apply(1, 50);
      stale.minFreeBytes = Long.MAX_VALUE;
      SnapshotInstall refused = stale.install(sender.source, 60);
      CompletableFuture<Long> done = refused.begin();
      SnapshotNode.settle(sender, stale);
      assertThat(done).isCompletedExceptionally();
      assertThat(refused.fitsInPlaceOfOldData()).isTrue();

      stale.engine.discard();
      assertThat(stale.engine.hasData()).isFalse();
      assertThat(stale.content()).isEmpty();

      stale.minFreeBytes = 0;
      assertThat(SnapshotNode.transfer(sender, stale, 60)).isCompletedWithValue(60L);
      stale.engine.adopt();
      assertThat(stale.content()).isEqualTo(sender.content());
    }
  }

  @Test
  void importedRecordWithIndexZeroIsCopied() {
    try (SnapshotNode sender = node(TestEngine.MMAP, "a");
        SnapshotNode empty = node(TestEngine.MMAP, "b")) {
      sender.apply(1, 20);
      StorageEngine engine = sender.engine.engine();
      Bytes key = Bytes.utf8("imported");
      Bytes stored = new ValueHeader(0, 0, 0, ValueHeader.NEVER).encode(key, Bytes.EMPTY);
      engine.put(engine.table("d1"), key, stored, Durability.BUFFERED);

      assertThat(SnapshotNode.transfer(sender, empty, 20)).isCompletedWithValue(20L);

      empty.engine.adopt();
      assertThat(empty.content()).isEqualTo(sender.content());
    }
  }

  @Test
  void sendersLackOfSpaceIsNoReasonToDiscardData() {
    try (SnapshotNode sender = node(TestEngine.MMAP, "a");
        SnapshotNode stale = node(TestEngine.MMAP, "b")) {
      sender.apply(1, 60);
      stale.apply(1, 50);
      EncodingPeer peer = new EncodingPeer(sender.source);
      peer.pageFault =
          page -> {
            throw KvException.notApplied(ErrorCode.NO_SPACE, "the sender's disk is full");
          };
      SnapshotInstall install = stale.install(peer, 60);

      CompletableFuture<Long> done = install.begin();
      SnapshotNode.settle(sender, stale);

      assertThat(done).isCompletedExceptionally();
      assertThat(install.fitsInPlaceOfOldData()).isFalse();
    }
  }

  @Test
  void engineWithoutChecksumsIsNotSentIfItsStructureIsDamaged() {
    try (SnapshotNode sender = node(TestEngine.MMAP, "a");
        SnapshotNode empty = node(TestEngine.MMAP, "b")) {
      sender.apply(1, 20);
      List<KvException> reported = new ArrayList<>();
      ReplicaEngine engine =
          new ReplicaEngine(sender.home, path -> withDamagedStructure(sender.engine.engine()));
      engine.follow(() -> 20, reported::add);
      try (SnapshotSource source = new SnapshotSource(sender.home, engine, sender.platform)) {
        CompletableFuture<Long> done = empty.install(source, 20).begin();
        SnapshotNode.settle(sender, empty);

        assertThat(done).isCompletedExceptionally();
        assertThat(reported).hasSize(1);
      }
    }
  }

  private static StorageEngine withDamagedStructure(StorageEngine real) {
    return (StorageEngine)
        Proxy.newProxyInstance(
            StreamedCopyTest.class.getClassLoader(),
            new Class<?>[] {StorageEngine.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "equals" -> Proxy.isProxyClass(arguments[0].getClass());
                  case "capabilities" -> Set.of();
                  case "verify" -> throw KvException.notApplied(ErrorCode.DAMAGED, "bad pointer");
                  default -> method.invoke(real, arguments);
                });
  }
}
