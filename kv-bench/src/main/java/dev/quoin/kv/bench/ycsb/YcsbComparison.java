package dev.quoin.kv.bench.ycsb;

import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.bench.report.Report;
import dev.quoin.kv.bench.workload.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Runs each YCSB workload on every store, and reports the round with the median throughput. */
final class YcsbComparison {
  /** In a property value, stands for a directory that is recreated for each load phase. */
  static final String DIRECTORY = "{data}";

  private static final List<String> HEADINGS =
      List.of("workload", "store", "call", "ops/s", "calls", "p50 µs", "p95", "p99");

  private record Cell(String workload, String store) {}

  private final Map<String, Map<String, String>> stores;
  private final String heap;
  private final Path directory;
  private final Consumer<String> progress;
  private final Map<Cell, List<YcsbRun>> runs = new LinkedHashMap<>();
  private final Map<String, String> problems = new LinkedHashMap<>();
  private int loads;

  /** {@code stores} maps each store's name to properties that override those of the workload. */
  YcsbComparison(
      Map<String, Map<String, String>> stores,
      String heap,
      Path directory,
      Consumer<String> progress) {
    this.stores = stores;
    this.heap = heap;
    this.directory = directory;
    this.progress = progress;
  }

  void round(List<Mix> mixes, int seconds) throws IOException, InterruptedException {
    boolean loaded = false;
    for (Mix mix : mixes) {
      if (!loaded) {
        Directories.remove(directory.resolve("stores"));
        loads++;
        runAll("load", Map.of("dotransactions", "false"));
      }
      Map<String, String> properties = new HashMap<>(mix.properties());
      properties.put("maxexecutiontime", Integer.toString(seconds));
      // YCSB extends its key range by the expected number of inserts and redraws keys that do not
      // exist yet, so workload E needs a lower count.
      properties.put("operationcount", mix == Mix.E ? "1000000" : "1000000000");
      runAll(mix.name(), properties);
      loaded = !mix.inserts();
    }
  }

  private void runAll(String workload, Map<String, String> workloadProperties)
      throws IOException, InterruptedException {
    for (Map.Entry<String, Map<String, String>> store : stores.entrySet()) {
      String name = store.getKey();
      if (problems.containsKey(name)) {
        continue;
      }
      progress.accept(workload + ": " + name);
      Path data = Files.createDirectories(directory.resolve("stores").resolve(name));
      Map<String, String> properties = new TreeMap<>(workloadProperties);
      properties.put("workload", "site.ycsb.workloads.CoreWorkload");
      properties.put("table", "usertable" + loads);
      properties.put("hdrhistogram.percentiles", "50,95,99");
      store
          .getValue()
          .forEach((key, value) -> properties.put(key, value.replace(DIRECTORY, data.toString())));
      try {
        YcsbRun run = YcsbRun.of(properties, heap, directory.resolve("ycsb.log"));
        runs.computeIfAbsent(new Cell(workload, name), cell -> new ArrayList<>()).add(run);
      } catch (IOException e) {
        problems.put(
            name, "%s, workload %s and later: %s".formatted(name, workload, e.getMessage()));
      }
    }
  }

  boolean isComplete() {
    return problems.isEmpty();
  }

  String report(Map<String, String> header) {
    List<List<String>> table = new ArrayList<>(List.of(HEADINGS));
    runs.forEach(
        (cell, rounds) -> {
          YcsbRun median =
              rounds.stream()
                  .sorted(Comparator.comparingDouble(YcsbRun::rate))
                  .toList()
                  .get((rounds.size() - 1) / 2);
          String rate = Numbers.count(median.rate());
          for (String call : median.operations()) {
            table.add(
                List.of(
                    cell.workload(),
                    cell.store(),
                    call.toLowerCase(Locale.ROOT),
                    rate,
                    Numbers.count(median.calls(call)),
                    Numbers.digits(median.micros(call, 50)),
                    Numbers.digits(median.micros(call, 95)),
                    Numbers.digits(median.micros(call, 99))));
            rate = "";
          }
        });
    return new Report(header)
        .title("workloads (ops/s covers all calls of a workload)")
        .table(table, 3, true)
        .problems(List.copyOf(problems.values()))
        .toString();
  }
}
