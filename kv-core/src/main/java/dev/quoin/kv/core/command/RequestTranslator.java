package dev.quoin.kv.core.command;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.entry.Lifespan;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.List;

/** Makes commands and queries of requests, once their keyspace has been found. */
public final class RequestTranslator {
  private RequestTranslator() {}

  /**
   * Throws INVALID_ARGUMENT or TOO_LARGE unless a keyspace takes the keys and values of a request.
   */
  public static void check(KeyspaceRoute keyspace, Request request) {
    if (request instanceof Request.Put put) {
      checkPut(keyspace, put.key(), put.value());
    } else if (request instanceof Request.Update update
        && update.edit() instanceof Edit.Append append) {
      checkPut(keyspace, update.key(), append.suffix());
    } else if (request instanceof Request.Batch batch) {
      check(keyspace, batch.batch().writes());
    } else if (request instanceof Request.GetAll all) {
      for (Bytes key : all.keys()) {
        checkKey(keyspace, key);
      }
    } else {
      Bytes key = request.key();
      if (key != null) {
        checkKey(keyspace, key);
      }
    }
  }

  private static void check(KeyspaceRoute keyspace, List<Batch.Write> writes) {
    for (int i = 0; i < writes.size(); i++) {
      Batch.Write write = writes.get(i);
      if (write instanceof Batch.Put put) {
        checkPut(keyspace, put.key(), put.value());
      } else {
        checkKey(keyspace, write.key());
      }
      keyspace.rule().checkOneRoute(keyspace.name(), writes.get(0).key(), write.key());
    }
  }

  /** As {@link #check}, for one key. */
  public static void checkKey(KeyspaceRoute keyspace, Bytes key) {
    Arguments.checkKey(keyspace.name(), key, keyspace.keyLimitBytes());
  }

  /** As {@link #check}, for one key and its value. */
  public static void checkPut(KeyspaceRoute keyspace, Bytes key, Bytes value) {
    checkKey(keyspace, key);
    Arguments.checkValue(keyspace.name(), key, value, keyspace.valueLimitBytes());
  }

  /**
   * Returns what carries out a write that {@link #check} has let pass.
   *
   * @param removedPerStep how many entries of a range one command removes at most
   */
  public static Command command(KeyspaceRoute route, Request write, int removedPerStep) {
    int keyspace = route.number();
    if (write instanceof Request.Put put) {
      return new Command.Put(
          keyspace,
          put.key(),
          put.value(),
          Condition.of(put.options()),
          Lifespan.of(put.options().expiry()));
    } else if (write instanceof Request.Update update) {
      return update(route, update);
    } else if (write instanceof Request.Delete delete) {
      return new Command.Delete(keyspace, delete.key(), Condition.of(delete.options()));
    } else if (write instanceof Request.DeleteRange range) {
      return new Command.DeleteRange(keyspace, range.range(), removedPerStep);
    } else if (write instanceof Request.Batch batch) {
      return new Command.Batch(keyspace, batch.batch().writes());
    }
    throw new IllegalArgumentException(write + " writes no entries");
  }

  private static Command update(KeyspaceRoute keyspace, Request.Update update) {
    Bytes key = update.key();
    if (update.edit() instanceof Edit.Increment increment) {
      return new Command.Increment(keyspace.number(), key, increment.delta());
    } else if (update.edit() instanceof Edit.Append append) {
      return new Command.Append(
          keyspace.number(), key, append.suffix(), keyspace.valueLimitBytes());
    } else if (update.edit() instanceof Edit.Lease) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "an edit of a lease must be a part of a transaction");
    }
    Edit.Expire expire = (Edit.Expire) update.edit();
    return new Command.Expire(
        keyspace.number(),
        key,
        Lifespan.of(expire.expiry()),
        expire.when(),
        keyspace.valueLimitBytes());
  }

  /**
   * Returns what carries out a read that {@link #check} has let pass; of a scan, its first page.
   *
   * @param keyspace the number of the keyspace
   */
  public static Query query(int keyspace, Request read) {
    if (read instanceof Request.Get get) {
      return new Query.Get(keyspace, get.key());
    } else if (read instanceof Request.GetExpiry get) {
      return new Query.GetExpiry(keyspace, get.key());
    } else if (read instanceof Request.GetAll all) {
      return new Query.GetAll(keyspace, all.keys());
    } else if (read instanceof Request.Scan scan) {
      return new Query.ReadPage(keyspace, scan.scan());
    } else if (read instanceof Request.Count count) {
      return new Query.Count(keyspace, count.range());
    }
    throw new IllegalArgumentException(read + " reads no entries");
  }
}
