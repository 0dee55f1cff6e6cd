package dev.quoin.kv.cli.command;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.spi.routing.ShardMap;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Adds up the entries of a keyspace as a capacity counts them: for each shard. Not thread-safe. */
public final class KeyspaceSize {
  private final @Nullable ShardMap map;
  private final String keyspace;
  private final long entriesPerShard;
  private final long bytesPerShard;
  private final Capacity capacity;
  private final Map<Long, Long> shardEntries = new HashMap<>();
  private final Map<Long, Long> shardBytes = new HashMap<>();
  private long entries;
  private long bytes;
  private boolean isShardAboveShare;

  public KeyspaceSize(Kv kv, String keyspace, Capacity capacity) {
    this.map = Definitions.clusterMap(kv);
    this.keyspace = keyspace;
    this.capacity = capacity;
    int shards = map == null ? 1 : map.shards(map.keyspace(keyspace), KeyRange.all()).size();
    this.entriesPerShard = (capacity.entries() - 1) / shards + 1;
    this.bytesPerShard = (capacity.bytes() - 1) / shards + 1;
  }

  public void add(Entry entry) {
    long group = map == null ? 0 : map.shard(map.keyspace(keyspace), entry.key()).group();
    long size = (long) entry.key().length() + entry.value().length();
    entries++;
    bytes += size;
    isShardAboveShare |= shardEntries.merge(group, 1L, Long::sum) > entriesPerShard;
    isShardAboveShare |= shardBytes.merge(group, size, Long::sum) > bytesPerShard;
  }

  public long entries() {
    return entries;
  }

  public long bytes() {
    return bytes;
  }

  /** Returns whether the capacity would evict some of the entries. */
  public boolean evicts() {
    return isShardAboveShare;
  }

  /** Returns whether it would evict only because each shard gets an equal share. */
  public boolean isUneven() {
    return isShardAboveShare && entries <= capacity.entries() && bytes <= capacity.bytes();
  }
}
