package dev.quoin.kv.internal.call;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Maps the read-modify-write methods of the API to {@link Edit}s, once for all keyspaces. */
public final class Edits {
  private Edits() {}

  /** A blocking keyspace that can apply any edit. */
  public interface Blocking extends Keyspace {
    /** Applies an edit to an entry atomically. */
    Response.Updated update(Bytes key, Edit edit);

    /** Executes a transaction within this keyspace's timeout. */
    Response.Transacted transact(Request.Transact request);

    @Override
    default Optional<Entry> getAndPut(Bytes key, Bytes value, Expiry expiry) {
      return previous(transact(getAndPutRequest(name(), key, value, expiry)));
    }

    @Override
    default Optional<Entry> getAndDelete(Bytes key) {
      return previous(transact(getAndDeleteRequest(name(), key)));
    }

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

    /** Executes a transaction, and converts the response with {@code result}. */
    <T> CompletableFuture<T> transact(
        Request.Transact request, Function<Response.Transacted, T> result);

    @Override
    Async withTimeout(Duration timeout);

    @Override
    default CompletableFuture<Optional<Entry>> getAndPut(Bytes key, Bytes value, Expiry expiry) {
      return transact(getAndPutRequest(name(), key, value, expiry), Edits::previous);
    }

    @Override
    default CompletableFuture<Optional<Entry>> getAndDelete(Bytes key) {
      return transact(getAndDeleteRequest(name(), key), Edits::previous);
    }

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

  private static Request.Transact getAndPutRequest(
      String keyspace, Bytes key, Bytes value, Expiry expiry) {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(value, "value");
    return getAnd(
        keyspace, key, new Request.Put(keyspace, key, value, PutOptions.ALWAYS.expires(expiry)));
  }

  private static Request.Transact getAndDeleteRequest(String keyspace, Bytes key) {
    Objects.requireNonNull(key, "key");
    return getAnd(keyspace, key, new Request.Delete(keyspace, key, DeleteOptions.ALWAYS));
  }

  private static Request.Transact getAnd(String keyspace, Bytes key, Request write) {
    Request get = new Request.Get(keyspace, key, ReadOptions.DEFAULT);
    return new Request.Transact(List.of(), List.of(get, write), List.of());
  }

  private static Optional<Entry> previous(Response.Transacted done) {
    return Optional.ofNullable(((Response.Found) done.responses().get(0)).entry());
  }
}
