package dev.quoin.kv;

/** Whether a failed call may have changed data. Every {@link KvException} has an outcome. */
public enum Outcome {
  /** The call had no effect and never will, so it is safe to retry. */
  NOT_APPLIED,
  /**
   * The write may or may not have taken effect, and may still take effect later. Unless the write
   * is idempotent, read the data before retrying.
   */
  IN_DOUBT,
  /** A multi-step call such as {@link Keyspace#deleteRange} completed only some of its steps. */
  PARTIAL
}
