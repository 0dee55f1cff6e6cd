package dev.quoin.kv.internal.call;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.routing.KeyHash;

/**
 * Finds the repeated keys among millions quickly, by keeping only their 64-bit hashes. A collision
 * makes a new key look repeated. Not thread-safe.
 */
public final class DistinctKeys {
  private final long[] hashes;

  public DistinctKeys(int maxKeys) {
    this.hashes = new long[2 * maxKeys + 1];
  }

  /** Returns whether the key is new. */
  public boolean add(Bytes key) {
    long hash = KeyHash.of(key) | 1;
    int slot = Math.floorMod(hash, hashes.length);
    while (hashes[slot] != 0 && hashes[slot] != hash) {
      slot = (slot + 1) % hashes.length;
    }
    boolean isNew = hashes[slot] == 0;
    hashes[slot] = hash;
    return isNew;
  }
}
