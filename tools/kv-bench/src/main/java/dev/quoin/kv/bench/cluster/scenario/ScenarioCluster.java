package dev.quoin.kv.bench.cluster.scenario;

import dev.quoin.kv.bench.cluster.local.LocalCluster;
import dev.quoin.kv.bench.cluster.local.NodeOptions;
import dev.quoin.kv.bench.cluster.store.QuoinStore;
import dev.quoin.kv.bench.load.Payload;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.Machine;
import dev.quoin.kv.bench.run.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A temporary cluster of three local nodes, with a client and a load generator for it.
 *
 * @param header a mutable report header that describes the machine, the nodes and the data
 */
public record ScenarioCluster(
    LocalCluster nodes, QuoinStore store, Runner runner, Map<String, String> header) {
  private static final int NODES = 3;
  private static final int KEYS = 10_000;
  private static final int VALUE_BYTES = 256;

  /** The work to do while the cluster is running. */
  @FunctionalInterface
  public interface Body {
    void run(ScenarioCluster cluster) throws IOException, InterruptedException;
  }

  /** Starts a cluster, runs the body, removes the cluster, and returns the report header. */
  public static Map<String, String> run(NodeOptions options, Consumer<String> progress, Body body)
      throws IOException, InterruptedException {
    try (ScratchDirectory scratch = options.scratch()) {
      Path directory = scratch.path();
      Map<String, String> header = Machine.describe(directory);
      header.put("nodes", options.describe(NODES));
      header.put("data", KEYS + " keys of 16 bytes, values of " + VALUE_BYTES + " bytes");
      progress.accept("starting " + NODES + " nodes");
      Runner runner = new Runner(new Payload(KEYS, VALUE_BYTES, 1));
      try (LocalCluster nodes = options.start(NODES, directory);
          QuoinStore store = new QuoinStore(nodes.endpoints(), 1, runner.payload())) {
        body.run(new ScenarioCluster(nodes, store, runner, header));
      }
      return header;
    }
  }
}
