package dev.quoin.kv.core;

/**
 * The result of {@link Salvage#verify} or {@link Salvage#to}.
 *
 * @param keyspaces the number of keyspaces
 * @param entries the number of readable entries, including stale ones, and expired ones that were
 *     not yet deleted
 * @param bytes the total size of their keys and values
 * @param lost the number of unreadable entries whose keys are known
 * @param unidentified the number of other losses, each of which may affect many entries
 * @param stale the number of readable entries that a lost write may have replaced or deleted
 * @param harmless the number of damaged places that affect no entry
 */
public record SalvageReport(
    int keyspaces,
    long entries,
    long bytes,
    long lost,
    long unidentified,
    long stale,
    long harmless) {
  /** Returns whether any damage was found, even if it is harmless. */
  public boolean isDamaged() {
    return lost + unidentified + stale + harmless > 0;
  }
}
