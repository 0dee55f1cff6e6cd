package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.RespCall;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import io.netty.buffer.ByteBuf;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads many keys in chunks, to bound the memory that their values use. The chunk size is halved
 * whenever a response is too large.
 *
 * @param snapshot the snapshot to read and then close, or null if chunks may see different states
 * @param from the index of the first unread key
 * @param chunkSize the number of keys per request
 */
record ChunkedRead(
    String keyspace,
    List<Bytes> keys,
    @Nullable Bytes snapshot,
    int from,
    int chunkSize,
    Reader reader)
    implements Step.Call {
  /** The initial chunk size. */
  static final int CHUNK_KEYS = 32;

  /** The size of a node's largest response, which only repeated keys can exceed. */
  private static final int MAX_CHUNK_BYTES = 16 << 20;

  /** Builds the reply of one command from the chunks. */
  interface Reader {
    /** Receives a chunk: the requested keys, and the entries of those that exist. */
    void read(List<Bytes> next, Map<Bytes, Entry> found, ByteBuf out);

    /** Completes the reply. */
    void end(ByteBuf out);

    /** Completes the reply with an error, after {@code from} keys were read successfully. */
    void fail(int from, String error, ByteBuf out);
  }

  static Step of(String keyspace, List<Bytes> keys, @Nullable Bytes snapshot, Reader reader) {
    return new ChunkedRead(keyspace, keys, snapshot, 0, CHUNK_KEYS, reader);
  }

  private List<Bytes> next() {
    return keys.subList(from, Math.min(keys.size(), from + chunkSize));
  }

  /** Indexes entries by key, because a key that was requested twice may be returned only once. */
  static Map<Bytes, Entry> byKey(Response.Entries entries) {
    Map<Bytes, Entry> found = new HashMap<>();
    entries.entries().forEach(entry -> found.put(entry.key(), entry));
    return found;
  }

  /** Returns how many of the keys to pass on. A repeated key is read once, but counts each time. */
  static int fitting(List<Bytes> keys, Map<Bytes, Entry> found) {
    long bytes = 0;
    int count = 0;
    while (count < keys.size() && bytes <= MAX_CHUNK_BYTES) {
      Entry entry = found.get(keys.get(count++));
      bytes += entry == null ? 0 : entry.value().length();
    }
    return count;
  }

  @Override
  public Request request() {
    Request read = new Request.GetAll(keyspace, next(), ReadOptions.DEFAULT);
    return snapshot == null ? read : new Request.ReadSnapshot(snapshot, read);
  }

  @Override
  public void dispatch(RequestHandler node, RequestContext context, Responder responder) {
    node.handle(context.withValidated(snapshot == null), request(), responder);
  }

  @Override
  public @Nullable Step onResponse(Response response, ByteBuf out) {
    List<Bytes> next = next();
    if (response instanceof Response.Entries entries) {
      Map<Bytes, Entry> found = byKey(entries);
      int count = fitting(next, found);
      reader.read(next.subList(0, count), found, out);
      int to = from + count;
      if (to < keys.size()) {
        return new ChunkedRead(keyspace, keys, snapshot, to, chunkSize, reader);
      }
      reader.end(out);
    } else if (response instanceof Response.Failed failed
        && failed.code() == ErrorCode.TOO_LARGE
        && next.size() > 1) {
      return new ChunkedRead(keyspace, keys, snapshot, from, next.size() / 2, reader);
    } else {
      reader.fail(from, RespErrors.of(response), out);
    }
    return snapshot == null
        ? null
        : RespCall.exclusive(
            new Request.CloseSnapshot(snapshot), Response.class, (closed, _) -> null);
  }
}
