package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Overview.SlowCall;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler.Cancellable;
import dev.quoin.kv.spi.transport.Arrival;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * What every transport hands its requests to. A request is let in or turned away at once, runs on
 * the threads of the chosen {@link ExecutionModel}, and is turned away there if meanwhile its time
 * was up or it has waited for too long: always before it is carried out, so that it is NOT_APPLIED
 * and may be sent again. What takes long runs on threads of its own, so that it never holds up what
 * is short. A request keeps its room until it is answered, also where that holds no thread.
 * Thread-safe.
 */
public final class Dispatcher implements RequestHandler {
  /** The wire of what the node asks itself: it is timed by nobody. */
  public static final String OWN = "own";

  /** How often streams that wait for their caller are looked at. */
  private static final Duration SWEEP = Duration.ofSeconds(1);

  private final RequestService service;
  private final Platform platform;
  private final Clock clock;
  private final DispatchListener listener;
  private final SlowCalls slow;
  private final Admission admission;

  /** As much room again for those who only wait, so that they take none from the others. */
  private final Admission watchAdmission;

  private final CoDel delay;
  private final String waitedTooLong;
  private final boolean writesWait;
  private final ExecutionModel threads;
  private final ExecutionModel longThreads;
  private final ExecutionModel watchThreads;
  private final Set<ScanStream> streams = ConcurrentHashMap.newKeySet();

  /** Those who wait for a change, and would do so although the node stops. */
  private final Set<Call> watches = ConcurrentHashMap.newKeySet();

  private volatile @Nullable Cancellable sweep;
  private volatile boolean nothingChanges;
  private volatile boolean closed;

  /** Is completed once the last call has ended after {@link #close}. */
  private final CompletableFuture<@Nullable Void> idle = new CompletableFuture<>();

  private Dispatcher(
      RequestService service,
      Platform platform,
      DispatchOptions options,
      DispatchListener listener) {
    this.service = service;
    this.platform = platform;
    this.clock = platform.clock();
    this.listener = listener;
    this.slow = new SlowCalls(clock);
    this.admission = new Admission(options.requestLimit(), options.byteLimit());
    this.watchAdmission = new Admission(options.requestLimit(), options.byteLimit());
    this.delay = new CoDel(options.queueDelay().toNanos(), options.queueInterval().toNanos());
    this.waitedTooLong =
        "the request has waited too long for a thread (expected: <= %s ms while more comes than can be done)"
            .formatted(options.queueDelay().toMillis());
    this.writesWait = options.writesWait();
    this.threads = options.newModel(clock);
    this.longThreads = options.newLongModel();
    this.watchThreads = options.newWatchModel();
  }

  /**
   * Makes a dispatcher and starts its threads.
   *
   * @param platform its clock is the one on which the deadlines of requests are
   */
  public static Dispatcher start(
      RequestService service,
      Platform platform,
      DispatchOptions options,
      DispatchListener listener) {
    Dispatcher dispatcher = new Dispatcher(service, platform, options, listener);
    dispatcher.scheduleSweep();
    return dispatcher;
  }

  @Override
  public void handle(RequestContext context, Request request, Responder responder) {
    Call call = letIn(context, request, responder);
    if (call != null) {
      submit(threadsFor(call.kind()), new CallBatch(this, call));
    }
  }

  /** Several short requests are one task: handing it over costs more than carrying one out. */
  @Override
  public void handleAll(List<Arrival> arrivals) {
    CallBatch run = null;
    for (Arrival arrival : arrivals) {
      Call call = letIn(arrival.context(), arrival.request(), arrival.responder());
      if (call == null) {
        continue;
      }
      if (service.takesLong(call.kind())) {
        submit(threadsFor(call.kind()), new CallBatch(this, call));
      } else if (!threads.takesRuns() || (writesWait && call.request().isWrite())) {
        submit(threads, new CallBatch(this, call));
      } else if (run == null) {
        run = new CallBatch(this, call);
      } else {
        run.add(call);
      }
      if (run != null && run.isFull()) {
        submit(threads, run);
        run = null;
      }
    }
    if (run != null) {
      submit(threads, run);
    }
  }

  private ExecutionModel threadsFor(RequestKind kind) {
    if (kind == RequestKind.WATCH) {
      return watchThreads;
    }
    return service.takesLong(kind) ? longThreads : threads;
  }

  private void submit(ExecutionModel model, CallBatch run) {
    boolean waits = writesWait && run.isWrite();
    if (!(waits ? model.executeWaiting(run) : model.execute(run))) {
      if (model == threads) {
        delay.turnAway(clock.nanos());
      }
      run.refuse(new Refusal(ErrorCode.OVERLOADED, "too many requests wait for a thread"));
    }
  }

