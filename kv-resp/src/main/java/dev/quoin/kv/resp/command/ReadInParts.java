package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.netty.text.Step;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import io.netty.buffer.ByteBuf;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the entries of many keys, some at a time, as their values are in memory together: as many
 * as an answer has room for, which shows only when it has too little.
 *
 * @param keyspace the name of the keyspace
 * @param keys all of them
 * @param from the first that was not read yet
 * @param most how many are read at a time
 * @param reader what becomes of them
 */
record ReadInParts(String keyspace, List<Bytes> keys, int from, int most, Reader reader)
    implements Step.Ask {
  /** How many keys are read at a time unless their values are large. */
  static final int KEYS_AT_A_TIME = 32;

  /** What becomes of the entries. For one command. */
  interface Reader {
    /** Takes the entries of the next keys, by these: each that has a value. */
    void read(List<Bytes> next, Map<Bytes, Entry> found, ByteBuf out);

    /** Ends the reply. */
    void end(ByteBuf out);

    /**
     * Ends the reply with an error.
     *
     * @param from how many keys were read before
     */
    void fail(int from, String error, ByteBuf out);
  }

  static Step of(RespSession session, List<Bytes> keys, Reader reader) {
    return new ReadInParts(session.keyspace(), keys, 0, KEYS_AT_A_TIME, reader);
  }

  private List<Bytes> next() {
    return keys.subList(from, Math.min(keys.size(), from + most));
  }

  @Override
  public Request request() {
    return new Request.GetAll(keyspace, next(), ReadOptions.DEFAULT);
  }

  @Override
  public @Nullable Step answered(Response response, ByteBuf out) {
    List<Bytes> next = next();
    if (response instanceof Response.Entries entries) {
      // By their keys: whether a key asked for twice is answered twice is open.
      Map<Bytes, Entry> found = new HashMap<>();
      entries.entries().forEach(entry -> found.put(entry.key(), entry));
      reader.read(next, found, out);
      int to = from + next.size();
      if (to < keys.size()) {
        return new ReadInParts(keyspace, keys, to, most, reader);
      }
      reader.end(out);
    } else if (response instanceof Response.Failed failed) {
      if (failed.code() == ErrorCode.TOO_LARGE && next.size() > 1) {
        return new ReadInParts(keyspace, keys, from, next.size() / 2, reader);
      }
      reader.fail(from, RespErrors.of(failed), out);
    } else {
      reader.fail(from, RespErrors.unexpected(response), out);
    }
    return null;
  }
}
