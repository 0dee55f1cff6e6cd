package dev.quoin.kv.consensus.peer;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.internal.Futures;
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
 * Requests between nodes and their answers, over links whose messages may be lost. Nothing is sent
 * twice: a request is served once or never.
 *
 * <p>Thread-safe; nothing blocks. Each message goes over a link at once, and links let those that
 * come together leave together. Futures complete on threads of the transport, which must not be
 * held up, or on that of {@link #tick}.
 */
public final class PeerCalls implements PeerHandler, AutoCloseable {
  /** The most bytes of a request or an answer: they fit into a message of every transport. */
  public static final int MAX_BYTES = 19 << 20;

  /** How many calls of this node may be under way, and how many of others. */
  static final int MAX_CALLS = 1 << 14;

  /** From how many bytes on a message would hold up small ones behind it. */
  private static final int BULK_BYTES = 16 << 10;

  private static final System.Logger LOG = System.getLogger(PeerCalls.class.getName());

  /** After how long a node that owes answers is asked whether it is there, and still the same. */
  private static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  /** After how long without a word it is taken to be gone, and its answers with it. */
  private static final long SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

  /** The kinds that may travel through a third node: their services ignore who the sender is. */
  private static final Set<Integer> RELAYED =
      Set.of(
          Kind.SUBMIT,
          Kind.SUBMIT_TRACED,
          Kind.READ,
          Kind.GREET,
          Kind.CATALOG_READ,
          Kind.CATALOG_CHANGE,
          Kind.REPORT,
          Kind.EXPORT,
          Kind.COORDINATED);

  private static final int MAX_NAME_BYTES = 255;

  /** Another node. */
  private static final class Peer {
    final String node;
    final PeerLink urgent;
    final PeerLink bulk;
    volatile long heardAtNanos;
    volatile long probedAtNanos;

    /** Tells its process from the one that had its name before; 0 until it has said so. */
    volatile long life;

    Peer(String node, PeerLink urgent, PeerLink bulk, long nowNanos) {
      this.node = node;
      this.urgent = urgent;
      this.bulk = bulk;
      this.heardAtNanos = nowNanos;
      this.probedAtNanos = nowNanos;
    }
  }

  private record Call(
      Peer peer, long sentAtNanos, long deadlineNanos, CompletableFuture<Bytes> answer) {
    /** Returns for how long the node could have said something and has not. */
    long silence(long nowNanos) {
      return Math.min(nowNanos - peer.heardAtNanos, nowNanos - sentAtNanos);
    }

    void fail(ErrorCode code, Outcome outcome, String why) {
      answer.completeExceptionally(new KvException(code, outcome, why));
    }
  }

  private final String self;
  private final long life;
  private final long channel;
  private final Clock clock;
  private final Map<String, Peer> peers = new ConcurrentHashMap<>();
  private final Map<Integer, PeerService> services = new ConcurrentHashMap<>();
  private final Map<Long, Call> calls = new ConcurrentHashMap<>();
  private final AtomicLong ids;
  private final AtomicInteger serving = new AtomicInteger();
  private volatile boolean closed;
  private volatile Function<String, @Nullable String> detours = node -> null;

  /**
   * Makes a node's calls, without links and services.
   *
   * @param self the name of this node
   * @param channel the group number of {@link PeerLink#send} that all messages go under
   */
  public PeerCalls(String self, long channel, Platform platform) {
    this.self = self;
    this.channel = channel;
    this.clock = platform.clock();
    // An answer to who had this name before must not meet a call of ours.
    this.ids = new AtomicLong(platform.random().nextLong() >>> 8);
    this.life = platform.random().nextLong() >>> 8 | 1;
    services.put(Kind.RELAY, (from, request) -> passOn(request));
  }

  /**
   * Uses these links to a node from now on. They stay the caller's, who closes them.
   *
   * @param urgent for what is small
   * @param bulk for what is not
   */
  public void connect(String node, PeerLink urgent, PeerLink bulk) {
    peers.put(node, new Peer(node, urgent, bulk, clock.nanos()));
  }

  /** Sends nothing more to a node; what it was asked and has not answered fails IN_DOUBT. */
  public void disconnect(String node) {
    peers.remove(node);
    end(
        call -> call.peer().node.equals(node),
        ErrorCode.UNAVAILABLE,
        "node " + node + " was given up before it answered");
  }

  /**
   * Routes requests around broken links.
   *
   * @param via returns the node through which a node is reached, or null to use the direct link
   */
  public void detours(Function<String, @Nullable String> via) {
    detours = via;
  }

  /** Returns how many requests of other nodes are being served. */
  public int serving() {
    return serving.get();
  }

  /** Has requests of a kind served from now on, instead of refused as UNSUPPORTED. */
  public void serve(int kind, PeerService service) {
    services.put(kind, service);
  }

  /**
   * Asks a node.
   *
   * @param kind one of {@link Kind}
   * @param deadlineNanos when its time is up, on the platform's clock; the other node is not told
   * @return the answer, or a KvException: that of the service, with UNAVAILABLE for its CLOSED;
   *     NOT_APPLIED if the request certainly did not leave (UNAVAILABLE, OVERLOADED, TOO_LARGE,
   *     DEADLINE_EXCEEDED, CLOSED); IN_DOUBT if it left and no answer came, in time or from a node
   *     that has fallen silent
   */
  public CompletableFuture<Bytes> call(String node, int kind, Bytes request, long deadlineNanos) {
    String via = detours.apply(node);
    return via == null || !RELAYED.contains(kind)
        ? callDirectly(node, kind, request, deadlineNanos)
        : callVia(via, node, kind, request, deadlineNanos);
  }

  /** As {@link #call}, through a third node. */
  public CompletableFuture<Bytes> callVia(
      String via, String node, int kind, Bytes request, long deadlineNanos) {
    long timeoutNanos = Math.max(0, deadlineNanos - clock.nanos());
    Bytes head = new BinaryWriter().text(node).number(kind).number(timeoutNanos).finish();
    return callDirectly(via, Kind.RELAY, head.concat(request), deadlineNanos);
  }

  private CompletableFuture<Bytes> passOn(Bytes input) {
    BinaryReader in = new BinaryReader(input, "relayed request");
    String node = in.text("node", MAX_NAME_BYTES);
    int kind = in.number("kind", 1, Integer.MAX_VALUE);
    long deadlineNanos = clock.nanos() + in.number();
    if (!RELAYED.contains(kind)) {
      throw in.malformed("kind " + kind + " cannot be relayed");
    }
    return callDirectly(
        node, kind, input.slice(input.length() - in.remaining(), input.length()), deadlineNanos);
  }

  /** As {@link #call}, on the direct link even if there is a detour. */
  private CompletableFuture<Bytes> callDirectly(
      String node, int kind, Bytes request, long deadlineNanos) {
    Peer peer = peers.get(node);
    long now = clock.nanos();
    if (closed) {
      return refused(ErrorCode.CLOSED, "node " + self + " is closed");
    } else if (peer == null) {
      return refused(ErrorCode.UNAVAILABLE, "node " + self + " knows no way to node " + node);
    } else if (request.length() > MAX_BYTES) {
      return refused(
          ErrorCode.TOO_LARGE,
          "a request of %s bytes (expected: <= %s)".formatted(request.length(), MAX_BYTES));
    } else if (deadlineNanos - now <= 0) {
      return refused(ErrorCode.DEADLINE_EXCEEDED, "the time was up before node " + node + " knew");
    } else if (calls.size() >= MAX_CALLS) {
      return refused(
          ErrorCode.OVERLOADED, "more than " + MAX_CALLS + " calls to other nodes are under way");
    }
    long id = ids.incrementAndGet();
    Call call = new Call(peer, now, deadlineNanos, new CompletableFuture<>());
    calls.put(id, call);
    if (closed || !send(peer, new CallMessage(CallMessage.REQUEST, id, kind, request))) {
      calls.remove(id);
      call.fail(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED, "node " + node + " is not reached");
    }
    return call.answer();
  }

  private static CompletableFuture<Bytes> refused(ErrorCode code, String why) {
    return CompletableFuture.failedFuture(KvException.notApplied(code, why));
  }

  private boolean send(Peer peer, CallMessage message) {
    PeerLink link = message.payload().length() >= BULK_BYTES ? peer.bulk : peer.urgent;
    return link.send(channel, message.encode());
  }

  /** Ends the calls whose time is up, or whose node is gone. Call it every 10-50 ms. */
  public void tick() {
    long now = clock.nanos();
    end(
        call -> call.answer().isDone() || call.deadlineNanos() - now <= 0,
        ErrorCode.DEADLINE_EXCEEDED,
        "the time was up before the answer came");
    end(
        call -> call.silence(now) >= SILENCE_NANOS,
        ErrorCode.UNAVAILABLE,
        "the node has not said a word for " + TimeUnit.NANOSECONDS.toMillis(SILENCE_NANOS) + " ms");
    peers.values().stream().filter(peer -> peer.life == 0).forEach(peer -> probe(peer, now));
    calls.values().stream()
        .filter(call -> now - call.sentAtNanos() >= PROBE_NANOS)
        .map(Call::peer)
        .forEach(peer -> probe(peer, now));
  }

  private void probe(Peer peer, long now) {
    if (now - peer.probedAtNanos >= PROBE_NANOS) {
      peer.probedAtNanos = now;
      send(peer, CallMessage.sign(CallMessage.PROBE, life));
    }
  }

  /** Whoever was killed and is back soon is never silent for long, and knows of no call. */
  private void present(Peer peer, long itsLife) {
    long before = peer.life;
    peer.life = itsLife;
    if (before != 0 && before != itsLife) {
      end(
          call -> call.peer() == peer,
          ErrorCode.UNAVAILABLE,
          "node " + peer.node + " has begun anew before it answered");
    }
  }

  private void end(Predicate<Call> which, ErrorCode code, String why) {
    calls.forEach(
        (id, call) -> {
          if (which.test(call) && calls.remove(id, call)) {
            call.fail(code, Outcome.IN_DOUBT, why);
          }
        });
  }

  @Override
  public void received(String node, long group, Bytes payload) {
    CallMessage message;
    try {
      message = CallMessage.decode(payload);
    } catch (KvException e) {
      LOG.log(System.Logger.Level.WARNING, "a message of {0} is dropped: {1}", node, e);
      return;
    }
    Peer peer = peers.get(node);
    if (peer != null) {
      peer.heardAtNanos = clock.nanos();
    }
    if (message.what() == CallMessage.REQUEST) {
      serve(node, message);
      return;
    } else if (message.what() == CallMessage.PROBE || message.what() == CallMessage.PRESENT) {
      if (peer != null) {
        present(peer, message.id());
        if (message.what() == CallMessage.PROBE) {
          send(peer, CallMessage.sign(CallMessage.PRESENT, life));
        }
      }
      return;
    }
    Call call = calls.remove(message.id());
    if (call == null) {
      return;
    }
    if (message.what() == CallMessage.ANSWER) {
      call.answer().complete(message.payload());
    } else {
      call.answer().completeExceptionally(remoteFailure(node, message.toException()));
    }
  }

  /**
   * CLOSED would tell the caller to give up, but another node can serve what a stopping one cannot.
   */
  private static KvException remoteFailure(String node, KvException failure) {
    return failure.code() == ErrorCode.CLOSED
        ? new KvException(
            ErrorCode.UNAVAILABLE,
            failure.outcome(),
            "node " + node + " is unavailable: " + failure.getMessage(),
            failure)
        : failure;
  }

  @SuppressWarnings("FutureReturnValueIgnored") // What is done then has nobody to tell.
  private void serve(String node, CallMessage request) {
    PeerService service = services.get(request.kind());
    if (closed || service == null) {
      ErrorCode code = closed ? ErrorCode.CLOSED : ErrorCode.UNSUPPORTED;
      String why = "node " + self + " does not serve requests of kind " + request.kind();
      reply(node, request.id(), null, KvException.notApplied(code, why));
    } else if (serving.incrementAndGet() > MAX_CALLS) {
      serving.decrementAndGet();
      String why = "node " + self + " serves more than " + MAX_CALLS + " requests of other nodes";
      reply(node, request.id(), null, KvException.notApplied(ErrorCode.OVERLOADED, why));
    } else {
      answer(service, node, request.payload())
          .whenComplete(
              (answer, failure) -> {
                serving.decrementAndGet();
                reply(node, request.id(), answer, failure);
              });
    }
  }

  private static CompletableFuture<Bytes> answer(PeerService service, String from, Bytes request) {
    try {
      return service.serve(from, request);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Says what became of a request; if that is lost, the caller waits until his time is up. */
  private void reply(String node, long id, @Nullable Bytes answer, @Nullable Throwable failure) {
    CallMessage message;
    if (answer == null) {
      message = CallMessage.failure(id, known(failure));
    } else if (answer.length() > MAX_BYTES) {
      String why = "an answer of %s bytes (expected: <= %s)".formatted(answer.length(), MAX_BYTES);
      message =
          CallMessage.failure(id, new KvException(ErrorCode.TOO_LARGE, Outcome.IN_DOUBT, why));
    } else {
      message = new CallMessage(CallMessage.ANSWER, id, 0, answer);
    }
    Peer peer = peers.get(node);
    if (peer == null || !send(peer, message)) {
      LOG.log(System.Logger.Level.DEBUG, "an answer to node {0} is dropped", node);
    }
  }

  private KvException known(@Nullable Throwable failure) {
    Throwable cause = failure == null ? null : Futures.unwrap(failure);
    return cause instanceof KvException known
        ? known
        : new KvException(
            ErrorCode.INTERNAL,
            Outcome.IN_DOUBT,
            "a defect in a service of node " + self + ": " + cause,
            cause);
  }

  /** Ends all calls, IN_DOUBT, and serves nobody any more. May be called twice. */
  @Override
  public void close() {
    closed = true;
    end(call -> true, ErrorCode.CLOSED, "node " + self + " was closed before the answer came");
  }
}
