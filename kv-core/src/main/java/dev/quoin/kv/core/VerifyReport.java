package dev.quoin.kv.core;

/**
 * The result of {@link EmbeddedKv#verify}.
 *
 * @param keyspaces the number of keyspaces
 * @param entries the number of entries read, including damaged ones
 * @param bytes the total size of their keys and values
 * @param damaged the number of damaged entries
 */
public record VerifyReport(int keyspaces, long entries, long bytes, long damaged) {}
