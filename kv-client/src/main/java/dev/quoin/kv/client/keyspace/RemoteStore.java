package dev.quoin.kv.client.keyspace;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.ResultPage;
import dev.quoin.kv.Scan;
import dev.quoin.kv.api.internal.DurableCalls.Ends;
import dev.quoin.kv.client.call.CallFuture;
import dev.quoin.kv.client.call.Calls;
import dev.quoin.kv.client.routing.ShardMaps;
import dev.quoin.kv.internal.call.AcceptedCalls;
import dev.quoin.kv.internal.call.DurabilityTokens;
import dev.quoin.kv.internal.call.WriteWait;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.internal.kv.StoreAsyncKeyspace;
import dev.quoin.kv.internal.status.Facts;
import dev.quoin.kv.internal.store.CallObserver;
import dev.quoin.kv.internal.store.Decoder;
import dev.quoin.kv.internal.store.Decoders;
import dev.quoin.kv.internal.store.SnapshotRequests;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.internal.store.WatchRequests;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** The store of a client, which sends each request to the nodes. */
public final class RemoteStore implements Store {
  /** Bounds the memory of the pages in flight. */
  private static final int MAX_CONCURRENT_SCANS = 64;

  private static final Decoder<String> STORE_ID =
      Decoder.of(
          Response.Described.class,
          node ->
              node.facts().getOrDefault(Facts.INSTANCE, node.facts().getOrDefault("cluster", "")));

  /** What the views of one client share. */
  private static final class Shared {
    final ShardMaps maps;
    final Platform platform;
    final ClientSnapshot.Openings openings = new ClientSnapshot.Openings();

    /** The owner of the last other client that was found to use the same store. */
    volatile @Nullable Object verified;

    Shared(ShardMaps maps, Platform platform) {
      this.maps = maps;
      this.platform = platform;
    }
  }

  private final Shared shared;
  private final Calls blocking;
  private final Calls async;

  /** Whether this view makes the steps of an accepted call, which continue during a close. */
  private final boolean isAccepted;

  public RemoteStore(Calls calls, ShardMaps maps, Platform platform) {
    this(new Shared(maps, platform), calls, calls.async(), false);
  }

  private RemoteStore(Shared shared, Calls blocking, Calls async, boolean isAccepted) {
    this.shared = shared;
    this.blocking = blocking;
    this.async = async;
    this.isAccepted = isAccepted;
  }

  @Override
  public Platform platform() {
    return shared.platform;
  }

  @Override
  public Object owner() {
    return blocking.accepted();
  }

  @Override
  public boolean isRemote() {
    return true;
  }

  @Override
  public boolean isSameAs(Store other, long nanos) {
    if (!other.isRemote()) {
      return false;
    } else if (other.owner().equals(owner()) || other.owner().equals(shared.verified)) {
      return true;
    }
    Request describe = new Request.Describe();
    boolean isSame = call(describe, nanos, STORE_ID).equals(other.call(describe, nanos, STORE_ID));
    shared.verified = isSame ? other.owner() : null;
    return isSame;
  }

  @Override
  public void checkOpen() {
    blocking.accepted().checkOpen();
  }

  @Override
  public Response execute(Request request, long nanos) {
    return blocking.await(start(blocking, request, nanos, Function.identity()));
  }

  @Override
  public <T> CompletableFuture<T> submit(Request request, long nanos, Decoder<T> decoder) {
    Function<Response, T> result = response -> decoder.decode(request, response);
    return isAccepted
        ? async.accepted().continueWith(() -> start(async, request, nanos, result))
        : start(async, request, nanos, result);
  }

  /** Starts a call. An invalid key fails the returned future instead of throwing. */
  private static <T> CallFuture<T> start(
      Calls calls, Request request, long nanos, Function<Response, T> result) {
    if (request instanceof Request.DeleteRange whole) {
      return calls.call(
          (context, _, reply) -> new RangeRemoval(calls, context, whole, reply).start(),
          nanos,
          request,
          result);
    } else if (request.type().scope() == RequestType.Scope.KEY) {
      try {
        Arguments.checkKey(
            String.valueOf(request.keyspace()), Objects.requireNonNull(request.key(), "key"));
      } catch (KvException e) {
        return CallFuture.refused(e);
      }
    }
    return calls.call(Math.max(0, nanos), request, result);
  }

