package dev.quoin.kv.tck.consensus;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.consensus.Consensus;
import dev.quoin.kv.spi.consensus.ConsensusContext;
import dev.quoin.kv.spi.consensus.ConsensusFactory;
import dev.quoin.kv.spi.consensus.ConsensusGroup;
import dev.quoin.kv.spi.consensus.GroupConfig;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.internal.MemoryStorage;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;

/** One node of a {@link TestGroup}, from its start until it stops or loses power. */
final class TestMember implements ConsensusContext {
  private static final long CHANNEL = 7;

  final NodeId id;
  final MemoryStorage storage;
  final WordList machine;
  final Consensus consensus;
  final ConsensusGroup group;
  final CompletableFuture<Throwable> halted = new CompletableFuture<>();

  /** Syncs wait for this future, and fail if it does. */
  private volatile CompletableFuture<Void> disk = CompletableFuture.completedFuture(null);

  private final List<MemoryStorage> logs = new CopyOnWriteArrayList<>();

  volatile boolean isSyncHeld;
  volatile boolean hasRoom = true;
  volatile boolean wasRefusedRoom;

  TestMember(TestGroup all, ConsensusFactory factory, GroupConfig config, MemoryStorage storage) {
    this.id = config.self();
    this.storage = storage;
    logs.add(storage);
    this.machine = new WordList(all);
    this.consensus = factory.start(this);
    this.group = consensus.open(config, storage, machine);
  }

  /** Proposes a word. The result is its index. */
  CompletableFuture<Long> propose(String word) {
    return group.propose(Bytes.utf8(word), word).thenApply(index -> Long.valueOf(index.toUtf8()));
  }

  boolean leads() {
    return id.equals(group.leader()) && group.commitIndexAsLeader(group.term()) > 0;
  }

  void shareSyncsWith(MemoryStorage other) {
    logs.add(other);
  }

  void holdSyncs() {
    isSyncHeld = false;
    disk = new CompletableFuture<>();
  }

  void releaseSyncs() {
    disk.complete(null);
  }

  /** Fails the syncs that are held, and all later ones. */
  void failSyncs() {
    KvException failure = new KvException(ErrorCode.IO_ERROR, Outcome.IN_DOUBT, "the sync failed");
    CompletableFuture<Void> held = disk;
    disk = CompletableFuture.failedFuture(failure);
    held.completeExceptionally(failure);
  }

  void close() {
    releaseSyncs();
    consensus.await(group.stop());
    consensus.close();
  }

  @Override
  public NodeId node() {
    return id.node();
  }

  @Override
  public Platform platform() {
    return Platform.system();
  }

  @Override
  public Duration heartbeat() {
    return Duration.ofMillis(50);
  }

  @Override
  public long memoryBytes() {
    return 256L << 20;
  }

  @Override
  public long channel() {
    return CHANNEL;
  }

  @Override
  public long written() {
    return logs.stream().mapToLong(MemoryStorage::written).sum();
  }

  @Override
  public void sync() {
    Map<MemoryStorage, Integer> written = new HashMap<>();
    logs.forEach(log -> written.put(log, log.written()));
    CompletableFuture<Void> now = disk;
    isSyncHeld |= !now.isDone();
    try {
      now.join();
    } catch (CompletionException e) {
      throw KvException.inDoubt(ErrorCode.IO_ERROR, "the sync failed", e);
    }
    written.forEach(MemoryStorage::syncUpTo);
  }

  @Override
  public boolean hasRoom(long bytes) {
    boolean answer = hasRoom;
    if (!answer) {
      wasRefusedRoom = true;
    }
    return answer;
  }

  @Override
  public void halted(Throwable cause) {
    halted.complete(cause);
  }
}
