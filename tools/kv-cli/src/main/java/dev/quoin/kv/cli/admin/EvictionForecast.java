package dev.quoin.kv.cli.admin;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.cli.command.KeyspaceSize;
import dev.quoin.kv.core.operation.EvictionLog;
import org.jspecify.annotations.Nullable;

/** Predicts whether a new capacity deletes entries that a keyspace holds now. */
final class EvictionForecast {
  // Once entries are known to be evicted, reading on only makes the message more exact.
  private static final long MAX_ENTRIES = 100_000;
  private static final long MAX_BYTES = 64 << 20;

  private EvictionForecast() {}

  /** Returns a sentence about the entries that would be deleted, or null if there are none. */
  static @Nullable String of(Kv kv, String keyspace, Capacity wanted) {
    if (wanted.isUnlimited()) {
      return null;
    }
    try {
      Capacity current = kv.capacity(keyspace);
      if (wanted.entries() >= current.entries() && wanted.bytes() >= current.bytes()) {
        return null;
      }
      KeyspaceSize size = new KeyspaceSize(kv, keyspace, wanted);
      ScanIterator all = new ScanIterator(kv.keyspace(keyspace), Scan.all());
      while ((!size.evicts() || (size.entries() < MAX_ENTRIES && size.bytes() < MAX_BYTES))
          && all.hasNext()) {
        size.add(all.next());
      }
      if (!size.evicts()) {
        return null;
      } else if (size.isUneven()) {
        return "each shard gets an equal share of a capacity of %s, so a shard of keyspace %s deletes its oldest entries"
            .formatted(EvictionLog.describe(wanted), keyspace);
      }
      boolean isPartial = all.hasNext();
      long entries = size.entries();
      long bytes = size.bytes();
      long kept = Math.min(wanted.entries(), wanted.bytes() / Math.max(1, bytes / entries));
      return "keyspace %s holds %s%s entries with %s bytes; a capacity of %s deletes %s of them, oldest first"
          .formatted(
              keyspace,
              isPartial ? "more than " : "",
              entries,
              bytes,
              EvictionLog.describe(wanted),
              (isPartial ? "at least about " : "about ") + Math.max(1, entries - kept));
    } catch (KvException e) {
      // Setting a capacity needs neither the permission to read nor intact entries.
      if (e.code() != ErrorCode.FORBIDDEN && e.code() != ErrorCode.DAMAGED) {
        throw e;
      }
      return "a capacity of %s deletes the oldest entries of keyspace %s if it is larger"
          .formatted(EvictionLog.describe(wanted), keyspace);
    }
  }
}
