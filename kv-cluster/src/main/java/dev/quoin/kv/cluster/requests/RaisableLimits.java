package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;

/** Finds the requests that a shard map rejects for their size, but a later one may accept. */
final class RaisableLimits {
  private RaisableLimits() {}

  /** Returns whether a key or value is above its keyspace's limit, and within the highest limit. */
  static boolean areExceeded(ShardMap map, Request request) {
    if (request instanceof Request.Transact transact) {
      for (Check check : transact.checks()) {
        if (check instanceof Check.OfKey one && exceeds(map, one.keyspace(), one.key(), 0)) {
          return true;
        }
      }
    }
    String name = String.valueOf(request.keyspace());
    return switch (request) {
      case Request.Put put -> exceeds(map, name, put.key(), put.value().length());
      case Request.Update update when update.edit() instanceof Edit.Append append ->
          exceeds(map, name, update.key(), append.suffix().length());
      case Request.Batch batch ->
          batch.batch().writes().stream()
              .anyMatch(write ->
                  exceeds(
                      map,
                      name,
                      write.key(),
                      write instanceof Batch.Put put ? put.value().length() : 0));
      default -> hasExcessKey(map, name, request) || hasExcessPart(map, request);
    };
  }

  private static boolean hasExcessKey(ShardMap map, String name, Request request) {
    for (Bytes key : request.keys()) {
      if (exceeds(map, name, key, 0)) {
        return true;
      }
    }
    return false;
  }

  private static boolean hasExcessPart(ShardMap map, Request request) {
    for (Request part : request.subrequests()) {
      if (areExceeded(map, part)) {
        return true;
      }
    }
    return false;
  }

  private static boolean exceeds(ShardMap map, String name, Bytes key, int valueBytes) {
    if (valueBytes == 0 && key.length() <= SizeLimits.DEFAULT.keyBytes()) {
      return false;
    }
    KeyspaceRoute keyspace = map.keyspaces().get(name);
    return keyspace != null
        && (key.length() > keyspace.keyLimitBytes() || valueBytes > keyspace.valueLimitBytes())
        && key.length() <= SizeLimits.MAX.keyBytes()
        && valueBytes <= SizeLimits.MAX.valueBytes();
  }
}
