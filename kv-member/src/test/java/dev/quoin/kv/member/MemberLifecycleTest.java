package dev.quoin.kv.member;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Batch;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ForwardingStorageEngine;
import dev.quoin.kv.spi.storage.IndexMemory;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.tck.fault.FileOperation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class MemberLifecycleTest {
  @TempDir Path home;
  @RegisterExtension final Members members = new Members();

  private final List<MemberState> states = new CopyOnWriteArrayList<>();

  /** The errors that the next writes to an engine throw. */
  private final Queue<Runnable> faults = new ConcurrentLinkedQueue<>();

  private final AtomicBoolean failsNextSync = new AtomicBoolean();
  private volatile boolean failsSyncs;

  private KvMember startWithFaults() throws Exception {
    FaultyFiles files = new FaultyFiles(Platform.system().files());
    files.probe((operation, file) -> {
      // The copy of the catalog, in the node's own directory, is only a cache and is rewritten.
      boolean holdsData = file.getNameCount() > home.getNameCount() + 2;
      if (operation == FileOperation.SYNC
          && (failsSyncs || (holdsData && failsNextSync.getAndSet(false)))) {
        throw new IOException("the device failed");
      }
    });
    KvMember member =
        members.start(
            members
                .builder(home, 0, 1)
                .listener(states::add)
                .node(node -> node.platform(Platform.system().withFiles(files)).engine(failing())));
    Awaits.until(() -> states.contains(MemberState.READY));
    return member;
  }

  private StorageEngineFactory failing() {
    return new MmapEngineFactory()
        .decorate(engine ->
            new ForwardingStorageEngine(engine) {
              @Override
              public void write(WriteBatch batch, Durability durability) {
                Optional.ofNullable(faults.poll()).ifPresent(Runnable::run);
                super.write(batch, durability);
              }
            });
  }

  @Test
  void memberRestartsItsNodeAfterAnErrorAndKeepsItsData() throws Exception {
    KvMember member = startWithFaults();
    Node first = member.node();
    Keyspace users = member.kv().keyspace("users").withTimeout(Members.TIMEOUT);
    users.put(utf8("user:1"), utf8("Alice"));
    faults.add(() -> {
      throw new OutOfMemoryError("injected");
    });
    assertThat(users.increment(utf8("visits"), 1)).isEqualTo(1);
    Awaits.until(() ->
        states.lastIndexOf(MemberState.READY) > states.indexOf(MemberState.RESTARTING)
            && states.contains(MemberState.RESTARTING));

    assertThat(member.node()).isNotSameAs(first);
    assertThat(users.get(utf8("user:1"))).isPresent();
    member.close();
    assertThat(states)
        .startsWith(MemberState.STARTING, MemberState.READY)
        .endsWith(MemberState.CLOSED)
        .doesNotContain(MemberState.FAILED);
  }

  @Test
  void syncThatFailsWhileTheNodeStopsPreventsTheRestart() throws Exception {
    KvMember member = startWithFaults();
    Node first = member.node();
    Keyspace users = member.kv().keyspace("users").withTimeout(Members.TIMEOUT);
    users.put(utf8("user:1"), utf8("Alice"));
    faults.add(() -> {
      failsNextSync.set(true);
      throw new OutOfMemoryError("injected");
    });
    var _ = users.withTimeout(Duration.ofSeconds(1)).async().increment(utf8("visits"), 1);
    Awaits.until(() -> states.contains(MemberState.FAILED));

    assertThat(member.node()).isSameAs(first);
    assertThat(member.problem().orElseThrow()).contains("the device failed");
  }

  @Test
  void closeDoesNotWaitForAListenerThatBlocks() throws Exception {
    CompletableFuture<Boolean> entered = new CompletableFuture<>();
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    KvMember member =
        members.start(
            members
                .builder(home, 0, 1)
                .listener(state -> {
                  states.add(state);
                  if (state == MemberState.READY) {
                    entered.complete(true);
                    released.join();
                  }
                }));
    Awaits.until(entered::isDone);

    member.close();
    released.complete(true);

    Awaits.until(() -> states.contains(MemberState.CLOSED));
  }

  @Test
  void settingsOfTheNodeBuilderAreRefused() {
    NodeSettings settings = NodeSettings.parse("quoin.store.engine = rocks", "test", Map.of());

    assertThatThrownBy(members.builder(home, 0, 1).node(node -> node.settings(settings))::start)
        .hasMessageContaining("use KvMemberBuilder.setting");
  }

  @Test
  void failedSyncStopsTheMemberForGood() throws Exception {
    KvMember member = startWithFaults();
    Node first = member.node();
    failsSyncs = true;
    var _ =
        member
            .kv()
            .keyspace("users")
            .withTimeout(Duration.ofMillis(500))
            .async()
            .put(utf8("user:1"), utf8("Alice"));
    Awaits.until(() -> states.contains(MemberState.FAILED));

    assertThat(states).doesNotContain(MemberState.RESTARTING);
    assertThat(member.node()).isSameAs(first);
    assertThatThrownBy(() -> member.awaitCluster(Members.TIMEOUT))
        .hasMessageContaining("the device failed");
  }

  @Test
  void callBeforeTheClusterFormsNamesTheMissingMembers() throws Exception {
    KvMember member = members.start(members.builder(home, 0, 3));
    Awaits.until(() -> member.problem().orElseThrow().contains("m2"));
    Keyspace users = member.kv().keyspace("users").withTimeout(Duration.ofSeconds(1));

    assertThat(member.state()).isEqualTo(MemberState.STARTING);
    assertThatThrownBy(() -> users.put(utf8("user:1"), utf8("Alice")))
        .hasMessageContainingAll("has not joined a cluster yet", "m1", "m2");
    assertThatThrownBy(() -> users.get(utf8("user:1")))
        .hasMessageContainingAll("has not joined a cluster yet", "m1", "m2");
  }

  @Test
  void fullMemberWhoseDecoratorDropsTheDefaultMethodsRejectsOnlyNewKeys() {
    StorageEngineFactory forgetful =
        new MmapEngineFactory()
            .decorate(engine ->
                new ForwardingStorageEngine(engine) {
                  @Override
                  public void markAsReplica() {}

                  @Override
                  public IndexMemory indexMemory() {
                    return IndexMemory.NONE;
                  }
                });
    KvMember member =
        members.start(
            members
                .builder(home, 0, 1)
                .setting("store.settings.index-memory-bytes", "256 KiB")
                .node(node -> node.engine(forgetful)));
    member.awaitCluster(Members.TIMEOUT);
    Keyspace users = member.kv().keyspace("users");

    assertThatThrownBy(
            () -> {
              for (int round = 0; round < 2_000; round++) {
                var batch = Batch.builder();
                for (int i = 0; i < 500; i++) {
                  batch.put(utf8(round + ":" + i), utf8("v"));
                }
                users.batch(batch.build());
              }
            })
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NO_SPACE));
    assertThat(users.delete(utf8("0:0"))).isTrue();
    assertThat(users.get(utf8("0:1"))).isPresent();
  }
}
