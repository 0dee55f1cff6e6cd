package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.message.Overview.SlowCall;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.Responder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The calls that took longest, of the last five to ten minutes. Most calls pay two comparisons for
 * it. Thread-safe.
 */
final class SlowCalls {
  static final int KEPT = 20;

  private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(5);

  /** As much of a key as is kept, so that the list stays small whatever keys are like. */
  private static final int KEY_BYTES = 256;

  private static final Comparator<SlowCall> LONGEST_FIRST =
      Comparator.comparingLong(SlowCall::nanos).reversed();

  private final Clock clock;
  private List<SlowCall> before = List.of();
  private List<SlowCall> current = new ArrayList<>();
  private volatile long beganNanos;

  /** What a call has to exceed to be kept. */
  private volatile long leastNanos;

  SlowCalls(Clock clock) {
    this.clock = clock;
    this.beganNanos = clock.nanos();
  }

  /** Takes note of a call that has ended. */
  void ended(
      Request request,
      Responder caller,
      @Nullable ErrorCode failure,
      long tookNanos,
      long nowNanos) {
    if (tookNanos > leastNanos || nowNanos - beganNanos >= WINDOW_NANOS) {
      RequestKind kind = RequestKind.of(request);
      if (kind.isOfEntries()) {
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
    Request first = kind == RequestKind.MANY ? RequestType.parts(request).get(0) : request;
    String keyspace = first.keyspace();
    Bytes key = request.key();
    return new SlowCall(
        clock.wallMillis(),
        tookNanos,
        "",
        caller.wire(),
        kind.label(),
        keyspace == null ? "" : keyspace,
        key == null ? null : beginning(key),
        failure == null ? "ok" : failure.name().toLowerCase(Locale.ROOT));
  }

  /** A copy, as a key is a part of the buffer that the whole request came in. */
  private static Bytes beginning(Bytes key) {
    int length = Math.min(key.length(), KEY_BYTES);
    return Bytes.copyOf(UnsafeBytes.array(key), UnsafeBytes.offset(key), length);
  }

  private synchronized void keep(SlowCall slow, long nowNanos) {
    turn(nowNanos);
    if (slow.nanos() <= leastNanos) {
      return;
    }
    current.add(slow);
    if (current.size() > KEPT) {
      current.sort(LONGEST_FIRST);
      current.remove(KEPT);
      leastNanos = current.get(KEPT - 1).nanos();
    }
  }

  /** Begins a new window when the time of this one is up. */
  private void turn(long nowNanos) {
    long passed = nowNanos - beganNanos;
    if (passed >= WINDOW_NANOS) {
      before = passed < 2 * WINDOW_NANOS ? current : List.of();
      current = new ArrayList<>();
      beganNanos = nowNanos;
      leastNanos = 0;
    }
  }

  /** Returns the calls that took longest, the longest first. */
  synchronized List<SlowCall> longest() {
    turn(clock.nanos());
    List<SlowCall> all = new ArrayList<>(before);
    all.addAll(current);
    all.sort(LONGEST_FIRST);
    return List.copyOf(all.subList(0, Math.min(KEPT, all.size())));
  }
}