  /** Returns the call of a request that is to be run, null if it was seen to. */
  private @Nullable Call letIn(RequestContext context, Request request, Responder responder) {
    RequestKind kind = RequestKind.of(request);
    if (kind == RequestKind.PING) {
      responder.answer(Response.Done.INSTANCE, true);
      return null;
    }
    long now = clock.nanos();
    long waited = responder.waitedNanos(now);
    // What takes long waits for its turn until its deadline.
    if (!kind.takesLong() && !delay.isWorthwhile(waited, now)) {
      refuse(kind, responder, waitedTooLong, waited);
      return null;
    }
    long bytes = RequestSize.of(request);
    if (!room(kind).enter(bytes)) {
      delay.turnAway(now);
      refuse(kind, responder, admission.noRoom(), waited);
      return null;
    }
    Call call = new Call(this, context, request, responder, kind, bytes, now - waited);
    if (closed) {
      call.fail(new Refusal(ErrorCode.UNAVAILABLE, "the node is stopping"));
    } else if (kind == RequestKind.SCAN) {
      ScanStream stream = new ScanStream(this, call, longThreads);
      streams.add(stream);
      stream.start();
    } else {
      return call;
    }
    return null;
  }

  private void refuse(RequestKind kind, Responder responder, String why, long waitedNanos) {
    listener.refused(kind, ErrorCode.OVERLOADED, waitedNanos);
    responder.fail(new Refusal(ErrorCode.OVERLOADED, why));
  }

  void run(Call call) {
    try {
      long now = clock.nanos();
      KvException refusal = refusal(call, now);
      if (refusal != null) {
        call.fail(refusal);
        return;
      }
      call.begin(now);
      if (call.kind() == RequestKind.WATCH) {
        watches.add(call);
        if (nothingChanges) {
          endWatches();
        }
      }
      service.execute(call.context(), call.request(), call);
    } catch (RuntimeException | Error e) {
      call.fail(e);
    }
  }

  private @Nullable KvException refusal(Call call, long now) {
    long waited = call.waitedNanos(now);
    if (!call.kind().takesLong() && !delay.isWorthwhile(waited, now)) {
      return new Refusal(ErrorCode.OVERLOADED, waitedTooLong);
    }
    return call.abandoned(now);
  }

  /** Returns how many requests are under way, those included that wait for a change. */
  public int requestsUnderWay() {
    return admission.requests() + watchAdmission.requests();
  }

  /** Returns about how many bytes the requests under way take. */
  public long bytesUnderWay() {
    return admission.bytes();
  }

  /** Returns how many requests wait for a thread. */
  public int waiting() {
    return threads.waiting() + longThreads.waiting() + watchThreads.waiting();
  }

  /** Returns the calls of the last minutes that took longest, the longest first. */
  public List<SlowCall> slowest() {
    return slow.longest();
  }

  /** Returns the name of the execution model. */
  public String model() {
    return threads.name();
  }

  /**
   * Turns away what comes from now on, ends streams, has what was let in carried out and answered,
   * and ends the threads. Blocks for at most {@code timeout}.
   *
   * @return whether everything was answered in time
   */
  public boolean close(Duration timeout) {
    closed = true;
    Cancellable due = sweep;
    if (due != null) {
      due.cancel();
    }
    for (ScanStream stream : streams) {
      stream.fail(KvException.notApplied(ErrorCode.UNAVAILABLE, "the node is stopping"));
    }
    endWatches();
    long began = clock.nanos();
    boolean all = threads.close(timeout);
    all &= longThreads.close(left(timeout, began));
    all &= watchThreads.close(left(timeout, began));
    return awaitIdle(left(timeout, began)) && all;
  }

  /**
   * Answers those who wait for a change, now and from now on: a listener that drains waits until
   * all are answered.
   */
  public void endWatches() {
    nothingChanges = true;
    for (Call watch : watches) {
      watch.fail(KvException.notApplied(ErrorCode.UNAVAILABLE, "the node is stopping"));
    }
  }

  private Duration left(Duration timeout, long beganNanos) {
    Duration left = timeout.minusNanos(clock.nanos() - beganNanos);
    return left.isNegative() ? Duration.ZERO : left;
  }

  /** Waits for those who are answered by no thread of the models. */
  private boolean awaitIdle(Duration timeout) {
    if (admission.requests() == 0) {
      return true;
    }
    try {
      idle.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException | ExecutionException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private void scheduleSweep() {
    sweep = platform.scheduler().schedule(this::sweep, SWEEP);
  }

  /** Ends streams whose deadline has passed while they waited for their caller. */
  private void sweep() {
    long now = clock.nanos();
    for (ScanStream stream : streams) {
      stream.wakeIfAbandoned(now);
    }
    if (!closed) {
      scheduleSweep();
    }
  }

  RequestService service() {
    return service;
  }

  SlowCalls slow() {
    return slow;
  }

  DispatchListener listener() {
    return listener;
  }

  long nanos() {
    return clock.nanos();
  }

  private Admission room(RequestKind kind) {
    return kind == RequestKind.WATCH ? watchAdmission : admission;
  }

  void left(RequestKind kind, long bytes) {
    room(kind).leave(bytes);
    if (closed && admission.requests() == 0) {
      idle.complete(null);
    }
  }

  void ended(Call watch) {
    watches.remove(watch);
  }

  void ended(ScanStream stream) {
    streams.remove(stream);
  }
}
