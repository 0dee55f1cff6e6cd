package dev.quoin.kv.bench.torture;

import dev.quoin.kv.bench.cluster.local.LocalCluster;
import dev.quoin.kv.bench.run.ChildProcess;
import dev.quoin.kv.bench.run.Directories;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.tck.aging.AgingRun;
import dev.quoin.kv.tck.aging.ChildStore;
import dev.quoin.kv.tck.aging.Footprint;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Runs the aging kit's workload at full size, in real time and with default settings. */
record Aging(AgingOptions options, String engine, String heap) {
  /** Allows for a few segments or write buffers of the default size. */
  private static final Footprint EMBEDDED =
      new Footprint(256L << 20, 16 << 20, 16 << 20, 32, 16, 32);

  /** A node also fills its log and its change history up to their limits. */
  private static final Footprint NODE = new Footprint(1L << 30, 64 << 20, 0, 256, 64, 256);

  /** Returns whether the run passed. If it did not, its files stay under {@code data}. */
  boolean run(Path data, PrintWriter out) throws IOException, InterruptedException {
    Consumer<String> report =
        line -> {
          out.println(line);
          out.flush();
        };
    Path directory = Directories.temporary(data);
    report.accept(
        "%s, engine %s, heap %s: --keys=%s %s"
            .formatted(
                options.cluster ? "3 nodes" : "embedded",
                engine,
                heap,
                options.steps(),
                String.join(" ", options.arguments())));
    List<String> violations =
        options.cluster ? ageCluster(directory, report) : ageEmbedded(directory, report);
    violations.forEach(violation -> report.accept("violation: " + violation));
    if (violations.isEmpty()) {
      report.accept("no violation");
      Directories.remove(directory);
    } else {
      report.accept("the data and logs are in " + directory);
    }
    return violations.isEmpty();
  }

  private List<String> ageEmbedded(Path directory, Consumer<String> report)
      throws IOException, InterruptedException {
    List<String> command = ChildProcess.command(heap);
    command.addAll(
        List.of(AgingMain.class.getName(), engine, directory.resolve("store").toString()));
    command.addAll(options.arguments());
    Path log = directory.resolve("store.log");
    try (ChildStore store = new ChildStore(command, log)) {
      List<String> violations =
          new AgingRun(options.steps(), options.killAfter, EMBEDDED).run(store, report);
      if (violations.isEmpty()) {
        Files.readAllLines(log, StandardCharsets.ISO_8859_1)
            .forEach(line -> report.accept("log: " + line));
      }
      return violations;
    }
  }

  private List<String> ageCluster(Path directory, Consumer<String> report)
      throws IOException, InterruptedException {
    try (LocalCluster nodes = LocalCluster.start(3, engine, heap, List.of(), directory);
        KvClient client =
            KvClient.builder()
                .transport(NettyTransport.client())
                .endpoints(nodes.endpoints().toArray(String[]::new))
                .timeout(Duration.ofSeconds(30))
                .build()) {
      return new AgingRun(options.steps(), options.killAfter, NODE)
          .run(new AgingCluster(nodes, client, options), report);
    }
  }
}
