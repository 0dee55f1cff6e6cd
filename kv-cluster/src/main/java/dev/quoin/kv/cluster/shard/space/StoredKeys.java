package dev.quoin.kv.cluster.shard.space;

import dev.quoin.kv.Bytes;

/** The keys of a shard, which tell a new key from an overwrite when memory is short. */
public interface StoredKeys {
  /** Treats every key as new, without reading anything. */
  StoredKeys NONE = (keyspace, key) -> false;

  /** Returns whether the shard has a key. Throws KvException if the engine cannot be read. */
  boolean contains(int keyspace, Bytes key);
}
