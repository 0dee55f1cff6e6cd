package dev.quoin.kv.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.internal.status.LatencyBuckets;
import dev.quoin.kv.server.dispatch.DispatchListener;
import dev.quoin.kv.server.dispatch.RequestKind;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Records a node's request metrics in a Micrometer registry: {@code quoin.server.requests} (latency
 * by kind and outcome), {@code quoin.server.queue} (time spent waiting for a thread), {@code
 * quoin.server.refused} (rejections by kind and reason), {@code quoin.server.together} (operations
 * within {@code many}, {@code get_all} and {@code write_all} requests), {@code
 * quoin.server.defects} (internal errors), and gauges of the current load.
 *
 * <p>Add an instance to {@link NodeParts#dispatchListeners}, start the node, and then call {@link
 * #watch}.
 */
public final class NodeMetrics implements DispatchListener {
  private static final String PREFIX = "quoin.server.";

  private final MeterRegistry registry;
  private final Map<RequestKind, Meters> meters = new EnumMap<>(RequestKind.class);
  private final Counter readsTogether;
  private final Counter writesTogether;

  /** Registers the timers and counters in {@code registry}. */
  public NodeMetrics(MeterRegistry registry) {
    this.registry = registry;
    for (RequestKind kind : RequestKind.values()) {
      meters.put(kind, new Meters(registry, kind));
    }
    this.readsTogether = together("read");
    this.writesTogether = together("write");
  }

  private Counter together(String access) {
    return Counter.builder(PREFIX + "together")
        .description(
            "Reads and writes received inside requests of kind many, get_all and write_all")
        .tag("access", access)
        .register(registry);
  }

  long readsTogether() {
    return (long) readsTogether.count();
  }

  long writesTogether() {
    return (long) writesTogether.count();
  }

  long refused() {
    return meters.values().stream().mapToLong(Meters::refused).sum();
  }

  /** Registers gauges of a node's connections and load, which are removed when the node stops. */
  public void watch(Node node) {
    Gauges<Node> gauges =
        new Gauges<>(registry, PREFIX, node.name(), node)
            .add("connections", "Open client connections", Node::connections)
            .add("requests.under.way", "In-flight requests", Node::requestsInFlight)
            .add("requests.waiting", "Requests waiting for a thread", Node::requestsWaiting)
            .add("bytes.under.way", "Estimated size of in-flight requests", Node::bytesInFlight);
    node.whenStopped(gauges::remove);
  }

  @Override
  public void ended(RequestKind kind, @Nullable ErrorCode failure, long queuedNanos, long nanos) {
    Meters kindMeters = of(kind);
    kindMeters.queue.record(queuedNanos, TimeUnit.NANOSECONDS);
    kindMeters.ended(failure).record(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void endedTogether(int reads, int writes) {
    readsTogether.increment(reads);
    writesTogether.increment(writes);
  }

  @Override
  public void refused(RequestKind kind, ErrorCode why, long nanos) {
    of(kind).refused(why).increment();
  }

  @Override
  public void defect(RequestKind kind, Throwable defect) {
    of(kind).defects.increment();
  }

  private Meters of(RequestKind kind) {
    return Objects.requireNonNull(meters.get(kind));
  }

  /** The meters of one request kind. Failure meters are created on first use. */
  private static final class Meters {
    final Timer queue;
    final Counter defects;
    private final MeterRegistry registry;
    private final RequestKind kind;
    private final Timer succeeded;
    private final Map<ErrorCode, Timer> failed = new ConcurrentHashMap<>();
    private final Map<ErrorCode, Counter> refused = new ConcurrentHashMap<>();

    Meters(MeterRegistry registry, RequestKind kind) {
      this.registry = registry;
      this.kind = kind;
      this.succeeded = requests("ok");
      this.queue =
          Timer.builder(PREFIX + "queue")
              .description("Time that requests waited for a thread")
              .tag("kind", kind.label())
              .serviceLevelObjectives(LatencyBuckets.latencies())
              .register(registry);
      this.defects =
          Counter.builder(PREFIX + "defects")
              .description("Requests that failed with an internal error")
              .tag("kind", kind.label())
              .register(registry);
      // Registered eagerly, because an alert cannot see an increase without an initial sample.
      refused(ErrorCode.OVERLOADED);
    }

    Timer ended(@Nullable ErrorCode failure) {
      return failure == null
          ? succeeded
          : failed.computeIfAbsent(failure, code -> requests(label(code)));
    }

    Counter refused(ErrorCode why) {
      return refused.computeIfAbsent(
          why,
          code ->
              Counter.builder(PREFIX + "refused")
                  .description("Requests rejected before execution")
                  .tag("kind", kind.label())
                  .tag("reason", label(code))
                  .register(registry));
    }

    long refused() {
      return (long) refused.values().stream().mapToDouble(Counter::count).sum();
    }

    private Timer requests(String outcome) {
      return Timer.builder(PREFIX + "requests")
          .description("Request latency, from arrival to the last response")
          .tag("kind", kind.label())
          .tag("outcome", outcome)
          .serviceLevelObjectives(LatencyBuckets.latencies())
          .register(registry);
    }

    private static String label(ErrorCode code) {
      return code.name().toLowerCase(Locale.ROOT);
    }
  }
}
