package dev.quoin.kv.bench.transports;

import dev.quoin.kv.bench.BenchCommand;
import dev.quoin.kv.bench.OutputOptions;
import dev.quoin.kv.bench.ProcessOptions;
import dev.quoin.kv.bench.Quantities;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.server.dispatch.DispatchOptions;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kv bench transports}: parses the options and runs a {@link TransportComparison}. */
@Command(
    name = "transports",
    description = {
      "Compares protocols, execution models and engines over sockets, and optionally Redis.",
      "Each server runs in a separate process on this machine, and this process generates the load."
    },
    footer =
        """

        Each connection runs a closed loop: it sends --pipeline requests, and waits
        for all responses before it sends more. The node syncs its writes.\
        """)
public final class TransportsCommand extends BenchCommand {
  private static final List<String> ENGINES = List.of("mmap", "rocks", "lmdb");

  @Option(
      names = "--quick",
      description = "Run for under a minute, with short measurements, fewer loads and one round.")
  boolean quick;

  @Option(
      names = "--wires",
      split = ",",
      description = "Protocols: native, resp, json, grpc or all (default: all).")
  List<String> protocols = List.of("all");

  @Option(
      names = "--models",
      split = ",",
      description =
          "Execution models: event-loop, pool, work-stealing, thread-per-request, adaptive or all"
              + " (default: pool).")
  List<String> models = List.of("pool");

  @Option(
      names = "--engines",
      split = ",",
      description = "Storage engines: mmap, rocks, lmdb or all (default: mmap).")
  List<String> engines = List.of("mmap");

  @Option(
      names = "--operations",
      split = ",",
      description = "Operations: get, set or all (default: all).")
  List<String> operationNames = List.of("all");

  @Option(
      names = "--connections",
      split = ",",
      description = "Numbers of concurrent connections (default: 1,50,256; quick: 1,50).")
  List<Integer> connections = List.of(1, 50, 256);

  @Option(
      names = "--pipeline",
      split = ",",
      description =
          "Numbers of requests that a connection sends before it waits for responses (default:"
              + " 1,16).")
  List<Integer> pipelines = List.of(1, 16);

  @Option(
      names = "--redis",
      paramLabel = "HOST:PORT",
      description =
          "A running Redis server to compare with. Overwrites keys that start with 'key:'.")
  @Nullable String redis;

  @Option(names = "--keys", description = "Number of keys (default: 100000; quick: 10000).")
  int keys = 100_000;

  @Option(
      names = "--value-bytes",
      converter = Quantities.InBytes.class,
      description = "Value size in bytes (default: 1024).")
  int valueBytes = 1024;

  @Option(
      names = "--seconds",
      converter = Quantities.InSeconds.class,
      description = "Measurement time of each load, in seconds (default: 5; quick: 0.5).")
  double seconds = 5;

  @Option(
      names = "--warmup",
      converter = Quantities.InSeconds.class,
      description = "Warm-up time before each measurement, in seconds (default: 1; quick: 0.2).")
  double warmup = 1;

  @Option(names = "--repeats", description = "Number of interleaved rounds (default: 3; quick: 1).")
  int repeats = 3;

  @Option(
      names = "--client-threads",
      description = "Number of load generator event loop threads per protocol (default: 1).")
  int clientThreads = 1;

  @Mixin final ProcessOptions process = new ProcessOptions();

  @Mixin final OutputOptions output = new OutputOptions();

  @Option(names = "--seed", description = "Seed for the random values (default: 1).")
  long seed = 1;

  List<Operation> operations = List.of();
  @Nullable Endpoint redisEndpoint;

  @Override
  public Integer call() throws InterruptedException {
    if (quick) {
      connections = givenOr("--connections", connections, List.of(1, 50));
      keys = givenOr("--keys", keys, 10_000);
      seconds = givenOr("--seconds", seconds, 0.5);
      warmup = givenOr("--warmup", warmup, 0.2);
      repeats = givenOr("--repeats", repeats, 1);
    }
    validate();
    protocols = select("--wires", protocols, TransportComparison.PROTOCOLS);
    models = select("--models", models, DispatchOptions.MODELS);
    engines = select("--engines", engines, ENGINES);
    connections = connections.stream().distinct().toList();
    pipelines = pipelines.stream().distinct().toList();
    operations =
        select("--operations", operationNames, List.of("get", "set")).stream()
            .map(name -> Operation.valueOf(name.toUpperCase(Locale.ROOT)))
            .toList();
    redisEndpoint = redis == null ? null : endpoint("--redis", redis, 6379);
    return measure(new TransportComparison(this, this::progress)::run);
  }

  private void validate() {
    output.validate(this);
    for (int each : connections) {
      checkRange("--connections", each, 1, 4096);
    }
    for (int each : pipelines) {
      checkRange("--pipeline", each, 1, 1024);
    }
    checkRange("--keys", keys, 1, 10_000_000);
    checkRange("--value-bytes", valueBytes, 1, 1 << 20);
    check(seconds > 0 && seconds <= 3600, "--seconds: %s (expected: > 0, <= 3600)", seconds);
    check(warmup >= 0 && warmup <= 3600, "--warmup: %s (expected: 0 to 3600)", warmup);
    check(repeats >= 1, "--repeats: %s (expected: >= 1)", repeats);
    checkRange("--client-threads", clientThreads, 1, 64);
    process.validate(this);
  }

  /**
   * Returns the number of connections used for ratios: 50 if it is among {@code connections},
   * otherwise the largest.
   */
  int referenceConnections() {
    return connections.contains(50) ? 50 : Collections.max(connections);
  }

  /** Returns the largest number of requests that any closed loop has in flight. */
  int maxInFlight() {
    return Collections.max(connections) * Collections.max(pipelines);
  }
}
