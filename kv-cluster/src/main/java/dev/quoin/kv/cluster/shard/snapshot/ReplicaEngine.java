package dev.quoin.kv.cluster.shard.snapshot;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.TableReader;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.EngineStatistics;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds a replica's engine, which a received snapshot can replace. Thread-safe; only the apply
 * thread calls {@link #adopt} and {@link #discard}.
 */
public final class ReplicaEngine implements SnapshotSource.Origin, AutoCloseable {
  /** Opens storage engines of one type. */
  public interface Opener {
    /** Opens or creates an engine. Throws KvException if the engine's factory fails. */
    StorageEngine open(Path directory);
  }

  /** The free space that switching to another engine needs before it deletes the old one. */
  private static final long SWITCH_BYTES = 4L << 20;

  private final ReplicaDirectory home;
  private final Opener opener;
  private volatile StorageEngine engine;
  private volatile KeyspaceStateMachine machine;
  private volatile LongSupplier applied;
  private volatile Consumer<KvException> onDamage = cause -> {};
  private volatile long diskBytes;

  /** Why an empty engine stands in for the active one, whose files remain; or null. */
  private volatile @Nullable KvException openFailure;

  /**
   * Opens the active engine and its state machine. If they are unreadable, an empty engine stands
   * in until a snapshot replaces them; see {@link #openFailure}.
   *
   * @throws KvException for any other failure, or if the empty engine does not open either
   */
  @SuppressWarnings("NullAway.Init") // open() sets the engine and the machine
  public ReplicaEngine(ReplicaDirectory home, Opener opener) {
    this.home = home;
    this.opener = opener;
    open();
    this.applied = () -> machine.appliedIndex();
  }

  private void open() {
    try {
      open(home.engine());
      openFailure = null;
    } catch (KvException e) {
      if (!TableReader.isUnreadable(e)) {
        throw e;
      }
      open(home.blank());
      openFailure = KvException.notApplied(e.code(), String.valueOf(e.getMessage()), e);
    }
  }

  private void open(Path directory) {
    StorageEngine opened = opener.open(directory);
    machine = machineOf(opened);
    engine = opened;
  }

  /** Returns why the active engine has not opened, or null if it has. */
  public @Nullable KvException openFailure() {
    return openFailure;
  }

  /**
   * Connects the engine to its replica, which may reopen the state machine.
   *
   * @param appliedIndex returns the applied index, or -1 while the data must not be copied
   * @param damaged receives the damage that a transfer to another replica finds
   */
  public void follow(LongSupplier appliedIndex, Consumer<KvException> damaged) {
    applied = appliedIndex;
    onDamage = damaged;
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
        close(opened);
      }
    }
  }

  /** Returns the state machine that was opened on the active engine. */
  @Override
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
      if (e.code() != ErrorCode.CLOSED && !TableReader.isUnreadable(e)) {
        throw e;
      }
    }
    return diskBytes;
  }

  /**
   * Closes the engine and opens the snapshot that a {@link SnapshotInstall} has received. Pass this
   * method to {@code Replica.replace}.
   *
   * @throws KvException NOT_APPLIED if the snapshot is unreadable; IN_DOUBT if the switch fails
   */
  public KeyspaceStateMachine adopt() {
    close();
    home.adopt();
    open();
    KvException unreadable = openFailure;
    if (unreadable != null) {
      throw unreadable;
    }
    return machine;
  }

  /** Returns the file for the log entries that follow a snapshot in transfer. */
  public Path spoolFile() {
    return home.spool();
  }

  /** Implements {@link ReplicaDirectory#markIncomingAsCopy}. */
  public void markIncomingAsCopy(String origin) {
    home.markIncomingAsCopy(origin);
  }

  /** Replaces the engine with an empty one, atomically. No transfer may be running. */
  public void discard() {
    try {
      home.clearIncoming();
    } catch (IOException e) {
      throw ReplicaDirectory.failed(home.incoming(), e);
    }
    adopt();
  }

  /** Returns whether {@link #discard} would free any space. */
  public boolean hasData() {
    return openFailure != null || machine.appliedIndex() > 0;
  }

  /** Returns whether a copy of this size would fit after {@link #discard}. */
  boolean hasRoomInPlaceOfData(long bytes) {
    try {
      long usable = home.files().usableBytes(home.engine());
      // The size of an engine that does not open is unknown.
      return usable >= SWITCH_BYTES
          && !home.mustKeepEngine()
          && (openFailure != null
              || usable - ReplicaDirectory.MIN_FREE_BYTES >= bytes - diskBytes());
    } catch (IOException e) {
      // The next transfer reports the problem.
      return false;
    }
  }

  @Override
  public void damaged(KvException cause) {
    onDamage.accept(cause);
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
        home.checkRoom(
            Math.max(0, size.diskBytes() - size.pendingBytes()), ReplicaDirectory.MIN_FREE_BYTES);
      } catch (IOException e) {
        throw ReplicaDirectory.failed(target, e);
      }
    }
    engine.checkpoint(target);
  }

  /** Closes the engine. Idempotent. */
  @Override
  public void close() {
    close(engine);
  }

  /** A damaged engine may fail to flush. The log still has whatever it has not synced. */
  private static void close(StorageEngine opened) {
    try {
      opened.close();
    } catch (KvException e) {
      if (e.code() != ErrorCode.DAMAGED) {
        throw e;
      }
      System.getLogger(ReplicaEngine.class.getName())
          .log(System.Logger.Level.WARNING, "a damaged engine has not closed cleanly", e);
    }
  }
}
