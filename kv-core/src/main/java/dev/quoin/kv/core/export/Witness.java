package dev.quoin.kv.core.export;

/**
 * Identifies the log entry of a seal, and so the history that led to it. A cluster that restarts
 * from a copy of its disks uses the same indexes again, but at other times.
 *
 * @param index the entry's index. For a store without a log, an upper bound on its versions
 * @param time the entry's hybrid time, or 0 if there is no entry to identify
 */
public record Witness(long index, long time) {
  /** Identifies nothing, as in the backups of earlier releases. */
  public static final Witness NONE = new Witness(0, 0);
}
