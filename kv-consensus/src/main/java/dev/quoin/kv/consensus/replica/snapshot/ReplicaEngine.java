package dev.quoin.kv.consensus.replica.snapshot;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.state.KeyspaceStateMachine;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.EngineStatistics;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * Holds a replica's engine, which a received snapshot can replace. Thread-safe; only the apply
 * thread calls {@link #adopt}.
 */
public final class ReplicaEngine implements SnapshotSource.Origin, AutoCloseable {
  /** Opens storage engines of one type. */
  public interface Opener {
    /** Opens or creates an engine. Throws KvException if the engine's factory fails. */
    StorageEngine open(Path directory);
  }

  private final ReplicaDirectory home;
  private final Opener opener;
  private volatile StorageEngine engine;
  private volatile KeyspaceStateMachine machine;
  private volatile LongSupplier applied;
  private volatile long diskBytes;

  /** Opens the active engine and its state machine, or throws KvException. */
  public ReplicaEngine(ReplicaDirectory home, Opener opener) {
    this.home = home;
    this.opener = opener;
    this.engine = opener.open(home.engine());
    this.machine = machineOf(engine);
    this.applied = () -> machine.appliedIndex();
  }

  /** Sets the source of the applied index, because the replica may reopen its state machine. */
  public void follow(LongSupplier appliedIndex) {
    applied = appliedIndex;
  }

  private KeyspaceStateMachine machineOf(StorageEngine opened) {
    boolean usable = false;
    try {
      KeyspaceStateMachine loaded = KeyspaceStateMachine.open(opened, StoreLayout.unlogged(opened));
      loaded.dropEmptyTables();
      usable = true;
      return loaded;
    } finally {
      if (!usable) {
        opened.close();
      }
    }
  }

  /** Returns the state machine that was opened on the active engine. */
  public KeyspaceStateMachine machine() {
    return machine;
  }

  @Override
  public StorageEngine engine() {
    return engine;
  }

  /** Returns the size on disk, or the last known size while the engine is being replaced. */
  public long diskBytes() {
    try {
      diskBytes = engine.statistics().diskBytes();
    } catch (KvException e) {
      if (e.code() != ErrorCode.CLOSED) {
        throw e;
      }
    }
    return diskBytes;
  }

  /**
   * Closes the engine and opens the snapshot that a {@link SnapshotInstall} has received. Pass this
   * method to {@code Replica.replace}.
   *
   * @throws dev.quoin.kv.KvException if the switch fails; the replica must then stop
   */
  public KeyspaceStateMachine adopt() {
    engine.close();
    home.adopt();
    engine = opener.open(home.engine());
    machine = machineOf(engine);
    return machine;
  }

  ReplicaDirectory home() {
    return home;
  }

  Opener opener() {
    return opener;
  }

  @Override
  public long applied() {
    return applied.getAsLong();
  }

  @Override
  public void checkpoint(Path target) {
    if (!engine.capabilities().contains(Capability.LINKED_CHECKPOINT)) {
      EngineStatistics size = engine.statistics();
      try {
        home.checkRoom(Math.max(0, size.diskBytes() - size.pendingBytes()));
      } catch (IOException e) {
        throw ReplicaDirectory.failed(target, e);
      }
    }
    engine.checkpoint(target);
  }

  /** Closes the engine. Idempotent. */
  @Override
  public void close() {
    engine.close();
  }
}
