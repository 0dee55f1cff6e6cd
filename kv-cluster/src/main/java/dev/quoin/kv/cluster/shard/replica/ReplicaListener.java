package dev.quoin.kv.cluster.shard.replica;

/**
 * Receives replica events, for metrics and failure handling. Methods run on the replica's threads
 * and must not block.
 */
public interface ReplicaListener {

  /**
   * Called when applying entries or syncing the engine fails. The replica has stopped, because it
   * would otherwise diverge from the others, and the node must stop too.
   */
  void failed(Throwable error);

  /** Returns the observer of the commands of a replica that is being opened. */
  default ExecutionListener newExecutionListener() {
    return ExecutionListener.NONE;
  }

  /** Called when {@code commands} commands are proposed as one entry of {@code bytes} bytes. */
  default void proposed(int commands, int bytes) {}

  /** Called after a batch is applied. {@code lag} committed entries remain to be applied. */
  default void applied(int entries, long lag, long nanos) {}

  /** Called after an engine sync, with the last durable index and the time taken. */
  default void synced(long index, long nanos) {}

  /** Called after a quorum round, with the number of reads that shared it and the time taken. */
  default void readRound(int reads, long nanos) {}
}
