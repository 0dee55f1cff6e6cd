package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.RespCall;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads several keys at one instant. A node does that for a single request of a Redis client, also
 * across shards. If the values do not fit in memory together, they are read in chunks from a
 * snapshot.
 */
record AtomicRead(String keyspace, List<Bytes> keys, ChunkedRead.Reader reader)
    implements Step.Call {
  /** How long a client may take to read the reply. It also ends the snapshot of a lost client. */
  private static final Duration SNAPSHOT_LIFETIME = Duration.ofMinutes(5);

  @Override
  public Request request() {
    return new Request.GetAll(keyspace, keys, ReadOptions.DEFAULT);
  }

  @Override
  public @Nullable Step onResponse(Response response, ByteBuf out) {
    if (response instanceof Response.Entries entries) {
      Map<Bytes, Entry> found = ChunkedRead.byKey(entries);
      if (ChunkedRead.fitting(keys, found) < keys.size()) {
        return inSnapshot();
      }
      reader.read(keys, found, out);
      reader.end(out);
    } else if (response instanceof Response.Failed failed && mayFitInChunks(failed.code())) {
      return inSnapshot();
    } else {
      reader.fail(0, RespErrors.of(response), out);
    }
    return null;
  }

  private boolean mayFitInChunks(ErrorCode code) {
    return (code == ErrorCode.TOO_LARGE && keys.size() > 1)
        || (code == ErrorCode.OVERLOADED && keys.size() > ChunkedRead.CHUNK_KEYS);
  }

  private Step inSnapshot() {
    return RespCall.exclusive(
        new Request.OpenSnapshot(
            List.of(new Request.OpenSnapshot.Part(keyspace, KeyRange.all())),
            SNAPSHOT_LIFETIME.toMillis()),
        Response.class,
        (response, out) -> {
          if (response instanceof Response.SnapshotOpened opened) {
            return ChunkedRead.of(keyspace, keys, opened.snapshot(), reader);
          } else if (response instanceof Response.Failed failed
              && failed.code() == ErrorCode.UNSUPPORTED) {
            // An eventual pool has no common instant.
            return ChunkedRead.of(keyspace, keys, null, reader);
          }
          reader.fail(0, RespErrors.of(response), out);
          return null;
        });
  }
}
