package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.RequestService;
import dev.quoin.kv.internal.call.WriteWait;
import dev.quoin.kv.internal.concurrent.InsertionOrderedSet;
import dev.quoin.kv.internal.wire.RequestKeys;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.message.Overview.SlowCall;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Arrival;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Admits the requests of all transports and runs them on the configured {@link ExecutionModel}.
 * Thread-safe.
 *
 * <p>A request is rejected on arrival if a limit is reached, or when it is dequeued if its deadline
 * has passed or it has waited too long. Rejection always precedes execution, so the outcome is
 * NOT_APPLIED and a retry is safe. Long requests run on separate threads, so that they never delay
 * short ones. A request counts against the limits until its work ends, even while it holds no
 * thread, or {@link Deadlines} has answered it.
 */
@Internal
public final class Dispatcher implements RequestHandler {

  /** The overhead of a request beyond its keys and values. */
  private static final long OVERHEAD_BYTES = 128;

  /** The overhead of each key of a batch, a transaction or a getAll. */
  private static final long KEY_BYTES = 256;

  /** An upper bound on the size of a scan page, whatever size is requested. */
  private static final int MAX_PAGE_BYTES = 2 << 20;

  private final RequestService service;
  private final Clock clock;
  private final DispatchListener listener;
  private final SlowCalls slow;
  private final Admission admission;

  /** Watches mostly wait, so they have separate limits and take no capacity from other requests. */
  private final Admission watchAdmission;

  /** An estimate must not keep a request from ever being admitted, even beside small ones. */
  private final long maxEstimatedBytes;

  private final CoDel delay;
  private final String waitedTooLong;
  private final boolean writesWait;
  private final ExecutionModel threads;
  private final LongRequests longThreads;
  private final ExecutionModel watchThreads;
  private final Set<ScanStream> streams = new InsertionOrderedSet<>();

  /** The pending watches, which must be ended explicitly when the node stops. */
  private final Set<Call> watches = new InsertionOrderedSet<>();

  private final Deadlines deadlines;
  private volatile boolean watchesEnded;
  private volatile boolean closed;

  /** Completes when the last call ends after {@link #close}. */
  private final CompletableFuture<@Nullable Void> idle = new CompletableFuture<>();

  private Dispatcher(
      RequestService service,
      Platform platform,
      DispatchOptions options,
      DispatchListener listener) {
    this.service = service;
    this.clock = platform.clock();
    this.listener = listener;
    this.slow = new SlowCalls(clock);
    this.admission = new Admission(options.requestLimit(), options.byteLimit());
    this.watchAdmission = new Admission(options.requestLimit(), options.byteLimit());
    this.maxEstimatedBytes = options.byteLimit() / 4 * 3;
    this.delay = new CoDel(options.queueDelay().toNanos(), options.queueInterval().toNanos());
    this.waitedTooLong =
        "the request waited too long for a thread (the limit during overload is %s ms)"
            .formatted(options.queueDelay().toMillis());
    this.writesWait = options.writesWait();
    this.threads = options.newModel(clock);
    this.longThreads = new LongRequests(options);
    this.watchThreads = options.newWatchModel();
    this.deadlines = new Deadlines(platform, this::wakeAbandonedScans);
  }

  /** Creates a dispatcher and starts its threads. Deadlines refer to the platform's clock. */
  public static Dispatcher start(
      RequestService service,
      Platform platform,
      DispatchOptions options,
      DispatchListener listener) {
    Dispatcher dispatcher = new Dispatcher(service, platform, options, listener);
    dispatcher.deadlines.start();
    return dispatcher;
  }

  @Override
  public void handle(RequestContext context, Request request, Responder responder) {
    Call call = admit(context, request, responder);
    if (call != null) {
      submitAlone(call);
    }
  }

  /** Batches short requests into one task, because a handoff costs more than a request. */
  @Override
  public void handleAll(List<Arrival> arrivals) {
    CallBatch run = null;
    // Writes that wait for a sync have a batch of their own, so that they do not delay reads.
    CallBatch waiting = null;
    for (Arrival arrival : arrivals) {
      Call call = admit(arrival.context(), arrival.request(), arrival.responder());
      if (call == null) {
        continue;
      }
      if (takesLong(call) || !threads.allowsBatches()) {
        submitAlone(call);
      } else if (!waitsForSync(call)) {
        run = add(run, call);
      } else if (call.isCombinable()) {
        waiting = add(waiting, call);
      } else {
        submit(threads, new CallBatch(this, call));
      }
    }
    if (waiting != null) {
      submit(threads, waiting);
    }
    if (run != null) {
      submit(threads, run);
    }
  }

