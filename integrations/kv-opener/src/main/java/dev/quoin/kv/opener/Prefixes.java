package dev.quoin.kv.opener;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;

/** Clears a cache of any size. */
public final class Prefixes {
  private static final int KEYS_PER_CALL = 2_000;
  private static final int PAGE_BYTES = 128 << 10;

  private Prefixes() {}

  /**
   * Deletes the entries whose keys have a prefix, and returns their number. The keyspace's timeout
   * applies to each step. The steps only move forward, so concurrent writes cannot undo them.
   */
  public static long delete(Keyspace keyspace, Bytes prefix) {
    KeyRange rest = KeyRange.prefix(prefix);
    ScanIterator keys =
        new ScanIterator(keyspace, Scan.range(rest).keysOnly().pageBytes(PAGE_BYTES));
    long deleted = 0;
    for (long seen = 1; keys.hasNext(); seen++) {
      Bytes key = keys.next().key();
      if (seen % KEYS_PER_CALL == 0) {
        deleted += keyspace.deleteRange(new KeyRange(rest.from(), key));
        rest = new KeyRange(key, rest.to());
      }
    }
    return deleted + keyspace.deleteRange(rest);
  }
}
