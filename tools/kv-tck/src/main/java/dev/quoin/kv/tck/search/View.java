package dev.quoin.kv.tck.search;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.AsyncTypedKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.TypedKeyspace;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * One of the four interfaces to a keyspace. A step gives its call in each form, and the view makes
 * one of them.
 */
public record View(String name, boolean isTyped, boolean isAsync, boolean hasTimeout) {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  static View random(Inputs inputs) {
    return new View(inputs.keyspace(), inputs.oneIn(3), inputs.oneIn(3), inputs.oneIn(8));
  }

  public static TypedKeyspace<Bytes, Bytes> typed(Run run, String name) {
    return run.kv().keyspace(name).typed(Codec.bytes(), Codec.bytes());
  }

  View untyped() {
    return new View(name, false, isAsync, hasTimeout);
  }

  Object call(
      Run run,
      Function<Keyspace, Object> plain,
      Function<AsyncKeyspace, CompletableFuture<?>> async,
      Function<TypedKeyspace<Bytes, Bytes>, Object> typed,
      Function<AsyncTypedKeyspace<Bytes, Bytes>, CompletableFuture<?>> asyncTyped) {
    if (!isTyped) {
      return call(run, plain, async);
    }
    TypedKeyspace<Bytes, Bytes> keyspace = typed(run, name);
    if (!isAsync) {
      return typed.apply(hasTimeout ? keyspace.withTimeout(TIMEOUT) : keyspace);
    }
    return run.stack.await(
        asyncTyped.apply(
            hasTimeout
                ? keyspace.async().withTimeout(TIMEOUT)
                : keyspace.keyspace().async().typed(Codec.bytes(), Codec.bytes())));
  }

  /** Makes a call on a view that is not typed. */
  Object call(
      Run run,
      Function<Keyspace, Object> plain,
      Function<AsyncKeyspace, CompletableFuture<?>> async) {
    Keyspace keyspace = run.kv().keyspace(name);
    if (!isAsync) {
      return plain.apply(hasTimeout ? keyspace.withTimeout(TIMEOUT) : keyspace);
    }
    return run.stack.await(
        async.apply(hasTimeout ? keyspace.async().withTimeout(TIMEOUT) : keyspace.async()));
  }

  /** Formats a call on this view. */
  String text(String method, Object... arguments) {
    return name
        + (isTyped ? ".typed()" : "")
        + (isAsync ? ".async()" : "")
        + (hasTimeout ? ".withTimeout(1 min)." : ".")
        + Step.call(method, arguments);
  }
}
