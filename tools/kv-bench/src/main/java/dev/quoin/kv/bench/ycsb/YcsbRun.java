package dev.quoin.kv.bench.ycsb;

import dev.quoin.kv.bench.run.ChildProcess;
import dev.quoin.kv.bench.run.Label;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The metrics from one run of the YCSB client in a child process. */
final class YcsbRun {
  private static final Pattern METRIC_LINE =
      Pattern.compile("^\\[((?:Intended-)?[A-Z-]+)], ([^,]+), ([0-9.E]+)$", Pattern.MULTILINE);
  private static final String RETURN = "Return=";

  private final Map<String, Double> metrics = new HashMap<>();
  private final List<String> operations = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();

  private YcsbRun(String output) {
    for (Matcher line = METRIC_LINE.matcher(output); line.find(); ) {
      String operation = line.group(1);
      String name = line.group(2);
      metrics.put(operation + name, Double.parseDouble(line.group(3)));
      if (name.equals("Operations") && !operation.endsWith("CLEANUP")) {
        operations.add(operation);
      } else if (name.startsWith(RETURN) && !name.equals(RETURN + "OK")) {
        failures.add(
            "%s %s calls returned %s"
                .formatted(line.group(3), operation, name.substring(RETURN.length())));
      }
    }
    Collections.sort(operations);
  }

  /**
   * Runs the client to its end, and returns one result for each kind of call.
   *
   * @throws IOException if a call or a thread failed, which YCSB's exit code does not reflect
   */
  static List<Result> of(Map<String, String> properties, String heap, Path log)
      throws IOException, InterruptedException {
    List<String> command = ChildProcess.command(heap);
    command.add(YcsbMain.class.getName());
    properties.forEach((name, value) -> command.addAll(List.of("-p", name + "=" + value)));
    Files.deleteIfExists(log);
    try (ChildProcess client = ChildProcess.start(command, Map.of(), log)) {
      byte[] output = client.process().getInputStream().readAllBytes();
      int code = client.process().waitFor();
      // YCSB and its bindings print errors on either stream.
      Files.write(log, output, StandardOpenOption.APPEND);
      YcsbRun run = new YcsbRun(new String(output, StandardCharsets.UTF_8));
      int threads = Integer.parseInt(properties.getOrDefault("threadcount", "1"));
      if (!run.failures.isEmpty()
          || run.operations.isEmpty()
          || code != 0
          || (run.metric("CLEANUP", "Operations") != threads
              && run.metric("Intended-CLEANUP", "Operations") != threads)) {
        throw new IOException(
            "%s: %s"
                .formatted(
                    run.failures.isEmpty() ? "YCSB exited early" : String.join(", ", run.failures),
                    client.tail()));
      }
      return run.operations.stream().map(run::result).toList();
    }
  }

  private Result result(String operation) {
    return Result.EMPTY
        .with(Map.of(Label.CALL, operation.toLowerCase(Locale.ROOT)))
        .with(Metric.RATE, metric("OVERALL", "Throughput(ops/sec)"))
        .with(Metric.MEASURED, metric(operation, "Operations"))
        .with(Metric.P50, metric(operation, "50thPercentileLatency(us)"))
        .with(Metric.P95, metric(operation, "95thPercentileLatency(us)"))
        .with(Metric.P99, metric(operation, "99thPercentileLatency(us)"));
  }

  private double metric(String operation, String name) {
    return metrics.getOrDefault(operation + name, Double.NaN);
  }
}
