package dev.quoin.kv.bench;

import dev.quoin.kv.bench.contender.ContenderKind;
import dev.quoin.kv.bench.contender.Contenders;
import dev.quoin.kv.bench.workload.Dataset;
import dev.quoin.kv.bench.workload.Floors;
import dev.quoin.kv.bench.workload.Rows;
import dev.quoin.kv.spi.storage.Durability;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kv bench engines}: parses the options and runs a {@link Comparison}. */
@Command(
    name = "engines",
    description = {
      "Compares Quoin's storage engines with the libraries they use, with other embedded stores,"
          + " and with the machine's raw I/O and memory speed.",
      "Contenders run one at a time, each in a separate process, once per round."
    })
public final class EnginesCommand extends BenchCommand {
  @Option(
      names = "--quick",
      description = "Run for about a minute, with few keys, one value size and one round.")
  boolean quick;

  @Option(names = "--keys", description = "Number of keys (default: 1000000; quick: 10000).")
  @Nullable Long keys;

  @Option(
      names = "--key-bytes",
      converter = Quantities.InBytes.class,
      description = "Key size in bytes (default: 16).")
  int keyBytes = 16;

  @Option(
      names = "--value-bytes",
      converter = Quantities.InBytes.class,
      split = ",",
      description = "Value sizes in bytes (default: 1024,100; quick: 1024).")
  @Nullable List<Integer> valueBytes;

  @Option(
      names = "--contenders",
      split = ",",
      description = "Stores to compare (default: all; --settings lists them).")
  @Nullable List<String> contenders;

  @Option(
      names = "--workloads",
      split = ",",
      description = "Workloads to run (default: all; --settings lists them).")
  @Nullable List<String> workloads;

  @Option(
      names = "--durability",
      split = ",",
      description =
          "Durability of writes: none, buffered or sync. The durable workload always uses sync"
              + " (default: buffered).")
  List<String> durabilities = List.of("buffered");

  @Option(
      names = "--threads",
      description = "Number of threads in the mixed workload (default: 8).")
  int threads = 8;

  @Option(names = "--repeats", description = "Number of interleaved rounds (default: 3; quick: 1).")
  @Nullable Integer repeats;

  @Option(
      names = "--heap",
      description = "Heap size of each process, as for -Xmx (default: 2g; quick: 512m).")
  @Nullable String heap;

  @Option(
      names = "--cap-seconds",
      converter = Quantities.InSeconds.class,
      description =
          "Time limit per workload, in seconds. If loading a store reaches the limit, the remaining"
              + " keys are written in batches (default: 60; quick: 1).")
  @Nullable Double capSeconds;

  @Option(
      names = "--data",
      description = "Directory for temporary data (default: the current directory).")
  @Nullable Path data;

  @Option(names = "--json", description = "Write all results to this file as JSON.")
  @Nullable Path json;

  @Option(names = "--chart", description = "Write a throughput chart to this file as SVG.")
  @Nullable Path chart;

  @Option(
      names = "-w",
      description =
          "Output format: simple (throughput and latency), table (all columns) or json (default:"
              + " table).")
  String format = "table";

  @Option(
      names = "--settings",
      description = "List the contenders, their settings and the workloads, then exit.")
  boolean settings;

  @Option(names = "--seed", description = "Seed for the key order and the values (default: 1).")
  long seed = 1;

  @Override
  public Integer call() throws Exception {
    Map<String, ContenderKind> kinds = Contenders.all();
    if (settings) {
      spec.commandLine().getOut().print(SettingsText.render(kinds));
      spec.commandLine().getOut().flush();
      return OK;
    }
    List<ContenderKind> chosen = chosen(kinds);
    Comparison comparison = new Comparison(kinds, chosen, plan(), this::progress);
    return comparison.run(spec.commandLine().getOut()) ? OK : UNAVAILABLE;
  }

  private Comparison.Plan plan() {
    check(keyBytes >= Dataset.MIN_KEY_BYTES, "--key-bytes: %s (expected: >= 16)", keyBytes);
    check(threads >= 1, "--threads: %s (expected: >= 1)", threads);
    List<Integer> sizes =
        valueBytes != null ? valueBytes : quick ? List.of(1024) : List.of(1024, 100);
    for (int size : sizes) {
      check(size >= Dataset.MIN_VALUE_BYTES, "--value-bytes: %s (expected: >= 24)", size);
    }
    long entries = keys != null ? keys : quick ? 10_000 : 1_000_000;
    check(entries >= 100, "--keys: %s (expected: >= 100)", entries);
    int rounds = repeats != null ? repeats : quick ? 1 : 3;
    check(rounds >= 1, "--repeats: %s (expected: >= 1)", rounds);
    check(
        List.of("simple", "table", "json").contains(format),
        "-w: %s (expected: simple, table or json)",
        format);
    List<String> all = new ArrayList<>(new TreeSet<>(Rows.WORKLOADS.keySet()));
    List<String> requested = workloads != null ? workloads : all;
    for (String workload : requested) {
      check(all.contains(workload), "--workloads: %s (expected: some of " + all + ")", workload);
    }
    return new Comparison.Plan(
        entries,
        keyBytes,
        sizes,
        durabilities.stream().map(this::durability).toList(),
        threads,
        requested,
        rounds,
        heap != null ? heap : quick ? "512m" : "2g",
        capSeconds != null ? capSeconds : quick ? 1.0 : 60,
        quick ? 0.3 : 5,
        quick ? Math.min(entries, 2_000) : Math.min(entries, 50_000),
        seed,
        data,
        json,
        chart,
        format);
  }

  private Durability durability(String name) {
    try {
      return Durability.valueOf(name.toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException e) {
      throw usage("--durability: " + name + " (expected: none, buffered or sync)");
    }
  }

  private List<ContenderKind> chosen(Map<String, ContenderKind> kinds) {
    if (contenders == null) {
      return List.copyOf(kinds.values());
    }
    List<ContenderKind> chosen = new ArrayList<>();
    for (String name : contenders) {
      ContenderKind kind = kinds.get(name);
      if (kind == null && !name.equals(Floors.NAME)) {
        throw usage("--contenders: " + name + " (expected: some of " + kinds.keySet() + ")");
      }
      if (kind != null) {
        chosen.add(kind);
      }
    }
    return chosen;
  }

  /** Renders the output of {@code --settings}: the contenders, their settings and the workloads. */
  private static final class SettingsText {

    static String render(Map<String, ContenderKind> kinds) {
      StringBuilder text = new StringBuilder();
      for (ContenderKind kind : kinds.values()) {
        text.append(
            String.format(
                "%s (%s, %s)%n  %s%n",
                kind.name(),
                kind.role().name().toLowerCase(Locale.ROOT),
                kind.ordered() ? "ordered" : "unordered",
                kind.settings()));
        for (Durability durability : Durability.values()) {
          text.append(
              String.format(
                  "  %-9s %s%n", durability, kind.durabilities().getOrDefault(durability, "—")));
        }
      }
      text.append(String.format("%nworkloads and the rows they report:%n"));
      new TreeMap<>(Rows.WORKLOADS)
          .forEach(
              (name, rows) ->
                  text.append(String.format("  %-10s %s%n", name, String.join(", ", rows))));
      return text.toString();
    }
  }
}