  /**
   * Each write of a table is a transaction. On the few threads for long requests, those would wait
   * behind counts, and could not share a sync.
   */
  private boolean takesLong(Call call) {
    return service.takesLong(call.kind().type()) && !call.request().isSmallTransaction();
  }

  private boolean waitsForSync(Call call) {
    return writesWait
        && call.request().isWrite()
        && !service.syncsWithoutThread(call.context(), call.request());
  }

  /** Adds a call to a batch or starts one. Submits a full batch, and then returns null. */
  private @Nullable CallBatch add(@Nullable CallBatch batch, Call call) {
    if (batch == null) {
      return new CallBatch(this, call);
    }
    batch.add(call);
    if (!batch.isFull()) {
      return batch;
    }
    submit(threads, batch);
    return null;
  }

  private void submitAlone(Call call) {
    if (call.kind() == RequestKind.WATCH) {
      submit(watchThreads, new CallBatch(this, call));
    } else if (takesLong(call)) {
      longThreads.execute(call.tenant(), () -> run(call), call);
    } else {
      submit(threads, new CallBatch(this, call));
    }
  }

  /** Runs one step of a scan, or fails the scan. */
  void submitStep(String tenant, Runnable step, ScanStream scan) {
    if (service.takesLong(RequestType.SCAN)) {
      longThreads.execute(tenant, step, scan);
    } else if (!threads.execute(step)) {
      scan.fail(
          new RejectedRequestException(
              ErrorCode.OVERLOADED, "too many requests are waiting for a thread"));
    }
  }

  @SuppressWarnings("ReferenceEquality") // The pools may be one object.
  private void submit(ExecutionModel model, CallBatch run) {
    boolean waits = waitsForSync(run.first());
    if (!(waits ? model.executeBlocking(run) : model.execute(run))) {
      if (model == threads) {
        delay.recordRejection(clock.nanos());
      }
      run.refuse(
          new RejectedRequestException(
              ErrorCode.OVERLOADED, "too many requests are waiting for a thread"));
    }
  }

  /** Returns the call to run, or null if the request was answered, rejected or is a scan. */
  private @Nullable Call admit(RequestContext context, Request request, Responder responder) {
    RequestKind kind = RequestKind.of(request);
    if (kind == RequestKind.PING) {
      responder.answer(Response.Done.INSTANCE, true);
      return null;
    }
    long now = clock.nanos();
    long waited = responder.waitedNanos(now);
    if (shouldShed(kind, responder, waited, now)) {
      refuse(kind, responder, waitedTooLong, waited);
      return null;
    }
    long bytes = sizeOf(request);
    Identity who = responder.identity();
    if (!admissionFor(kind).tryAcquire(Call.tenantOf(who), bytes)) {
      delay.recordRejection(now);
      refuse(kind, responder, admission.rejectionMessage(), waited);
      return null;
    }
    Call call = new Call(this, context, request, responder, who, kind, bytes, now - waited);
    call.watch(deadlines, now);
    if (closed) {
      call.fail(new RejectedRequestException(ErrorCode.UNAVAILABLE, "the node is stopping"));
    } else if (kind == RequestKind.SCAN) {
      ScanStream stream = new ScanStream(this, call);
      streams.add(stream);
      stream.start();
    } else {
      return call;
    }
    return null;
  }

  /** Long requests, and those under back-pressure, may stay queued until their deadline. */
  private boolean shouldShed(RequestKind kind, Responder responder, long waitedNanos, long now) {
    return !kind.takesLong() && responder.isSheddable() && !delay.shouldRun(waitedNanos, now);
  }

  /** Estimates the memory that an in-flight request uses. */
  private long sizeOf(Request request) {
    long own = OVERHEAD_BYTES + request.bytes();
    long more =
        switch (request) {
          case Request.Scan scan -> Math.min(scan.scan().pageBytes(), MAX_PAGE_BYTES);
          case Request.Many _ -> OVERHEAD_BYTES * RequestKeys.count(request);
          // These are copied at least once more before they reach the engine.
          case Request.Batch _, Request.WriteAll _, Request.Transact _ ->
              own + KEY_BYTES * RequestKeys.count(request);
          default -> KEY_BYTES * RequestKeys.count(request);
        };
    return Math.max(own, Math.min(own + more, maxEstimatedBytes));
  }

  private void refuse(RequestKind kind, Responder responder, String why, long waitedNanos) {
    listener.refused(kind, ErrorCode.OVERLOADED, waitedNanos);
    responder.fail(new RejectedRequestException(ErrorCode.OVERLOADED, why));
  }

