package dev.quoin.kv.bench.torture;

import dev.quoin.kv.bench.cluster.local.LocalCluster;
import dev.quoin.kv.bench.cluster.local.Recovery;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.aging.AgingSubject;
import dev.quoin.kv.tck.aging.AgingWorkload;
import dev.quoin.kv.tck.aging.Footprint;
import dev.quoin.kv.tck.aging.ProcessProbe;
import dev.quoin.kv.tck.aging.Steps;
import dev.quoin.kv.tck.aging.Timing;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A cluster that ages. Its footprint is the maximum over its nodes, and all crash at once. */
final class AgingCluster implements AgingSubject {
  private final LocalCluster nodes;
  private final KvClient client;
  private final AgingWorkload workload;
  private final Steps writers;
  private final int pauseMillis;

  AgingCluster(LocalCluster nodes, KvClient client, AgingOptions options) {
    this.nodes = nodes;
    this.client = client;
    this.workload =
        new AgingWorkload(
            options.shape(),
            client,
            name -> client.admin().createKeyspace(name, "default", RouteRule.whole()),
            client.admin()::dropKeyspace);
    this.writers = new Steps(options.threads(), () -> {});
    this.pauseMillis = options.pauseMillis;
  }

  @Override
  public void load() throws InterruptedException {
    workload.load(writers);
  }

  @Override
  public Timing run(long from, long to) throws InterruptedException {
    return workload.run(writers, from, to);
  }

  @Override
  public Footprint inspect(long steps) throws IOException, InterruptedException {
    Thread.sleep(pauseMillis);
    List<Footprint> footprints = new ArrayList<>();
    for (String node : nodes.nodes()) {
      if (!nodes.isRunning(node)) {
        throw new AssertionError("node " + node + " has exited; see cluster.log");
      }
      footprints.add(new ProcessProbe(nodes.pid(node), nodes.directory(node)).footprint());
    }
    workload.check(steps);
    return footprints.stream().reduce(Footprint::max).orElseThrow();
  }

  @Override
  public Duration crash() throws IOException, InterruptedException {
    nodes.nodes().forEach(nodes::kill);
    long began = System.nanoTime();
    for (String node : nodes.nodes()) {
      nodes.restart(node);
    }
    try {
      Recovery.await(client.admin());
    } catch (IOException e) {
      throw new AssertionError(e.getMessage(), e);
    }
    return Duration.ofNanos(System.nanoTime() - began);
  }
}
