package dev.quoin.kv.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.naming.ClientNames;
import dev.quoin.kv.spi.transport.Endpoint;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Records a client's metrics in a Micrometer registry. Install it with {@code
 * KvClient.builder().listener(KvClientMetrics.in(registry))}.
 *
 * <p>Clients may share a registry. Every meter has the tag {@code client}, with the {@linkplain
 * KvClientBuilder#name name} of its client. Gauges are removed when the client closes. Counters and
 * timers remain, and keep counting for the next client of that name. A listener that delegates to
 * this one needs an instance for each client.
 *
 * <ul>
 *   <li>{@code quoin.client.calls}: call latency by {@code verb} and {@code outcome}, which is
 *       {@code ok} or an error code
 *   <li>{@code quoin.client.calls.active}, {@code quoin.client.calls.waiting}: calls in flight and
 *       calls waiting for a free slot or for room for their results
 *   <li>{@code quoin.client.retries} by {@code verb} and {@code cause}; {@code quoin.client.hedges}
 *       and {@code quoin.client.hedges.won} by {@code verb}
 *   <li>by {@code node}: {@code quoin.client.pool.connections}, {@code quoin.client.pool.active},
 *       {@code quoin.client.pool.waiting}, {@code quoin.client.breaker.state} (1 for the current
 *       {@code state}, 0 for the others), {@code quoin.client.overloads}, {@code
 *       quoin.client.connects}, {@code quoin.client.reconnects}, {@code
 *       quoin.client.connects.failed}, {@code quoin.client.disconnects}
 *   <li>{@code quoin.client.sessions.expired}
 * </ul>
 */
public final class KvClientMetrics implements ClientListener {
  private static final String PREFIX = "quoin.client.";
  private static final String CLIENT = "client";

  private final MeterRegistry registry;
  private final ConcurrentHashMap<TimerKey, Timer> timers = new ConcurrentHashMap<>();
  private final Set<Endpoint> nodesWithGauges = new HashSet<>();
  private final List<Gauge> gauges = new ArrayList<>();
  private volatile @Nullable KvClient client;
  private volatile String clientName = "default";

  private record TimerKey(Verb verb, @Nullable ErrorCode failure) {}

  private KvClientMetrics(MeterRegistry registry) {
    this.registry = registry;
  }

  /** Returns a listener that registers its meters in {@code registry}. */
  public static KvClientMetrics in(MeterRegistry registry) {
    return new KvClientMetrics(registry);
  }

  /** Returns a listener for one client, because most events do not say whose they are. */
  ClientListener copy() {
    return new KvClientMetrics(registry);
  }

  @Override
  public synchronized void opened(KvClient opened) {
    KvClient previous = client;
    if (previous != null) {
      closed(previous);
    }
    clientName = ClientNames.claim(registry, opened.name());
    timers.clear();
    client = opened;
    gauge(opened, "calls.active", Tags.empty(), it -> it.status().callsInFlight());
    gauge(opened, "calls.waiting", Tags.empty(), it -> it.status().callsWaiting());
    opened.status().nodes().forEach(node -> registerNodeGauges(opened, node.endpoint()));
  }

  @Override
  public synchronized void closed(KvClient closed) {
    if (client == closed) {
      client = null;
      nodesWithGauges.clear();
      gauges.forEach(registry::remove);
      gauges.clear();
      ClientNames.release(registry, clientName);
    }
  }

  private synchronized void registerNodeGauges(KvClient owner, Endpoint endpoint) {
    if (client != owner || !nodesWithGauges.add(endpoint)) {
      return;
    }
    gauge(owner, endpoint, "pool.connections", Tags.empty(), NodeStatus::connections);
    gauge(owner, endpoint, "pool.active", Tags.empty(), NodeStatus::callsInFlight);
    gauge(owner, endpoint, "pool.waiting", Tags.empty(), NodeStatus::callsWaiting);
    gauge(owner, endpoint, "overloads", Tags.empty(), NodeStatus::overloads);
    for (BreakerState state : BreakerState.values()) {
      gauge(
          owner,
          endpoint,
          "breaker.state",
          Tags.of("state", lowerCase(state)),
          status -> status.breaker() == state ? 1 : 0);
    }
  }

  private void gauge(
      KvClient owner,
      Endpoint endpoint,
      String name,
      Tags tags,
      ToDoubleFunction<NodeStatus> value) {
    gauge(owner, name, node(endpoint).and(tags), it -> valueOf(it, endpoint, value));
  }

  private void gauge(KvClient owner, String name, Tags tags, ToDoubleFunction<KvClient> value) {
    gauges.add(
        Gauge.builder(PREFIX + name, owner, value)
            .tags(tags)
            .tag(CLIENT, clientName)
            .register(registry));
  }

  /** Returns 0 for a node that has left the cluster. */
  private static double valueOf(
      KvClient client, Endpoint endpoint, ToDoubleFunction<NodeStatus> value) {
    return client.status().nodes().stream()
        .filter(node -> node.endpoint().equals(endpoint))
        .mapToDouble(value)
        .findFirst()
        .orElse(0);
  }

  @Override
  public void called(Verb verb, @Nullable ErrorCode failure, long nanos) {
    timers
        .computeIfAbsent(new TimerKey(verb, failure), this::timer)
        .record(nanos, TimeUnit.NANOSECONDS);
  }

  private Timer timer(TimerKey call) {
    ErrorCode failure = call.failure();
    return Timer.builder(PREFIX + "calls")
        .tag(CLIENT, clientName)
        .tag("verb", lowerCase(call.verb()))
        .tag("outcome", failure == null ? "ok" : lowerCase(failure))
        .register(registry);
  }

  @Override
  public void retried(Verb verb, ErrorCode failure) {
    count("retries", Tags.of("verb", lowerCase(verb), "cause", lowerCase(failure)));
  }

  @Override
  public void hedged(Verb verb) {
    count("hedges", Tags.of("verb", lowerCase(verb)));
  }

  @Override
  public void hedgeWon(Verb verb) {
    count("hedges.won", Tags.of("verb", lowerCase(verb)));
  }

  @Override
  public void connected(Endpoint endpoint, boolean again) {
    KvClient owner = client;
    if (owner != null) {
      registerNodeGauges(owner, endpoint);
    }
    count(again ? "reconnects" : "connects", node(endpoint));
  }

  @Override
  public void connectFailed(Endpoint endpoint, KvException failure) {
    count("connects.failed", node(endpoint));
  }

  @Override
  public void disconnected(Endpoint endpoint, @Nullable KvException failure) {
    count("disconnects", node(endpoint));
  }

  @Override
  public void sessionExpired() {
    count("sessions.expired", Tags.empty());
  }

  private void count(String name, Tags tags) {
    registry.counter(PREFIX + name, tags.and(CLIENT, clientName)).increment();
  }

  private static Tags node(Endpoint endpoint) {
    return Tags.of("node", endpoint.toString());
  }

  private static String lowerCase(Enum<?> name) {
    return name.name().toLowerCase(Locale.ROOT);
  }
}
