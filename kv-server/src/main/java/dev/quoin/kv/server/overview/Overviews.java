package dev.quoin.kv.server.overview;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.core.RequestService;
import dev.quoin.kv.spi.message.ClusterStatus;
import dev.quoin.kv.spi.message.Overview;
import dev.quoin.kv.spi.message.Overview.NodeState;
import dev.quoin.kv.spi.message.Overview.SlowCall;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes {@link Request.GetOverview}. In a cluster it collects a report from every node, so any
 * node can describe the whole cluster. Thread-safe.
 */
public final class Overviews implements AutoCloseable {
  /** How long to wait for another node's report. A healthy node responds almost immediately. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private static final int SLOWEST = 20;

  /**
   * The sources of the local node's report.
   *
   * @param facts its {@code Describe} response
   * @param endpoints its client endpoints, by transport name
   * @param cluster null for a standalone node
   */
  public record Self(
      String name,
      Supplier<Map<String, String>> facts,
      Supplier<Map<String, Endpoint>> endpoints,
      RequestCounts counts,
      Supplier<List<SlowCall>> slowest,
      @Nullable Cluster cluster) {}

  private final Self self;
  private final Platform platform;
  private final TrafficLog traffic;
  private final TrafficSum sum;

  private Overviews(Self self, Platform platform) {
    this.self = self;
    this.platform = platform;
    this.traffic = new TrafficLog(platform, self.counts()::totals);
    this.sum = new TrafficSum(self.counts().boundNanos());
  }

  /** Starts sampling the request counters and serving reports to other nodes. */
  public static Overviews start(Self self, Platform platform) {
    Overviews overviews = new Overviews(self, platform);
    overviews.traffic.sample();
    Cluster cluster = self.cluster();
    if (cluster != null) {
      cluster.reports(() -> overviews.report().encode());
    }
    return overviews;
  }

  private NodeReport report() {
    Cluster cluster = self.cluster();
    List<ReplicaStatus> replicas = cluster == null ? List.of() : cluster.replicas();
    return new NodeReport(self.facts().get(), replicas, traffic.steps(), self.slowest().get());
  }

  /** Responds with the overview, once the other nodes have reported or timed out. */
  public void answer(RequestService.Caller caller) {
    Cluster cluster = self.cluster();
    if (cluster == null) {
      caller.answer(new Response.Told(standaloneOverview()));
      return;
    }
    CatalogState catalog = cluster.catalog();
    ShardMap map = cluster.shardMap();
    Map<String, CompletableFuture<Fetched>> pending = new TreeMap<>();
    for (String node : map.nodes().keySet()) {
      pending.put(node, node.equals(self.name()) ? localReport() : fetchReport(cluster, node));
    }
    var _ =
        CompletableFuture.allOf(pending.values().toArray(CompletableFuture[]::new))
            .thenRunAsync(
                () -> {
                  Map<String, Fetched> answers = new TreeMap<>();
                  pending.forEach((node, answer) -> answers.put(node, answer.join()));
                  caller.answer(new Response.Told(overview(map, catalog, answers)));
                },
                platform.scheduler()::execute)
            .exceptionally(failure -> {
              caller.fail(failure);
              return null;
            });
  }

  /** A node's report, or the reason why it could not be fetched. */
  private record Fetched(@Nullable NodeReport report, String failure) {}

  private CompletableFuture<Fetched> localReport() {
    return CompletableFuture.completedFuture(new Fetched(report(), ""));
  }

  private CompletableFuture<Fetched> fetchReport(Cluster cluster, String node) {
    long deadline = platform.clock().nanos() + TIMEOUT.toNanos();
    CompletableFuture<Bytes> pending = cluster.report(node, deadline);
    return pending
        .thenApply(bytes -> new Fetched(NodeReport.decode(bytes), ""))
        .exceptionally(failure -> new Fetched(null, reason(failure)));
  }

  private static String reason(Throwable failure) {
    Throwable cause = failure.getCause();
    return String.valueOf((cause == null ? failure : cause).getMessage());
  }

  private Overview standaloneOverview() {
    NodeReport report = report();
    ShardMap.Node node = new ShardMap.Node(self.name(), self.endpoints().get());
    ShardMap map = new ShardMap("", 0, Map.of(node.name(), node), Map.of(), Map.of());
    return overview(map, CatalogState.EMPTY, Map.of(node.name(), new Fetched(report, "")));
  }

  private Overview overview(ShardMap map, CatalogState catalog, Map<String, Fetched> answers) {
    Map<String, Optional<List<ReplicaStatus>>> replicas = new TreeMap<>();
    List<Overview.Node> nodes = new ArrayList<>();
    List<List<TrafficLog.Step>> steps = new ArrayList<>();
    List<SlowCall> slowest = new ArrayList<>();
    answers.forEach((name, answer) -> {
      NodeReport report = answer.report();
      replicas.put(name, Optional.ofNullable(report).map(NodeReport::replicas));
      NodeState state = state(catalog.nodes().get(name));
      if (report == null) {
        nodes.add(new Overview.Node(name, state, answer.failure(), Map.of(), null));
        return;
      }
      List<Overview.Traffic> nodeTraffic = sum.of(List.of(report.steps()));
      Overview.Traffic latest = nodeTraffic.isEmpty() ? null : nodeTraffic.getLast();
      nodes.add(new Overview.Node(name, state, "", report.facts(), latest));
      steps.add(report.steps());
      report.slowest().forEach(call -> slowest.add(call.at(name)));
    });
    slowest.sort(Comparator.comparingLong(SlowCall::nanos).reversed());
    return new Overview(
        self.name(),
        ClusterStatus.of(map, replicas),
        nodes,
        sum.of(steps),
        slowest.subList(0, Math.min(SLOWEST, slowest.size())));
  }

  private static NodeState state(CatalogState.@Nullable Node node) {
    if (node == null) {
      return NodeState.UP;
    }
    return switch (node.state()) {
      case JOINING -> NodeState.JOINING;
      case UP -> NodeState.UP;
      case DRAINING, REMOVED -> NodeState.DRAINING;
    };
  }

  @Override
  public void close() {
    traffic.close();
  }
}
