package dev.quoin.kv.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.trace.Tracer;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Collects how a {@link KvClient} is to be. Not thread-safe; used once. */
public final class KvClientBuilder {
  final Set<Endpoint> endpoints = new LinkedHashSet<>();
  @Nullable ClientTransport transport;
  Duration timeout = Duration.ofSeconds(10);
  Duration closePatience = Duration.ofSeconds(5);
  Platform platform = Platform.system();
  ClientListener listener = ClientListener.NONE;
  boolean ownsTransport = true;
  private PoolOptions pool = PoolOptions.defaults();
  private BreakerOptions breaker = BreakerOptions.defaults();
  private RetryOptions retry = RetryOptions.defaults();
  private BulkheadOptions bulkhead = BulkheadOptions.defaults();
  private @Nullable BatcherOptions batching;
  private @Nullable Duration hedgeAfter;
  private boolean sessions = true;
  private Tracer tracer = Tracer.NONE;
  private @Nullable Supplier<Credentials> credentials;

  KvClientBuilder() {}

  /** Sets the wire, which then belongs to the client; there is none unless told. */
  public KvClientBuilder transport(ClientTransport wire) {
    transport = Objects.requireNonNull(wire, "transport");
    return this;
  }

  /** Leaves the transport open when the client is closed; for several clients on one. */
  public KvClientBuilder keepTransport() {
    ownsTransport = false;
    return this;
  }

  /** Sets who calls, for nodes that ask; nobody unless told. */
  public KvClientBuilder credentials(String name, String password) {
    Credentials fixed = new Credentials(name, password);
    return credentials(() -> fixed);
  }

  /** Sets who calls, which is asked for each connection, so that a password can change. */
  public KvClientBuilder credentials(Supplier<Credentials> caller) {
    credentials = Objects.requireNonNull(caller, "credentials");
    return this;
  }

  /**
   * Adds nodes, as {@code host:port}; there are none unless told.
   *
   * @throws KvException INVALID_ARGUMENT if one is not of this form
   */
  public KvClientBuilder endpoints(String... hostsAndPorts) {
    for (String text : hostsAndPorts) {
      Endpoint endpoint = Endpoint.parse(text);
      if (endpoint.port() == 0) {
        throw Settings.refused("endpoint", text, "a port from 1 to 65535");
      }
      endpoints.add(endpoint);
    }
    return this;
  }

  /** Sets the time a call may take; 10 seconds unless told otherwise. */
  public KvClientBuilder timeout(Duration ofCalls) {
    Arguments.checkTimeout(ofCalls);
    timeout = ofCalls;
    return this;
  }

  /** Sets how connections are kept. */
  public KvClientBuilder pool(PoolOptions options) {
    pool = Objects.requireNonNull(options, "pool");
    return this;
  }

  /** Sets when a node is taken to be ill. */
  public KvClientBuilder breaker(BreakerOptions options) {
    breaker = Objects.requireNonNull(options, "breaker");
    return this;
  }

  /** Sets how calls are repeated. */
  public KvClientBuilder retry(RetryOptions options) {
    retry = Objects.requireNonNull(options, "retry");
    return this;
  }

  /** Sets how many calls are let in. */
  public KvClientBuilder bulkhead(BulkheadOptions options) {
    bulkhead = Objects.requireNonNull(options, "bulkhead");
    return this;
  }

  /** Has small calls of many callers travel together; they do not unless told. */
  public KvClientBuilder batching(BatcherOptions options) {
    batching = Objects.requireNonNull(options, "batching");
    return this;
  }

  /**
   * Has reads asked a second time when they were not answered within {@code delay}; they are not
   * unless told. Needs several endpoints, or room for several connections.
   */
  public KvClientBuilder hedgeReadsAfter(Duration delay) {
    Settings.positive("hedgeReadsAfter", delay);
    hedgeAfter = delay;
    return this;
  }

  /**
   * Sets whether writes belong to a session; they do unless told otherwise. Without one a write
   * whose fate is not known is not repeated but fails with the outcome IN_DOUBT.
   */
  public KvClientBuilder sessions(boolean used) {
    sessions = used;
    return this;
  }

  /** Sets how long closing waits for calls under way; 5 seconds unless told otherwise. */
  public KvClientBuilder closePatience(Duration patience) {
    Settings.atLeast("closePatience", patience.toNanos(), 0);
    closePatience = patience;
    return this;
  }

  /** Sets who watches the client, such as {@link KvClientMetrics}; nobody unless told. */
  public KvClientBuilder listener(ClientListener watcher) {
    listener = new GuardedClientListener(Objects.requireNonNull(watcher, "listener"));
    return this;
  }

  /**
   * Sets who records calls as parts of traces, such as {@code OpenTelemetryTracer} of module
   * kv-opentelemetry; nobody unless told.
   */
  public KvClientBuilder tracer(Tracer recorder) {
    tracer = Objects.requireNonNull(recorder, "tracer");
    return this;
  }

  /**
   * Sets the time, the threads and the randomness; the system's unless told otherwise. The
   * transport goes by the same clock.
   */
  public KvClientBuilder platform(Platform world) {
    platform = Objects.requireNonNull(world, "platform");
    return this;
  }

  /**
   * Makes the client. Nothing is connected yet.
   *
   * @throws KvException INVALID_ARGUMENT if there is no transport or no endpoint; the transport
   *     then stays open
   */
  public KvClient build() {
    ClientTransport given = transport;
    if (given == null) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "transport: none (expected: one, as in KvClient.builder().transport(…))");
    }
    if (endpoints.isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "endpoints: none (expected: at least one host:port, such as localhost:7400)");
    }
    ClientTransport wire =
        credentials == null ? given : new AuthenticatingTransport(given, credentials);
    ReadTokens tokens = new ReadTokens();
    Nodes nodes =
        new Nodes(
            endpoints,
            (endpoint, isAnyAvailable) ->
                new Node(
                    endpoint,
                    wire,
                    pool,
                    breaker,
                    batching,
                    platform,
                    tokens,
                    listener,
                    retry.attempts() > 1 ? isAnyAvailable : () -> false));
    Router router = new Router(nodes, wire.name(), tokens, platform);
    Bulkhead entrance = new Bulkhead(way(router), bulkhead, platform);
    Calls calls =
        new Calls(
            new SharedWatches(new Measured(entrance, platform.clock(), listener), platform),
            platform.clock(),
            new Traces(tracer == Tracer.NONE ? platform.tracer() : tracer));
    KvClient client = new KvClient(this, wire, calls, entrance, nodes);
    listener.opened(client);
    return client;
  }

  /** What lies between the entrance and the nodes. */
  private Interceptor way(Router router) {
    boolean hedging = endpoints.size() > 1 || pool.maxConnections() > 1;
    Interceptor way =
        hedgeAfter != null && hedging
            ? new Hedge(router, hedgeAfter, platform.scheduler(), listener)
            : router;
    Retry retrying = new Retry(way, retry, platform, listener);
    Interceptor strict =
        sessions ? new Sessions(retrying, router::ownerOf, platform, listener) : retrying;
    return new EventualCalls(strict, retrying, router, platform.scheduler());
  }
}
