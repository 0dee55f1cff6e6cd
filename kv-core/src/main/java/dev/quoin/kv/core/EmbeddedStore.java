package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.meta.RevisionSource;
import dev.quoin.kv.core.operation.KeyspaceLimits;
import dev.quoin.kv.core.operation.WorkingMemory;
import dev.quoin.kv.core.snapshot.HeldSnapshots;
import dev.quoin.kv.internal.call.AcceptedCalls;
import dev.quoin.kv.internal.concurrent.Callbacks;
import dev.quoin.kv.internal.wiring.EngineEvents;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.runtime.BoundedExecutor;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The state that all keyspaces of one embedded store share. */
final class EmbeddedStore {
  /** Shared by all stores of the process. Calls hold it only while they run on their own thread. */
  static final WorkingMemory WORKING_MEMORY = WorkingMemory.of(HeapShare.WHOLE);

  final StorageEngine engine;
  final EmbeddedOptions options;
  final Durability durability;
  final Clock clock;
  final KeyspaceDirectory directory;
  final RevisionSource revisions;
  final StripedLocks locks;
  final PendingSyncs syncs;
  final SyncGroup cleanup = SyncGroup.forCleanup(this);
  final KeyspaceReads reads = new KeyspaceReads(this);
  final KeyspaceWrites writes = new KeyspaceWrites(this);
  final LocalStore local = new LocalStore(this);

  /** Runs the writes that must wait for room in the feed, but not on their caller's thread. */
  final Executor delayedWrites;

  final ExpiryOrder expiryOrder;
  final Expiries expiries;
  final Evictions evictions;
  final BatchPool batches;
  final WriteFeed feed;
  final HeldSnapshots snapshots;
  final AcceptedCalls accepted;
  final StoreMeters meters;
  final NodeLink served = new NodeLink();
  private final BoundedExecutor executor;
  private final long maxAsyncCalls;
  private final AtomicLong asyncCalls = new AtomicLong();

  /** Completes asynchronous calls, so that a blocking callback does not occupy the executor. */
  final Callbacks callbacks;

  private volatile boolean closed;

  /** Completes at the end of {@link #close}, with whether that has closed the engine. */
  private final CompletableFuture<Boolean> engineClosed = new CompletableFuture<>();

  EmbeddedStore(StorageEngine engine, EmbeddedOptions given, EngineEvents events) {
    EmbeddedOptions options =
        given.isDurabilityChosen() ? given : given.durability(StoreLayout.strongest(engine));
    if (options.durability() == Durability.SYNC
        && StoreLayout.strongest(engine) != Durability.SYNC) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "engine %s cannot sync with its current settings; use durability BUFFERED, or let the engine sync"
              .formatted(engine.name()));
    }
    KeyspaceLimits.checkEngine(
        engine.name(), engine.limits().holdsLongKeys(), "key-limit", options.keyLimitBytes());
    this.snapshots =
        new HeldSnapshots(options.platform(), HeldSnapshots.Budget.EMBEDDED, any -> false);
    this.engine = SnapshotsGiveWay.decorate(engine, snapshots);
    this.options = options;
    this.locks =
        new StripedLocks(engine.capabilities().contains(Capability.COSTLY_BUFFERED_WRITES));
    this.durability = options.durability();
    this.clock = options.platform().clock();
    this.meters = new StoreMeters(clock, events);
    Table meta = engine.table(MetaRecord.TABLE);
    engine.keepRoomFor(meta);
    StoreLayout.claim(engine, meta, StoreLayout.EMBEDDED, StoreLayout.strongest(engine));
    this.directory =
        new KeyspaceDirectory(
            this.engine,
            meta,
            new SizeLimits(options.keyLimitBytes(), options.valueLimitBytes()),
            options.route(),
            clock);
    this.revisions = new RevisionSource(this.engine, meta, options.platform());
    this.syncs = new PendingSyncs(this, options.platform().scheduler());
    this.delayedWrites = new BoundedExecutor(options.platform().scheduler()::executeBlocking, 1);
    this.feed = new WriteFeed(options.platform(), locks, revisions, syncs);
    this.expiryOrder = new ExpiryOrder(locks, revisions.time());
    this.expiries = new Expiries(this);
    this.evictions = new Evictions(this, meta);
    this.batches = new BatchPool(engine);
    this.executor =
        new BoundedExecutor(options.platform().scheduler()::execute, options.asyncParallelism());
    this.maxAsyncCalls = (long) options.asyncParallelism() + options.asyncQueue();
    this.accepted =
        new AcceptedCalls("store", options.asyncQueue() == Integer.MAX_VALUE, options.platform());
    this.callbacks = accepted.callbacks();
    expiries.start();
    evictions.start();
  }

  /**
   * Accepts an asynchronous call and returns null, or returns why not. Follow with {@link #finish}.
   */
  @Nullable KvException accept(long bytes, List<Bytes> values) {
    KvException refusal = accepted.accept(bytes, values);
    if (refusal == null && asyncCalls.incrementAndGet() > maxAsyncCalls) {
      finish(bytes, values);
      return KvException.notApplied(
          ErrorCode.OVERLOADED,
          "more than %s asynchronous calls are queued".formatted(options.asyncQueue()));
    }
    return refusal;
  }

  /** Runs a step of an accepted call, which must not throw. */
  void execute(Runnable step) {
    executor.execute(step);
  }

  void finish(long bytes, List<Bytes> values) {
    asyncCalls.decrementAndGet();
    accepted.finish(bytes, values);
  }

  void checkOpen() {
    if (closed) {
      throw KvException.notApplied(ErrorCode.CLOSED, "the store is closed");
    }
  }

  void close() {
    accepted.close(options.timeout());
    served.close();

    evictions.close();
    expiries.close();
    closed = true;
    try {
      meters.close();
      snapshots.close();
      revisions.close();
      feed.close();
      batches.close();
      if (options.closesEngine()) {
        engine.close();
        engineClosed.complete(true);
      }
    } finally {
      engineClosed.complete(false);
    }
  }

  /**
   * Returns whether this store has closed its engine, which makes all writes durable. Waits for a
   * close that is in progress.
   */
  boolean awaitCleanClose() {
    return closed && engineClosed.join();
  }
}
