package dev.quoin.kv.testkit.simulation.internal;

import dev.quoin.kv.cluster.shard.replica.ExecutionListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.tck.reference.LoopbackTransport;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The time, randomness, network and trace that all nodes and clients of a simulation share. */
public final class World {
  static final String HOST = "localhost";

  /** The minimum latency of a message; {@link #MAX_LATENCY_NANOS} is the maximum. */
  private static final int MIN_LATENCY_NANOS = 50_000;

  private static final int MAX_LATENCY_NANOS = 400_000;

  private final SplittableRandom random;
  private final VirtualTime time;
  private final Trace trace;
  private final Links links;
  private final LoopbackTransport network;
  private final Invariants invariants;
  private final Map<Endpoint, String> names = new HashMap<>();
  private final RequestFaults clientFaults = new RequestFaults(this);
  private final RequestFaults peerFaults = new RequestFaults(this);
  private final PeerExchanges peerExchanges = new PeerExchanges(peerFaults);
  private @Nullable Reach reach;
  private boolean expectsDifferences;
  private long ticks;
  private Consumer<CallFailures.Failure> failedCalls = failure -> {};

  World(long seed) {
    this.random = new SplittableRandom(seed);
    this.time = new VirtualTime(random.nextLong());
    this.trace = new Trace(time);
    this.links = new Links(random.split());
    this.invariants = new Invariants(trace);
    SplittableRandom distances = random.split();
    Platform platform = time.platform();
    this.network =
        LoopbackTransport.in(
            platform.withScheduler(
                new Scheduler() {
                  @Override
                  public void execute(Runnable task) {
                    schedule(
                        task,
                        Duration.ofNanos(distances.nextInt(MIN_LATENCY_NANOS, MAX_LATENCY_NANOS)));
                  }

                  @Override
                  public Cancellable schedule(Runnable task, Duration delay) {
                    return time.schedule(task, delay);
                  }
                }));
  }

  public SplittableRandom random() {
    return random;
  }

  public VirtualTime time() {
    return time;
  }

  public Trace trace() {
    return trace;
  }

  public Links links() {
    return links;
  }

  public LoopbackTransport network() {
    return network;
  }

  public RequestFaults clientFaults() {
    return clientFaults;
  }

  public RequestFaults peerFaults() {
    return peerFaults;
  }

  PeerExchanges peerExchanges() {
    return peerExchanges;
  }

  /** Records in {@code other} what the replicas execute from now on. */
  public void measure(Reach other) {
    reach = other;
  }

  ExecutionListener newExecutionListener() {
    Set<Object> executed = new HashSet<>();
    return (entries, results) -> {
      if (reach != null) {
        reach.record(entries, results, executed);
      }
    };
  }

  /**
   * Records that a fault has made replicas differ, so that finding a difference is no violation.
   */
  public void expectDifferences() {
    expectsDifferences = true;
  }

  boolean expectsDifferences() {
    return expectsDifferences;
  }

  /** Returns the next value of the logical clock that orders calls and responses. */
  public long tick() {
    return ++ticks;
  }

  /** Passes the later failures of the workloads' calls to a judge. By default, all are accepted. */
  public void onFailedCall(Consumer<CallFailures.Failure> judge) {
    failedCalls = judge;
  }

  public void callFailed(CallFailures.Failure failure) {
    failedCalls.accept(failure);
  }

  public CallDeadlines deadlines() {
    return new CallDeadlines(this);
  }

  public Invariants invariants() {
    return invariants;
  }

  void name(Endpoint endpoint, String node) {
    names.put(endpoint, node);
  }

  public String nameAt(Endpoint endpoint) {
    return names.getOrDefault(endpoint, endpoint.toString());
  }

  /** Reports an unexpected exception as a violation. */
  public void defect(Throwable error) {
    invariants.broken("a task threw", error);
  }
}
