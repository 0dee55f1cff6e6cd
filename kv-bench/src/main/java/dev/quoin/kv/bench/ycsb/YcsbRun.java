package dev.quoin.kv.bench.ycsb;

import dev.quoin.kv.bench.ChildProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The metrics from one run of the YCSB client in a child process. */
final class YcsbRun {
  private static final Pattern METRIC_LINE =
      Pattern.compile("^\\[([A-Z-]+)], ([^,]+), ([0-9.E]+)$", Pattern.MULTILINE);
  private static final String RETURN = "Return=";

  private final Map<String, Double> metrics = new HashMap<>();
  private final List<String> operations = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();

  YcsbRun(String output) {
    for (Matcher line = METRIC_LINE.matcher(output); line.find(); ) {
      String operation = line.group(1);
      String name = line.group(2);
      metrics.put(operation + name, Double.parseDouble(line.group(3)));
      if (name.equals("Operations") && !operation.equals("CLEANUP")) {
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
   * Runs the client and waits for it to exit.
   *
   * @throws IOException if a call or a thread failed, which YCSB's exit code does not reflect
   */
  static YcsbRun of(Map<String, String> properties, String heap, Path log)
      throws IOException, InterruptedException {
    List<String> command = ChildProcess.command(heap);
    command.add("site.ycsb.Client");
    properties.forEach((name, value) -> command.addAll(List.of("-p", name + "=" + value)));
    Process client =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      client.waitFor();
    } finally {
      client.destroyForcibly();
    }
    YcsbRun run = new YcsbRun(new String(Files.readAllBytes(log), StandardCharsets.UTF_8));
    if (!run.failures.isEmpty()
        || run.operations.isEmpty()
        || run.calls("CLEANUP") != Integer.parseInt(properties.getOrDefault("threadcount", "1"))) {
      throw new IOException(
          "%s: %s"
              .formatted(
                  run.failures.isEmpty() ? "YCSB exited early" : String.join(", ", run.failures),
                  ChildProcess.tail(log)));
    }
    return run;
  }

  double rate() {
    return metric("OVERALL", "Throughput(ops/sec)");
  }

  List<String> operations() {
    return operations;
  }

  double calls(String operation) {
    return metric(operation, "Operations");
  }

  double micros(String operation, int percentile) {
    return metric(operation, percentile + "thPercentileLatency(us)");
  }

  private double metric(String operation, String name) {
    return metrics.getOrDefault(operation + name, Double.NaN);
  }
}
