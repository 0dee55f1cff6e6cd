package dev.quoin.kv.server.dispatch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.message.Overview.SlowCall;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.Responder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the slowest calls of the last five to ten minutes. Recording usually costs two
 * comparisons. Thread-safe.
 */
final class SlowCalls {
  static final int KEPT = 20;

  private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(5);

  /** Longer keys are truncated, to bound the memory used. */
  private static final int KEY_BYTES = 256;

  private static final Comparator<SlowCall> LONGEST_FIRST =
      Comparator.comparingLong(SlowCall::nanos).reversed();

  private final Clock clock;

  @GuardedBy("this")
  private List<SlowCall> before = List.of();

  @GuardedBy("this")
  private List<SlowCall> current = new ArrayList<>();

  private volatile long beganNanos;

  /** The latency that a call must exceed to be recorded. */
  private volatile long thresholdNanos;

  SlowCalls(Clock clock) {
    this.clock = clock;
    this.beganNanos = clock.nanos();
  }

  /** Records a completed call if it is among the slowest. */
  void ended(
      Request request,
      Responder caller,
      @Nullable ErrorCode failure,
      long tookNanos,
      long nowNanos) {
    if (tookNanos > thresholdNanos || nowNanos - beganNanos >= WINDOW_NANOS) {
      RequestKind kind = RequestKind.of(request);
      if (kind.isDataRequest()) {
        keep(slow(kind, request, caller, failure, tookNanos), nowNanos);
      }
    }
  }

  private SlowCall slow(
      RequestKind kind,
      Request request,
      Responder caller,
      @Nullable ErrorCode failure,
      long tookNanos) {
    List<Request> parts = request.subrequests();
    String keyspace =
        request.keyspace() == null && !parts.isEmpty()
            ? parts.get(0).keyspace()
            : request.keyspace();
    Bytes key = request.key();
    return new SlowCall(
        clock.wallMillis(),
        tookNanos,
        "",
        caller.wire(),
        kind.label(),
        keyspace == null ? "" : keyspace,
        key == null ? null : prefix(key),
        failure == null ? "ok" : failure.name().toLowerCase(Locale.ROOT));
  }

  /** Copies the start of a key, so that the request's whole buffer is not retained. */
  private static Bytes prefix(Bytes key) {
    int length = Math.min(key.length(), KEY_BYTES);
    return Bytes.copyOf(UnsafeBytes.array(key), UnsafeBytes.offset(key), length);
  }

  private synchronized void keep(SlowCall slow, long nowNanos) {
    rotateWindow(nowNanos);
    if (slow.nanos() <= thresholdNanos) {
      return;
    }
    current.add(slow);
    if (current.size() > KEPT) {
      current.sort(LONGEST_FIRST);
      current.remove(KEPT);
      thresholdNanos = current.get(KEPT - 1).nanos();
    }
  }

  @GuardedBy("this")
  private void rotateWindow(long nowNanos) {
    long passed = nowNanos - beganNanos;
    if (passed >= WINDOW_NANOS) {
      before = passed < 2 * WINDOW_NANOS ? current : List.of();
      current = new ArrayList<>();
      beganNanos = nowNanos;
      thresholdNanos = 0;
    }
  }

  synchronized List<SlowCall> slowest() {
    rotateWindow(clock.nanos());
    List<SlowCall> all = new ArrayList<>(before);
    all.addAll(current);
    all.sort(LONGEST_FIRST);
    return List.copyOf(all.subList(0, Math.min(KEPT, all.size())));
  }
}
