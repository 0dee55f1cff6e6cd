package dev.quoin.kv;

/**
 * The size of a key range; see {@link Keyspace#usage}.
 *
 * @param entries the number of entries
 * @param bytes the total length of their keys and values, which is also what a quota limits. The
 *     space on disk differs, because of headers, compression, replicas and deleted entries.
 */
public record Usage(long entries, long bytes) {}
