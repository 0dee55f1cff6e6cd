package dev.quoin.kv.spi.internal;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Maps the read-modify-write methods of the API to {@link Edit}s, once for all keyspaces. */
public final class Edits {
  private Edits() {}

  /** A blocking keyspace that can apply any edit. */
  public interface Blocking extends Keyspace {
    /** Applies an edit to an entry atomically. */
    Response.Updated update(Bytes key, Edit edit);

    @Override
    default boolean expire(Bytes key, Expiry expiry) {
      return update(key, new Edit.Expire(expiry, Edit.When.ALWAYS)).version() != null;
    }

    @Override
    default long increment(Bytes key, long delta) {
      return update(key, new Edit.Increment(delta)).number();
    }

    @Override
    default long append(Bytes key, Bytes suffix) {
      return update(key, new Edit.Append(suffix)).number();
    }
  }

  /** An asynchronous keyspace that can apply any edit. */
  public interface Async extends AsyncKeyspace {
    /** Applies an edit to an entry atomically, and converts the response with {@code result}. */
    <T> CompletableFuture<T> update(Bytes key, Edit edit, Function<Response.Updated, T> result);

    @Override
    Async withTimeout(Duration timeout);

    @Override
    default CompletableFuture<Boolean> expire(Bytes key, Expiry expiry) {
      return update(key, new Edit.Expire(expiry, Edit.When.ALWAYS), done -> done.version() != null);
    }

    @Override
    default CompletableFuture<Long> increment(Bytes key, long delta) {
      return update(key, new Edit.Increment(delta), Response.Updated::number);
    }

    @Override
    default CompletableFuture<Long> append(Bytes key, Bytes suffix) {
      return update(key, new Edit.Append(suffix), Response.Updated::number);
    }
  }
}
