package dev.quoin.kv.cluster.shard.peer;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.operation.WorkingMemory;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.PeerHandler;
import dev.quoin.kv.spi.transport.PeerLink;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Request-response calls between nodes, over links that may lose messages. Nothing is resent, so a
 * request is served at most once.
 *
 * <p>Thread-safe and non-blocking. Messages go to their link immediately, and the link batches
 * them. Futures complete on transport threads or in {@link #tick}, so their callbacks must not
 * block.
 */
public final class PeerCalls implements PeerHandler, AutoCloseable {
  /** The maximum size of a request or response, which fits in a message of every transport. */
  public static final int MAX_BYTES = 19 << 20;

  /** The maximum number of in-flight calls, counted separately for outgoing and incoming calls. */
  static final int MAX_CALLS = 1 << 14;

  /** The size at which a message uses the bulk link, so that it does not delay small messages. */
  private static final int BULK_BYTES = 16 << 10;

  private static final System.Logger LOG = System.getLogger(PeerCalls.class.getName());

  /** How long a call may be pending before its node is probed to detect a failure or restart. */
  private static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  /** How long a node may be silent before its pending calls fail. */
  private static final long SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

  /** The request kinds that a third node may relay, because their services ignore the sender. */
  private static final Set<Integer> RELAYED =
      Set.of(
          Kind.SUBMIT,
          Kind.SUBMIT_TRACED,
          Kind.SUBMIT_EXCHANGE,
          Kind.READ,
          Kind.READ_MANY,
          Kind.HEARTBEAT,
          Kind.CATALOG_READ,
          Kind.CATALOG_CHANGE,
          Kind.REPORT,
          Kind.EXPORT,
          Kind.COORDINATED);

  private static final int MAX_NAME_BYTES = 255;

  /** The links to another node, and its liveness. */
  private static final class Peer {
    final String node;
    final PeerLink urgent;
    final PeerLink bulk;
    volatile long heardAtNanos;
    volatile long probedAtNanos;

    /** The node's random process id, which changes when it restarts, or 0 if not yet known. */
    volatile long processId;

    Peer(String node, PeerLink urgent, PeerLink bulk, long nowNanos) {
      this.node = node;
      this.urgent = urgent;
      this.bulk = bulk;
      this.heardAtNanos = nowNanos;
      this.probedAtNanos = nowNanos - PROBE_NANOS;
    }
  }

  private record Call(
      Peer peer,
      int kind,
      boolean isProcessKnown,
      long sentAtNanos,
      long deadlineNanos,
      CompletableFuture<Bytes> response) {
    /**
     * Returns how long the node has been silent since this call was sent. If its process was
     * unknown then, a restart may have gone unnoticed, so its other messages do not count.
     */
    long silence(long nowNanos) {
      long pending = nowNanos - sentAtNanos;
      return isProcessKnown ? Math.min(nowNanos - peer.heardAtNanos, pending) : pending;
    }

    void fail(ErrorCode code, Outcome outcome, String why) {
      response.completeExceptionally(new KvException(code, outcome, why));
    }
  }

  private final String self;
  private final long processId;
  private final long channel;
  private final Clock clock;
  private final Map<String, Peer> peers = new ConcurrentHashMap<>();
  private final Map<Integer, PeerService> services = new ConcurrentHashMap<>();
  private final Map<Long, Call> calls = new ConcurrentHashMap<>();
  private final UnsentReplies unsent;
  private final WorkingMemory workingMemory;
  private final AtomicLong ids;
  private final AtomicInteger serving = new AtomicInteger();
  private volatile boolean closed;
  private volatile Function<String, @Nullable String> relays = node -> null;

  /**
   * Creates node {@code self}'s instance, with no links or services. All messages pass {@code
   * channel} to {@link PeerLink#send} as their group number.
   */
  public PeerCalls(String self, long channel, Platform platform) {
    this(self, channel, platform, HeapShare.WHOLE);
  }

  /** Like the other constructor, for calls whose responses may take much of {@code heap}. */
  public PeerCalls(String self, long channel, Platform platform, HeapShare heap) {
    this.unsent = new UnsentReplies(heap);
    this.workingMemory = WorkingMemory.of(heap);
    this.self = self;
    this.channel = channel;
    this.clock = platform.clock();
    // Start at a random id, so that responses meant for an earlier process match no call.
    this.ids = new AtomicLong(platform.random().nextLong() >>> 8);
    this.processId = platform.random().nextLong() >>> 8 | 1;
    services.put(Kind.RELAY, (from, request) -> relay(request));
  }

  /** Returns the memory for what this node reads, for its own clients and for other nodes. */
  public WorkingMemory workingMemory() {
    return workingMemory;
  }

  /** Sets the links to a node for small and for large messages. The caller must close them. */
  public void connect(String node, PeerLink urgent, PeerLink bulk) {
    peers.put(node, new Peer(node, urgent, bulk, clock.nanos()));
  }

  /** Stops sending to a node, and fails its pending calls as IN_DOUBT. */
  public void disconnect(String node) {
    peers.remove(node);
    failCalls(
        call -> call.peer().node.equals(node),
        ErrorCode.UNAVAILABLE,
        "node " + node + " was disconnected before it responded");
  }

  /** Routes requests around broken links. {@code via} returns a node's relay, or null for none. */
  public void relays(Function<String, @Nullable String> via) {
    relays = via;
  }

  boolean isRelayed(String node) {
    return relays.apply(node) != null;
  }

  /** Returns the number of incoming requests in progress. */
  public int serving() {
    return serving.get();
  }

  /** Registers the service for a request kind. Unregistered kinds fail with UNSUPPORTED. */
  public void serve(int kind, PeerService service) {
    services.put(kind, service);
  }

  /**
   * Sends a request to a node.
   *
   * @param kind one of {@link Kind}
   * @param deadlineNanos the deadline on the platform's clock; it is not sent to the other node
   * @return the response. Fails with the service's KvException (CLOSED becomes UNAVAILABLE); as
   *     NOT_APPLIED if the request was not sent (UNAVAILABLE, OVERLOADED, TOO_LARGE,
   *     DEADLINE_EXCEEDED, CLOSED); or as IN_DOUBT if it was sent and then the deadline passed or
   *     the node fell silent
   */
  public CompletableFuture<Bytes> call(String node, int kind, Bytes request, long deadlineNanos) {
    String via = relays.apply(node);
    return via == null || !RELAYED.contains(kind)
        ? callDirectly(node, kind, request, deadlineNanos)
        : callVia(via, node, kind, request, deadlineNanos);
  }

  /** Like {@link #call}, but relayed through node {@code via}. */
  public CompletableFuture<Bytes> callVia(
      String via, String node, int kind, Bytes request, long deadlineNanos) {
    long timeoutNanos = Math.max(0, deadlineNanos - clock.nanos());
    Bytes head = new BinaryWriter().text(node).number(kind).number(timeoutNanos).finish();
    return callDirectly(via, Kind.RELAY, head.concat(request), deadlineNanos);
  }

  private CompletableFuture<Bytes> relay(Bytes input) {
    BinaryReader in = new BinaryReader(input, "relayed request");
    String node = in.text("node", MAX_NAME_BYTES);
    int kind = in.number("kind", 1, Integer.MAX_VALUE);
    long deadlineNanos = clock.nanos() + in.number();
    if (!RELAYED.contains(kind)) {
      throw in.malformed("requests of kind " + kind + " cannot be relayed");
    }
    return callDirectly(
        node, kind, input.slice(input.length() - in.remaining(), input.length()), deadlineNanos);
  }

  /** Like {@link #call}, but uses the direct link even if a relay is configured. */
  private CompletableFuture<Bytes> callDirectly(
      String node, int kind, Bytes request, long deadlineNanos) {
    Peer peer = peers.get(node);
    long now = clock.nanos();
    if (closed) {
      return rejected(ErrorCode.CLOSED, "node " + self + " is closed");
    } else if (peer == null) {
      return rejected(ErrorCode.UNAVAILABLE, "node " + self + " has no link to node " + node);
    } else if (request.length() > MAX_BYTES) {
      return rejected(
          ErrorCode.TOO_LARGE,
          "request size: %s bytes (expected: <= %s)".formatted(request.length(), MAX_BYTES));
    } else if (deadlineNanos - now <= 0) {
      return rejected(
          ErrorCode.DEADLINE_EXCEEDED,
          "the deadline passed before the request was sent to node " + node);
    } else if (calls.size() >= MAX_CALLS) {
      return rejected(
          ErrorCode.OVERLOADED,
          "too many calls to other nodes are in flight (limit: " + MAX_CALLS + ")");
    }
    long id = ids.incrementAndGet();
    Call call =
        new Call(peer, kind, peer.processId != 0, now, deadlineNanos, new CompletableFuture<>());
    calls.put(id, call);
    if (closed || !send(peer, new CallMessage(CallMessage.REQUEST, id, kind, request))) {
      calls.remove(id);
      call.fail(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED, "node " + node + " is unreachable");
    }
    return call.response();
  }

  private static CompletableFuture<Bytes> rejected(ErrorCode code, String why) {
    return CompletableFuture.failedFuture(KvException.notApplied(code, why));
  }

  private boolean sendTo(String node, CallMessage message) {
    Peer peer = peers.get(node);
    return peer != null && send(peer, message);
  }

  private boolean send(Peer peer, CallMessage message) {
    PeerLink link = message.payload().length() >= BULK_BYTES ? peer.bulk : peer.urgent;
    return link.send(channel, message.encode());
  }

  /** Fails calls that have timed out or whose node is silent. Call it on each tick of the node. */
  public void tick() {
    long now = clock.nanos();
    unsent.flush(this::sendTo, now);
    failCalls(
        call -> call.response().isDone() || call.deadlineNanos() - now <= 0,
        ErrorCode.DEADLINE_EXCEEDED,
        "the deadline passed before the peer responded");
    failCalls(
        call -> call.silence(now) >= SILENCE_NANOS,
        ErrorCode.UNAVAILABLE,
        "the peer has been silent for " + TimeUnit.NANOSECONDS.toMillis(SILENCE_NANOS) + " ms");
    peers.values().stream().filter(peer -> peer.processId == 0).forEach(peer -> probe(peer, now));
    calls.values().stream()
        .filter(call -> now - call.sentAtNanos() >= PROBE_NANOS)
        .map(Call::peer)
        .forEach(peer -> probe(peer, now));
  }

  private void probe(Peer peer, long now) {
    if (now - peer.probedAtNanos >= PROBE_NANOS) {
      peer.probedAtNanos = now;
      send(peer, CallMessage.liveness(CallMessage.PROBE, processId));
    }
  }

  /** Fails the pending calls to a node that has restarted, too quickly for the silence check. */
  private void checkRestart(Peer peer, long peerProcessId) {
    long before = peer.processId;
    peer.processId = peerProcessId;
    if (before != 0 && before != peerProcessId) {
      failCalls(
          call -> call.peer() == peer,
          ErrorCode.UNAVAILABLE,
          "node " + peer.node + " restarted before it responded");
    }
  }

  private void failCalls(Predicate<Call> which, ErrorCode code, String why) {
    calls.forEach((id, call) -> {
      if (which.test(call) && calls.remove(id, call)) {
        call.fail(code, Outcome.IN_DOUBT, why);
      }
    });
  }

  @Override
  public void received(String node, long group, Bytes payload) {
    received(node, payload, () -> {});
  }

  /**
   * Handles a message, and runs {@code active} first unless it belongs to a comparison of replicas.
   * Those recur in the background, and would keep an idle cluster awake.
   */
  public void received(String node, Bytes payload, Runnable active) {
    CallMessage message;
    try {
      message = CallMessage.decode(payload);
    } catch (KvException e) {
      LOG.log(System.Logger.Level.WARNING, "dropping an unreadable message from {0}: {1}", node, e);
      return;
    }
    if (!isComparison(message)) {
      active.run();
    }
    Peer peer = peers.get(node);
    if (peer != null) {
      peer.heardAtNanos = clock.nanos();
    }
    if (message.type() == CallMessage.REQUEST) {
      serve(node, message);
      return;
    } else if (message.type() == CallMessage.PROBE || message.type() == CallMessage.PROBE_ACK) {
      if (peer != null) {
        checkRestart(peer, message.id());
        if (message.type() == CallMessage.PROBE) {
          send(peer, CallMessage.liveness(CallMessage.PROBE_ACK, processId));
        }
      }
      return;
    }
    Call call = calls.remove(message.id());
    if (call == null) {
      return;
    }
    if (message.type() == CallMessage.RESPONSE) {
      call.response().complete(message.payload());
    } else {
      call.response().completeExceptionally(remoteFailure(node, message.toException()));
    }
  }

  private boolean isComparison(CallMessage message) {
    if (message.type() == CallMessage.RESPONSE) {
      Call call = calls.get(message.id());
      return call != null && call.kind() == Kind.DIGEST;
    }
    return message.type() == CallMessage.REQUEST && message.kind() == Kind.DIGEST;
  }

  /** Maps a peer's CLOSED to UNAVAILABLE, so that the caller tries another node. */
  static KvException remoteFailure(String node, KvException failure) {
    return failure.code() == ErrorCode.CLOSED
        ? new KvException(
            ErrorCode.UNAVAILABLE,
            failure.outcome(),
            "node " + node + " is unavailable: " + failure.getMessage(),
            failure)
        : failure;
  }

  @SuppressWarnings("FutureReturnValueIgnored") // the callback has no caller to report a failure to
  private void serve(String node, CallMessage request) {
    PeerService service = services.get(request.kind());
    if (closed || service == null) {
      ErrorCode code = closed ? ErrorCode.CLOSED : ErrorCode.UNSUPPORTED;
      String why = "node " + self + " does not serve requests of kind " + request.kind();
      reply(node, request.id(), null, KvException.notApplied(code, why));
    } else if (serving.incrementAndGet() > MAX_CALLS) {
      serving.decrementAndGet();
      String why =
          "node " + self + " has too many peer requests in progress (limit: " + MAX_CALLS + ")";
      reply(node, request.id(), null, KvException.notApplied(ErrorCode.OVERLOADED, why));
    } else {
      invoke(service, node, request.payload())
          .whenComplete((response, failure) -> {
            serving.decrementAndGet();
            reply(node, request.id(), response, failure);
          });
    }
  }

  private static CompletableFuture<Bytes> invoke(PeerService service, String from, Bytes request) {
    try {
      return service.serve(from, request);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * Sends a response or failure. If the link accepts the message and then loses it, the caller
   * waits until its deadline.
   */
  private void reply(String node, long id, @Nullable Bytes response, @Nullable Throwable failure) {
    CallMessage message;
    if (response == null) {
      message = CallMessage.failure(id, known(failure));
    } else if (response.length() > MAX_BYTES) {
      String why =
          "response size: %s bytes (expected: <= %s)".formatted(response.length(), MAX_BYTES);
      message =
          CallMessage.failure(id, new KvException(ErrorCode.TOO_LARGE, Outcome.IN_DOUBT, why));
    } else {
      message = new CallMessage(CallMessage.RESPONSE, id, 0, response);
    }
    if (!sendTo(node, message)) {
      unsent.add(node, message, clock.nanos());
    }
  }

  private KvException known(@Nullable Throwable failure) {
    Throwable cause = failure == null ? null : Futures.unwrap(failure);
    return cause instanceof KvException known
        ? known
        : new KvException(
            ErrorCode.INTERNAL,
            Outcome.IN_DOUBT,
            "node " + self + " failed unexpectedly while serving a peer request: " + cause,
            cause);
  }

  /** Fails all pending calls as IN_DOUBT and rejects further requests. Idempotent. */
  @Override
  public void close() {
    closed = true;
    failCalls(
        call -> true, ErrorCode.CLOSED, "node " + self + " was closed before the response arrived");
  }
}
