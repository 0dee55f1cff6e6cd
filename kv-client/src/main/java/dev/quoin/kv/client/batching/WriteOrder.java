package dev.quoin.kv.client.batching;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.client.call.Interceptor;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.client.call.WaitingCalls;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.runtime.Platform;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a write from passing an earlier one of the same key that batching has delayed. Thread-safe.
 *
 * <p>A node takes longer to propose a batch than a single write, and may leave a write out of a
 * batch, so being sent first is not enough to be applied first. A write therefore waits for the
 * response to a batch that has an earlier write of its own thread, as in an import that awaits its
 * calls only at the end. For the write of another thread, it waits only until that is sent.
 * Otherwise threads that share a busy key would make only one write for each round trip. Writes
 * that are sent singly are not ordered.
 */
final class WriteOrder {
  /** A key, or with null all keys of a keyspace, as written by one thread or, with null, by any. */
  private record Target(String keyspace, @Nullable Bytes key, @Nullable Thread writer) {}

  private static final CompletableFuture<Boolean> DONE = CompletableFuture.completedFuture(true);

  private final Interceptor alone;
  private final Interceptor batched;
  private final Platform platform;

  /** For each target of delayed writes, when its next write may start. */
  private final Map<Target, CompletableFuture<?>> delayed = new ConcurrentHashMap<>();

  /** {@code batched} returns a {@link BatchedCall} for a write that it delays. */
  WriteOrder(Interceptor alone, Interceptor batched, Platform platform) {
    this.alone = alone;
    this.batched = batched;
    this.platform = platform;
  }

  /** Makes the later writes of a key wait for a call that waits in its lane. */
  void add(BatchedCall call) {
    delayUntil(call.request, null, call.sent);
    delayUntil(call.request, call.caller(), call.unbatched);
  }

  private void delayUntil(Request write, @Nullable Thread writer, CompletableFuture<?> free) {
    for (Target target : targets(write, writer)) {
      CompletableFuture<?> all =
          delayed.merge(target, free, (earlier, own) -> CompletableFuture.allOf(earlier, own));
      var _ = all.thenRun(() -> delayed.remove(target, all));
    }
  }

  /** Sends a write after the delayed ones of its keys. Returns null if there are none. */
  @Nullable Pending follow(RequestContext context, Request write, Reply reply) {
    if (delayed.isEmpty()) {
      return null;
    }
    Thread caller = reply.caller();
    List<CompletableFuture<?>> earlier = new ArrayList<>(0);
    addEarlier(earlier, write, null);
    addEarlier(earlier, write, caller);
    if (earlier.isEmpty()) {
      return null;
    }
    WaitingCalls own = new WaitingCalls(platform, "an earlier write of its key");
    Pending pending = own.addForRoom(context, write, reply);
    // Only the second write of a key may be batched. Otherwise each would take a round trip.
    Interceptor chain =
        earlier.stream().allMatch(BatchedCall.Release.class::isInstance) ? batched : alone;
    CompletableFuture<Optional<BatchedCall>> inLane =
        CompletableFuture.allOf(earlier.toArray(CompletableFuture<?>[]::new))
            .thenApply(free -> start(own, chain));
    delayUntil(write, null, inLane.thenCompose(call -> call.isEmpty() ? DONE : call.get().sent));
    delayUntil(
        write, caller, inLane.thenCompose(call -> call.isEmpty() ? DONE : call.get().unbatched));
    return pending;
  }

  /** Starts a call unless it has ended, and returns it if it now waits in its lane. */
  private static Optional<BatchedCall> start(WaitingCalls own, Interceptor chain) {
    AtomicReference<@Nullable Pending> started = new AtomicReference<>();
    own.startFirst((context, request, reply) -> {
      Pending pending = chain.call(context, request, reply);
      started.set(pending);
      return pending;
    });
    return started.get() instanceof BatchedCall waiting ? Optional.of(waiting) : Optional.empty();
  }

  private void addEarlier(
      List<CompletableFuture<?>> earlier, Request write, @Nullable Thread writer) {
    for (Target target : targets(write, writer)) {
      if (target.key == null) {
        delayed.forEach((other, free) -> {
          if (other.keyspace.equals(target.keyspace) && Objects.equals(other.writer, writer)) {
            addIfPending(earlier, free);
          }
        });
      } else {
        addIfPending(earlier, delayed.get(target));
        addIfPending(earlier, delayed.get(new Target(target.keyspace, null, writer)));
      }
    }
  }

  private static void addIfPending(
      List<CompletableFuture<?>> all, @Nullable CompletableFuture<?> free) {
    if (free != null && !free.isDone()) {
      all.add(free);
    }
  }

  private static List<Target> targets(Request write, @Nullable Thread writer) {
    String keyspace = write.keyspace();
    List<Target> targets = new ArrayList<>(1);
    if (keyspace != null && write.range() != null) {
      targets.add(new Target(keyspace, null, writer));
    } else if (keyspace != null) {
      write.keys().forEach(key -> targets.add(new Target(keyspace, key, writer)));
    }
    for (Request part : write.subrequests()) {
      if (part.isWrite()) {
        targets.addAll(targets(part, writer));
      }
    }
    return targets;
  }
}
