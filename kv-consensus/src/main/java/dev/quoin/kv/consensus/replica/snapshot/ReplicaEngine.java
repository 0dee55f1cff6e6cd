package dev.quoin.kv.consensus.replica.snapshot;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.state.KeyspaceStateMachine;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * The engine of one replica, which another state may take the place of. Thread-safe; {@link #adopt}
 * is called by the thread that applies.
 */
public final class ReplicaEngine implements SnapshotSource.Origin, AutoCloseable {
  /** Opens engines of one kind. */
  public interface Opener {
    /**
     * Opens or makes an engine.
     *
     * @throws dev.quoin.kv.KvException as the factory of the engine says
     */
    StorageEngine open(Path directory);
  }

  private final ReplicaDirectory home;
  private final Opener opener;
  private volatile StorageEngine engine;
  private volatile KeyspaceStateMachine machine;
  private volatile LongSupplier applied;
  private volatile long diskBytes;

  /**
   * Opens the engine that counts.
   *
   * @throws dev.quoin.kv.KvException as the engine, and as the state machine
   */
  public ReplicaEngine(ReplicaDirectory home, Opener opener) {
    this.home = home;
    this.opener = opener;
    this.engine = opener.open(home.engine());
    this.machine = machineOf(engine);
    this.applied = () -> machine.appliedIndex();
  }

  /** Goes by what a replica says that it has applied: it may do so with another state machine. */
  public void follow(LongSupplier appliedIndex) {
    applied = appliedIndex;
  }

  private KeyspaceStateMachine machineOf(StorageEngine opened) {
    boolean usable = false;
    try {
      KeyspaceStateMachine made = KeyspaceStateMachine.open(opened, StoreLayout.unlogged(opened));
      usable = true;
      return made;
    } finally {
      if (!usable) {
        opened.close();
      }
    }
  }

  /** Returns the state machine on the engine that counts. */
  public KeyspaceStateMachine machine() {
    return machine;
  }

  @Override
  public StorageEngine engine() {
    return engine;
  }

  /** Returns the size on disk, or the last one known while another state takes this one's place. */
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
   * Closes the engine and opens the state that a {@link SnapshotInstall} has received: what {@code
   * Replica.replace} is handed.
   *
   * @throws dev.quoin.kv.KvException if that fails; the replica must stop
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
    engine.checkpoint(target);
  }

  /** Closes the engine. May be called twice. */
  @Override
  public void close() {
    engine.close();
  }
}