  @Override
  public List<Page> scanAll(String keyspace, List<Scan> scans, long nanos) {
    List<Page> pages = new ArrayList<>(scans.size());
    Queue<CallFuture<Page>> sent = new ArrayDeque<>();
    try {
      for (Iterator<Scan> rest = scans.iterator(); rest.hasNext() || !sent.isEmpty(); ) {
        if (rest.hasNext() && sent.size() < MAX_CONCURRENT_SCANS) {
          Request request = new Request.Scan(keyspace, rest.next(), 1);
          sent.add(blocking.call(nanos, request, page -> Decoders.PAGE.decode(request, page)));
        } else {
          pages.add(blocking.await(sent.remove()));
        }
      }
      return pages;
    } finally {
      sent.forEach(call -> call.cancel(false));
    }
  }

  @Override
  public CompletableFuture<ResultPage<Entry>> submitPage(
      String keyspace, Scan scan, int size, @Nullable String token, long nanos) {
    AcceptedCalls accepted = async.accepted();
    KvException refusal = accepted.accept(AcceptedCalls.CALL_BYTES);
    if (refusal != null) {
      return CallFuture.refused(refusal);
    }
    Store steps = new RemoteStore(shared, blocking, async, true);
    return Futures.unwrapping(
        new StoreAsyncKeyspace(steps, keyspace, Duration.ofNanos(nanos))
            .pageByScans(scan, size, token)
            .whenComplete((_, _) -> accepted.finish(AcceptedCalls.CALL_BYTES)));
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> submitTransaction(
      Duration timeout, Function<Duration, T> transaction) {
    long maxWaitNanos = WriteWait.limitNanos(Arguments.nanos(timeout));
    return async.accepted().transactAsync(timeout, maxWaitNanos, transaction);
  }

  @Override
  public IntSupplier askKeyspaceNumber(String keyspace, long nanos) {
    Request request = new Request.GetKeyspace(keyspace);
    var call = blocking.call(nanos, request, Response.Defined.class, Response.Defined::number);
    return () -> {
      try {
        return blocking.await(call);
      } catch (KvException e) {
        // A cluster whose feature level has no such request cannot say.
        if (!e.isUnsupportedOperation()) {
          throw e;
        }
        return 0;
      }
    };
  }

  @Override
  public WatchRequests newWatch(long nanos) {
    return new ClientWatches(blocking, nanos);
  }

  @Override
  public SnapshotRequests newSnapshot() {
    return new ClientSnapshot(
        blocking, shared.openings, platform().clock(), platform().scheduler());
  }

  @Override
  public void pause(Duration time) {
    blocking.pause(time);
  }

  @Override
  public void awaitDurable(String keyspace, Collection<Bytes> keys, long nanos) {
    new ClientDurableReads(blocking, shared.maps, keyspace, nanos).await(keys);
  }

  @Override
  public void awaitDurableScans(String keyspace, Bytes anyKey, long nanos) {
    new ClientDurableReads(blocking, shared.maps, keyspace, nanos).awaitAll(anyKey);
  }

  @Override
  public @Nullable Store durableIf(Ends ends) {
    return shared.maps.isStandalone()
        ? new RemoteStore(shared, blocking.withReadToken(DurabilityTokens.of(ends)), async, false)
        : null;
  }

  @Override
  public Store validated() {
    return new RemoteStore(shared, blocking.validated(), async.validated(), false);
  }

  @Override
  public Store background() {
    return new RemoteStore(shared, blocking, blocking, false);
  }

  @Override
  public Runnable observe(CallObserver observer) {
    return blocking.observe(observer);
  }
}