  void run(Call call) {
    try {
      if (!begin(call, clock.nanos())) {
        return;
      }
      if (call.kind() == RequestKind.WATCH) {
        watches.add(call);
        if (watchesEnded) {
          endWatches();
        }
      }
      service.execute(call.context(), call.request(), call);
    } catch (RuntimeException | Error e) {
      call.fail(e);
    }
  }

  /** Runs {@linkplain Call#isCombinable combinable} writes together. */
  void runWrites(List<Call> writes) {
    try {
      long now = clock.nanos();
      List<Call> begun = new ArrayList<>(writes.size());
      for (Call call : writes) {
        if (begin(call, now)) {
          begun.add(call);
        }
      }
      service.executeWrites(begun);
    } catch (RuntimeException | Error e) {
      writes.stream().filter(call -> !call.hasEnded()).forEach(call -> call.fail(e));
    }
  }

  /** Marks a call as begun, or rejects it and returns false. */
  private boolean begin(Call call, long now) {
    KvException refusal = refusal(call, now);
    if (refusal == null && !call.begin(now)) {
      refusal = new RejectedRequestException(ErrorCode.DEADLINE_EXCEEDED, "the call timed out");
    }
    if (refusal != null) {
      call.fail(refusal);
    }
    return refusal == null;
  }

  private @Nullable KvException refusal(Call call, long now) {
    long waited = call.waitedNanos(now);
    if (shouldShed(call.kind(), call.responder(), waited, now)) {
      return new RejectedRequestException(ErrorCode.OVERLOADED, waitedTooLong);
    }
    KvException abandoned = call.abandoned(now);
    return abandoned == null && isTooLateToWrite(call, waited, now)
        ? new RejectedRequestException(
            ErrorCode.OVERLOADED, "the write waited for a thread until too little time was left")
        : abandoned;
  }

  /** Long requests are never shed, so under overload each would begin just before its deadline. */
  private static boolean isTooLateToWrite(Call call, long waitedNanos, long now) {
    return call.kind().takesLong()
        && call.request().isWrite()
        && waitedNanos > WriteWait.limitNanos(waitedNanos + call.context().remainingNanos(now));
  }

  /** Returns the number of in-flight requests, including watches. */
  public int requestsInFlight() {
    return admission.requests() + watchAdmission.requests();
  }

  /** Returns the estimated size of the in-flight requests in bytes, excluding watches. */
  public long bytesInFlight() {
    return admission.bytes();
  }

  /** Returns the number of requests that are waiting for a thread. */
  public int waiting() {
    return threads.waiting() + longThreads.waiting() + watchThreads.waiting();
  }

  /** Returns the slowest calls of the last few minutes, slowest first. */
  public List<SlowCall> slowest() {
    return slow.slowest();
  }

  public String model() {
    return threads.name();
  }

  /**
   * Rejects new requests, ends scans and watches, waits for the admitted requests, and stops the
   * threads. Blocks for at most {@code timeout}.
   *
   * @return whether all requests completed in time
   */
  public boolean close(Duration timeout) {
    closed = true;
    deadlines.close();
    for (ScanStream stream : streams) {
      stream.fail(KvException.notApplied(ErrorCode.UNAVAILABLE, "the node is stopping"));
    }
    endWatches();
    long began = clock.nanos();
    boolean all = threads.close(timeout);
    all &= longThreads.close(remaining(timeout, began));
    all &= watchThreads.close(remaining(timeout, began));
    return awaitIdle(remaining(timeout, began)) && all;
  }

  /** Fails all current and future watches, which would otherwise keep a listener from draining. */
  public void endWatches() {
    watchesEnded = true;
    for (Call watch : watches) {
      watch.fail(KvException.notApplied(ErrorCode.UNAVAILABLE, "the node is stopping"));
    }
  }

  private Duration remaining(Duration timeout, long beganNanos) {
    Duration remaining = timeout.minusNanos(clock.nanos() - beganNanos);
    return remaining.isNegative() ? Duration.ZERO : remaining;
  }

  /** Waits for asynchronous requests, which hold no thread. */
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

  /** Ends scan streams that timed out or were cancelled while waiting for the client to read. */
  private void wakeAbandonedScans() {
    long now = clock.nanos();
    for (ScanStream stream : streams) {
      stream.wakeIfAbandoned(now);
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

  private Admission admissionFor(RequestKind kind) {
    return kind == RequestKind.WATCH ? watchAdmission : admission;
  }

  void release(RequestKind kind, String tenant, long bytes) {
    admissionFor(kind).release(tenant, bytes);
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
