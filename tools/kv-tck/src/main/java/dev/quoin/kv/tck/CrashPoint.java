package dev.quoin.kv.tck;

/** The point at which a {@link CrashChild} is killed. */
enum CrashPoint {
  /** After a random number of writes, without the child's cooperation. */
  ANYWHERE,
  /** After a write has returned and before it is acknowledged. */
  BEFORE_ACKNOWLEDGEMENT,
  /** Right after a sync, in the listener callback on the syncing thread. */
  SYNCING,
  /** During a compaction. */
  COMPACTING,
  /** While a checkpoint is being written. */
  CHECKPOINTING,
  /** While the engine closes. */
  CLOSING,
  /** While the engine opens. */
  OPENING,
  /** Before, during or after one file operation. */
  FILE_OPERATION
}
