package dev.quoin.kv.spi.consensus;

import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;

/**
 * What a node provides to its {@link Consensus}. All groups of a node write to one log, so that one
 * {@link #sync} serves them all. Thread-safe; only {@code sync} blocks.
 */
public interface ConsensusContext {
  /** Returns the node's id, which has no join number. */
  NodeId node();

  /** Returns the source of time, threads and randomness. */
  Platform platform();

  /** Returns the interval between a leader's heartbeats, which is the same on all nodes. */
  Duration heartbeat();

  /**
   * Returns the heap that the whole node may use. The implementation's caches and queues should
   * take only a small part of it.
   */
  long memoryBytes();

  /** Returns the number to pass to {@link dev.quoin.kv.spi.transport.PeerLink#send}. */
  long channel();

  /**
   * Returns a counter that increases with every write to the log. If it has not changed since the
   * last sync began, there is nothing to sync.
   *
   * @throws dev.quoin.kv.KvException if an earlier write has failed; the caller must halt
   */
  long written();

  /**
   * Blocks until all earlier writes to the log are durable.
   *
   * @throws dev.quoin.kv.KvException if their durability is unknown; the caller must halt
   */
  void sync();

  /**
   * Returns whether the disk has room for {@code bytes} of entries. A follower must not append a
   * leader's entries otherwise. The node reserves room itself for the commands that it proposes.
   */
  boolean hasRoom(long bytes);

  /** Reports that the implementation has {@linkplain Consensus#halt halted}, and stops the node. */
  void halted(Throwable cause);
}
