package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.KvException;
import dev.quoin.kv.core.RequestService;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Streams the pages of a scan as fast as the client reads them. Each page is a separate task, so
 * that long scans interleave. While the client is not ready, the stream reads no page and holds no
 * thread.
 */
final class ScanStream implements RequestService.Caller {
  private final Dispatcher dispatcher;
  private final Call call;

  /**
   * The number of unprocessed wake-ups. While it is positive, a step is running or scheduled. A
   * step lasts until its page has been read, which may complete on any thread.
   */
  private final AtomicInteger wakeUps = new AtomicInteger();

  /** The number of wake-ups that the current step has seen. */
  private int seen;

  private RequestService.@Nullable Pages pages;

  ScanStream(Dispatcher dispatcher, Call call) {
    this.dispatcher = dispatcher;
    this.call = call;
  }

  void start() {
    call.responder().onReady(this::wake);
    wake();
  }

  /** Schedules a step unless one is pending. May be called from any thread; never blocks. */
  void wake() {
    if (wakeUps.getAndIncrement() == 0) {
      submit();
    }
  }

  /** Wakes a cancelled or timed-out stream, because the client may never read again. */
  void wakeIfAbandoned(long nowNanos) {
    if (call.abandoned(nowNanos) != null) {
      wake();
    }
  }

  /** Ends the stream. The wake-up count is not reset, so the stream takes no further steps. */
  @Override
  public void fail(Throwable failure) {
    call.fail(failure);
    dispatcher.ended(this);
  }

  private void submit() {
    dispatcher.submitStep(call.tenant(), this::step, this);
  }

  private void step() {
    seen = wakeUps.get();
    try {
      long now = dispatcher.nanos();
      KvException abandoned = call.abandoned(now);
      if (abandoned != null) {
        fail(abandoned);
      } else if (call.hasEnded()) {
        dispatcher.ended(this);
      } else if (pages == null) {
        call.begin(now);
        pages = dispatcher.service().scan(call.context(), (Request.Scan) call.request());
        pages.next(this);
      } else if (call.responder().isReady()) {
        pages.next(this);
      } else {
        endStep();
      }
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  /** Receives the page that the current step has read. */
  @Override
  public void answer(Response page) {
    if (pages != null && pages.hasNext()) {
      call.answerPart(page);
      endStep();
    } else {
      call.answer(page);
      dispatcher.ended(this);
    }
  }

  private void endStep() {
    if (call.responder().isReady() || wakeUps.addAndGet(-seen) != 0) {
      submit();
    }
  }
}
