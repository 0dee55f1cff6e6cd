package dev.quoin.kv.client.call;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.ClientListener;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import org.jspecify.annotations.Nullable;

/**
 * Reports to the listener how one call has ended, and how long it took. Only the first end counts.
 */
final class CallReport {
  private final ClientListener listener;
  private final Request request;
  private final Clock clock;
  private final long startNanos;
  private boolean isReported;

  CallReport(ClientListener listener, Request request, Clock clock) {
    this.listener = listener;
    this.request = request;
    this.clock = clock;
    this.startNanos = clock.nanos();
  }

  void answered(Response response) {
    report(response instanceof Response.ConditionFailed ? ErrorCode.CONDITION_FAILED : null);
  }

  void failed(KvException failure) {
    report(failure.code());
  }

  /** Needs no lock, because a call passes from one thread to the next through a queue. */
  private void report(@Nullable ErrorCode failure) {
    if (!isReported) {
      isReported = true;
      listener.called(Verbs.of(request), failure, clock.nanos() - startNanos);
    }
  }
}
