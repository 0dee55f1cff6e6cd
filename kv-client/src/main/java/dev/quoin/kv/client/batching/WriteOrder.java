package dev.quoin.kv.client.batching;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.client.call.Interceptor;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.client.call.WaitingCalls;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.runtime.Platform;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a write from passing an earlier one of the same key that waits for a batch. It does not
 * wait for the response too, which would allow a busy key only one write for each round trip.
 * Thread-safe.
 */
final class WriteOrder {
  /** A key, or with null all keys of a keyspace. */
  private record Target(String keyspace, @Nullable Bytes key) {}

  private final Interceptor alone;
  private final Interceptor batched;
  private final Platform platform;

  /** For each target of delayed writes, when all of them have ended or been sent. */
  private final Map<Target, CompletableFuture<?>> delayed = new ConcurrentHashMap<>();

  /** {@code batched} returns a {@link BatchedCall} for a write that it delays. */
  WriteOrder(Interceptor alone, Interceptor batched, Platform platform) {
    this.alone = alone;
    this.batched = batched;
    this.platform = platform;
  }

  /** Makes the later writes of a request's keys wait until {@code sent} completes. */
  void delayUntil(Request write, CompletableFuture<?> sent) {
    for (Target target : targets(write)) {
      CompletableFuture<?> all =
          delayed.merge(target, sent, (earlier, own) -> CompletableFuture.allOf(earlier, own));
      var unused = all.thenRun(() -> delayed.remove(target, all));
    }
  }

  /** Sends a write after the delayed ones of its keys. Returns null if there are none. */
  @Nullable Pending follow(RequestContext context, Request write, Reply reply) {
    List<CompletableFuture<?>> earlier = delayed.isEmpty() ? List.of() : earlierThan(write);
    if (earlier.isEmpty()) {
      return null;
    }
    WaitingCalls own = new WaitingCalls(platform, "an earlier write of its key");
    Pending pending = own.add(context, write, reply);
    // Only the second write of a key may be batched. Otherwise each would take a round trip.
    Interceptor chain =
        earlier.size() == 1 && earlier.get(0) instanceof BatchedCall.Release ? batched : alone;
    delayUntil(
        write,
        CompletableFuture.allOf(earlier.toArray(CompletableFuture<?>[]::new))
            .thenCompose(free -> start(own, chain)));
    return pending;
  }

  /** Starts a call unless it has ended. The result completes once nothing delays the call. */
  private static CompletableFuture<Boolean> start(WaitingCalls own, Interceptor chain) {
    AtomicReference<@Nullable Pending> started = new AtomicReference<>();
    own.startFirst(
        (context, request, reply) -> {
          Pending pending = chain.call(context, request, reply);
          started.set(pending);
          return pending;
        });
    return started.get() instanceof BatchedCall waiting
        ? waiting.released
        : CompletableFuture.completedFuture(true);
  }

  private List<CompletableFuture<?>> earlierThan(Request write) {
    List<CompletableFuture<?>> earlier = new ArrayList<>(0);
    for (Target target : targets(write)) {
      if (target.key == null) {
        delayed.forEach(
            (other, sent) ->
                addIfPending(earlier, other.keyspace.equals(target.keyspace) ? sent : null));
      } else {
        addIfPending(earlier, delayed.get(target));
        addIfPending(earlier, delayed.get(new Target(target.keyspace, null)));
      }
    }
    return earlier;
  }

  private static void addIfPending(
      List<CompletableFuture<?>> all, @Nullable CompletableFuture<?> sent) {
    if (sent != null && !sent.isDone()) {
      all.add(sent);
    }
  }

  private static List<Target> targets(Request write) {
    String keyspace = write.keyspace();
    List<Target> targets = new ArrayList<>(1);
    if (keyspace != null && write.range() != null) {
      targets.add(new Target(keyspace, null));
    } else if (keyspace != null) {
      RequestType.keys(write).forEach(key -> targets.add(new Target(keyspace, key)));
    }
    for (Request part : RequestType.parts(write)) {
      if (part.isWrite()) {
        targets.addAll(targets(part));
      }
    }
    return targets;
  }
}
