package dev.quoin.kv.cluster.shard.snapshot;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.cluster.shard.replica.TestEngine;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.DeleteOperation;
import dev.quoin.kv.core.operation.LogEntry;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.tck.reference.ManualScheduler;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.logging.LogRecord;

/** The engine and snapshot source of one replica. The test runs its scheduler. */
final class SnapshotNode implements AutoCloseable, ReplicaEngine.Opener {
  final FakeClock clock = new FakeClock();
  final ManualScheduler scheduler = new ManualScheduler();
  final Platform platform;
  final ReplicaDirectory home;
  final ReplicaEngine engine;
  final SnapshotSource source;
  private final TestEngine kind;
  int valueBytes = 30_000;
  SnapshotInstall.OwnState own = SnapshotInstall.OwnState.NONE;
  long minFreeBytes;
  int chunksRead;

  /** Whether a full copy is streamed. Otherwise its pages are missing, and files are copied. */
  boolean streams;

  private final LoggedRecords installs = new LoggedRecords(SnapshotInstall.class);

  /** Wraps an engine that the node has received. */
  UnaryOperator<StorageEngine> received = UnaryOperator.identity();

  /** Runs whenever an engine is opened. */
  Runnable opening = () -> {};

  SnapshotNode(TestEngine kind, FileStore files, Path root) {
    this.kind = kind;
    this.platform = Platform.system().withFiles(files).withClock(clock).withScheduler(scheduler);
    this.home = ReplicaDirectory.open(files, root);
    this.engine = new ReplicaEngine(home, this);
    this.source = new SnapshotSource(home, engine, platform);
  }

  @Override
  public StorageEngine open(Path directory) {
    opening.run();
    StorageEngine opened = kind.open(directory, platform);
    return directory.equals(home.engine()) ? opened : received.apply(opened);
  }

  /** Applies generated entries, which are the same on every node. */
  void apply(long from, long to) {
    for (long index = from; index <= to; index++) {
      Bytes key = Bytes.utf8("k" + index % 50);
      Command command =
          index % 9 == 0
              ? new DeleteOperation(1, key, Condition.ALWAYS)
              : new PutOperation(1, key, value(index), Condition.ALWAYS, 0);
      engine
          .machine()
          .apply(
              List.of(
                  new LogEntry(
                      index,
                      index,
                      List.of(
                          Submission.of(new Command.RegisterSession(index % 5 + 1)),
                          Submission.of(command)))));
    }
  }

  private Bytes value(long index) {
    byte[] value = new byte[valueBytes];
    Arrays.fill(value, (byte) index);
    return UnsafeBytes.wrap(value);
  }

  SnapshotInstall install(SnapshotPeer peer, long index) {
    return new SnapshotInstall(
        engine,
        streams ? peer : withoutStream(peer),
        new Throttle(clock, 1L << 40),
        scheduler,
        index,
        minFreeBytes,
        own);
  }

  private SnapshotPeer withoutStream(SnapshotPeer peer) {
    return new SnapshotPeer() {
      @Override
      public CompletableFuture<SnapshotManifest> open(long index) {
        return peer.open(index);
      }

      @Override
      public CompletableFuture<SnapshotChunk> read(SnapshotChunk.Location location) {
        chunksRead++;
        return peer.read(location);
      }

      @Override
      public CompletableFuture<Difference> compare(long index) {
        return peer.compare(index);
      }

      @Override
      public CompletableFuture<DifferencePage> page(DifferencePage.Location location) {
        return location.since() > 0
            ? peer.page(location)
            : CompletableFuture.failedFuture(
                KvException.notApplied(ErrorCode.NOT_FOUND, "the table was dropped"));
      }
    };
  }

  /** Returns the logged cause of each fallback from a difference to a full copy. */
  List<Object> fullCopies() {
    return installs.all().stream()
        .map(LogRecord::getParameters)
        .filter(parameters -> parameters[0].equals(home.engine()))
        .map(parameters -> parameters[1])
        .toList();
  }

  /** Runs the schedulers of both nodes until they are idle. */
  static void settle(SnapshotNode one, SnapshotNode other) {
    while (one.scheduler.size() > 0 || other.scheduler.size() > 0) {
      one.scheduler.runAll();
      other.scheduler.runAll();
    }
  }

  /** Transfers a snapshot between two nodes, and returns its index. */
  static CompletableFuture<Long> transfer(SnapshotNode from, SnapshotNode to, long index) {
    CompletableFuture<Long> done = to.install(from.source, index).begin();
    settle(from, to);
    return done;
  }

  List<String> content() {
    return TestEngine.content(engine.engine());
  }

  @Override
  public void close() {
    installs.close();
    source.close();
    scheduler.runAll();
    engine.close();
  }
}
