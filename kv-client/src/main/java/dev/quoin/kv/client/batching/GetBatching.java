package dev.quoin.kv.client.batching;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.BatcherOptions;
import dev.quoin.kv.internal.store.Decoder;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Sends gets as one {@link Request.GetAll}. The size of a response is known only afterwards, so the
 * latest values decide how many keys the next batch has. Thread-safe.
 */
final class GetBatching implements Batching {
  private final BatcherOptions options;

  /** The mean size of the values in the last response that had any. */
  private volatile long valueBytes;

  GetBatching(BatcherOptions options) {
    this.options = options;
  }

  @Override
  public int maxCalls() {
    long fitting = options.maxBytes() / Math.max(1, valueBytes);
    return (int) Math.min(Math.min(options.maxCalls(), Request.WriteAll.MAX_WRITES), fitting);
  }

  @Override
  public long maxBytes() {
    return options.maxBytes();
  }

  @Override
  public Request combine(List<Request> gets) {
    List<Bytes> keys = new ArrayList<>(gets.size());
    for (Request get : gets) {
      keys.add(((Request.Get) get).key());
    }
    Request.Get first = (Request.Get) gets.get(0);
    return new Request.GetAll(first.keyspace(), keys, first.options());
  }

  @Override
  public List<Response> separate(Request combined, List<Request> gets, Response response) {
    List<Entry> entries = Decoder.as(Response.Entries.class, response, combined).entries();
    Map<Bytes, Entry> byKey = new HashMap<>(2 * entries.size());
    for (Entry entry : entries) {
      byKey.put(entry.key(), entry);
    }
    List<Response> responses = new ArrayList<>(gets.size());
    for (Request get : gets) {
      Entry entry = byKey.get(get.key());
      responses.add(entry == null ? Response.Found.NOTHING : new Response.Found(entry));
    }
    return responses;
  }

  @Override
  public void answered(Response response) {
    if (response instanceof Response.Found found && found.entry() != null) {
      valueBytes = found.entry().value().length();
    } else if (response instanceof Response.Entries all && !all.entries().isEmpty()) {
      long bytes = 0;
      for (Entry entry : all.entries()) {
        bytes += entry.value().length();
      }
      valueBytes = bytes / all.entries().size();
    }
  }

  @Override
  public void failed(KvException failure) {
    if (failure.code() == ErrorCode.TOO_LARGE) {
      valueBytes = options.maxBytes();
    }
  }
}
