package dev.quoin.kv.bench.engines;

import dev.quoin.kv.bench.BenchCommand;
import dev.quoin.kv.bench.EngineOptions;
import dev.quoin.kv.bench.OutputOptions;
import dev.quoin.kv.bench.Quantities;
import dev.quoin.kv.bench.contender.ContenderKind;
import dev.quoin.kv.bench.contender.ContenderKind.Role;
import dev.quoin.kv.bench.contender.Contenders;
import dev.quoin.kv.bench.report.Html;
import dev.quoin.kv.bench.run.ScratchDirectory;
import dev.quoin.kv.bench.workload.Dataset;
import dev.quoin.kv.bench.workload.DumpData;
import dev.quoin.kv.bench.workload.Floors;
import dev.quoin.kv.bench.workload.GeneratedData;
import dev.quoin.kv.bench.workload.Mix;
import dev.quoin.kv.bench.workload.Row;
import dev.quoin.kv.bench.workload.RunPlan;
import dev.quoin.kv.bench.workload.ValueSizes;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.EngineLimits;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kv bench engines}: parses the options and runs an {@link EngineComparison}. */
@Command(
    name = "engines",
    description = {
      "Compares storage engines through Kv with default settings, and names the best for each"
          + " workload. Engines on KV_CLASSPATH are included.",
      "--mix, --distribution, --duration and --rate describe your own workload, which then runs"
          + " alone unless --workloads names others.",
      "Every write is read back, and every value is verified. Exits with 3 if a store fails, returns a wrong value or falls behind --rate."
    },
    footer =
        """

        Workloads:
          seqput, put   Writes every key once to an empty store, in key order or in
                        random order.
          get, miss     Reads keys of the compacted store in another random order, or
                        absent keys that sort between them.
          scan          Scans all entries after the random-order load, compacts, and
                        scans again.
          short-scan    Reads 20 entries from a random key on.
          queue         Puts a last entry, scans from the beginning for the first, and
                        deletes it, with 100 entries waiting. This shows what deleted
                        entries cost a scan.
          after-writes  Reads two keys with getAll, or scans 20 entries, each time
                        after a batch of 50 overwrites. Only the reads are timed.
                        Peers and --direct use two gets instead of getAll.
          delete        Deletes up to half of the keys, in random order. A faster
                        engine has overwritten more entries before.
          mixed         Random calls on a newly loaded and compacted store: by default
                        80%% gets and 20%% puts; see --mix. A put overwrites a key, an
                        insert adds one, and a scan reads 1 to 100 entries.
          a to f        The mixes of YCSB, which run only if --workloads names them.
                        a: get=50,put=50     b: get=95,put=5      c: get=100
                        d: get=95,insert=5   e: scan=95,insert=5  f: get=50,rmw=50
                        d reads the latest keys, and the others are zipfian.
          batch         Writes batches of ten keys. Throughput counts keys, and
                        latency is per batch.
          durable       Puts with SYNC, from 1 or 64 threads.
          overwrite     Overwrites every key up to three times and compacts, while one
                        thread reads.
          reopen        Opens a cleanly closed store, and reads one value.
          aged          Writes every key four times, in runs of 50 adjacent keys, and
                        measures disk and memory. Then halts the process, and times
                        the recovery with a warm page cache. Skipped if the writes
                        take too long.
          cold          Gets, skewed gets, overwrites and a scan of data that is three
                        times as large as the memory, with the bytes read for each. It
                        needs at least 3 GiB of data, and fills the rest of the memory
                        with its heap, so it runs only if --workloads names it.

        Columns of --details:
          p50 to max    Latency in microseconds.
          B/op, beyond  Bytes allocated per operation, with and without the returned
                        value.
          gc, cpu       The share of time in GC pauses, and the CPU time of the
                        process per operation.
          floor         Throughput relative to the machine's baseline.
          flush ms      The sync after the workload, which the throughput excludes.
          time ms       The duration of a single long operation, such as a scan or a
                        compaction.
          disk/live     Disk space per byte of live data.
          written/put   What the process writes to the disk per byte that is put.
          read KiB      What the process reads from the disk per operation.
          idx B/key     Index memory per key.\
        """)
public final class EnginesCommand extends BenchCommand {
  private static final double DEFAULT_SECONDS = 600;
  private static final double QUICK_SECONDS = 114;

  @Option(
      names = "--quick",
      description =
          "Run for up to two minutes, with few keys and short workloads. Names only clear winners.")
  boolean quick;

  @Option(
      names = "--dump",
      paramLabel = "FILE",
      description = "Use the entries of a file that kv load can read, instead of generated ones.")
  @Nullable Path dump;

  @Option(
      names = "--format",
      description = "Format of the dump: tsv, csv or json (default: as for kv load).")
  @Nullable String dumpFormat;

  @Mixin final MixOptions mixOptions = new MixOptions();
  @Mixin final EngineOptions engineOptions = new EngineOptions();

  @Option(
      names = "--peers",
      description = "Also measure raw RocksDB and LMDB, and other embedded stores.")
  boolean peers;

  @Option(
      names = "--direct",
      description =
          "Call the engines through the storage SPI, without Kv, as the peers are called.")
  boolean direct;

  @Option(
      names = "--contenders",
      split = ",",
      description =
          "Stores to compare, or all. ENGINE:LABEL is a further copy of an engine (default: the engines; --settings lists them).")
  @Nullable List<String> contenders;

  @Option(
      names = "--workloads",
      split = ",",
      description =
          "Workloads to run (default: all, which excludes cold and a to f; --settings lists them).")
  List<String> workloads = List.of("all");

  @Option(
      names = "--keys",
      description = "Number of keys (default: 300000; quick: 10000; with --dump: all).")
  long keys = 300_000;

  @Option(
      names = "--key-bytes",
      converter = Quantities.InBytes.class,
      description = "Key size in bytes (default: 16).")
  int keyBytes = 16;

  @Option(
      names = "--value-bytes",
      converter = Quantities.InByteRange.class,
      split = ",",
      description = "Value sizes in bytes, or ranges of them such as 100-2KiB (default: 1024).")
  List<ValueSizes> valueBytes = List.of(ValueSizes.of(1024));

  @Option(
      names = "--durability",
      split = ",",
      description =
          "Durability of writes: none, buffered or sync. The durable workload always uses sync"
              + " (default: buffered).")
  List<String> durabilities = List.of("buffered");

  @Option(
      names = "--repeats",
      description =
          "Number of interleaved rounds (default: 3 for your own workload; otherwise up to 5, as many as fit in ten minutes, or with --quick in two).")
  int repeats = 5;

  @Option(
      names = "--heap",
      description = "Heap size of each process, as for -Xmx (default: 2g; quick: 512m).")
  String heap = "2g";

  @Option(
      names = "--jvm-option",
      paramLabel = "FLAG",
      description =
          "A further flag for the JVMs that run the stores, as in --jvm-option=-XX:MaxGCPauseMillis=50. May be repeated.")
  List<String> jvmOptions = List.of();

  @Option(
      names = "--cap-seconds",
      converter = Quantities.InSeconds.class,
      description =
          "Time limit per workload, in seconds. Loading a store may take three times as long, and then writes the remaining keys in batches (default: 1; quick: 0.1).")
  double capSeconds = 1;

  @Option(
      names = "--data",
      description = "Directory for temporary data (default: the current directory).")
  @Nullable Path data;

  @Option(
      names = "--html",
      paramLabel = "FILE",
      description = "Write a self-contained report with charts to this file.")
  @Nullable Path html;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "Write all results to this file as JSON.")
  @Nullable Path json;

  @Option(
      names = "--chart",
      paramLabel = "FILE",
      description = "Write the chart to this file as SVG.")
  @Nullable Path chart;

  @Option(
      names = "--details",
      description = "Also show latencies, baselines and ratios. Same as -w table.")
  boolean details;

  @Option(
      names = "-w",
      description =
          "Output format: summary, simple (adds latencies), table (adds all columns) or json"
              + " (default: summary).")
  String format = "summary";

  @Option(
      names = "--settings",
      description = "List the contenders, their settings and the workloads, then exit.")
  boolean settings;

  @Option(names = "--seed", description = "Seed for the key order and the values (default: 1).")
  long seed = 1;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (quick) {
      keys = givenOr("--keys", keys, 10_000L);
      heap = givenOr("--heap", heap, "512m");
      capSeconds = givenOr("--cap-seconds", capSeconds, 0.1);
    }
    if (mixOptions.describesWorkload()) {
      workloads = givenOr("--workloads", workloads, List.of(Row.MIXED.text()));
    }
    workloads = workloads.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList();
    if (hasOwnWorkload()) {
      repeats = givenOr("--repeats", repeats, 3);
    }
    validate();
    List<RunPlan> plans = plans();
    double seconds =
        hasOwnWorkload() ? givenOr("--cap-seconds", capSeconds, quick ? 2.0 : 10.0) : capSeconds;
    List<Mix> mixes = mixOptions.mixes(this, plans.getFirst().workloads(), seconds);
    // Kv limits the size of keys and values, but an engine may accept more.
    boolean oversized =
        keyBytes > EngineLimits.GUARANTEED_KEY_BYTES
            || valueBytes.stream()
                .anyMatch(sizes -> sizes.max() > EmbeddedOptions.MAX_VALUE_LIMIT_BYTES);
    Contenders registry =
        engineOptions.contenders(
            this, contenders == null ? List.of() : contenders, direct || oversized);
    if (settings) {
      return measure(out -> printSettings(registry.all(), out));
    }
    List<ContenderKind> chosen = chosen(registry);
    return measure(out -> {
      EngineReport report;
      try (ScratchDirectory scratch = ScratchDirectory.in(data)) {
        List<Job.Source> sources = sources(scratch.path());
        report =
            new EngineComparison(this, registry, chosen, plans, mixes, sources, scratch.path())
                .run(this::progress);
      }
      return print(report, out);
    });
  }

  /** Returns whether the user has described a workload, or chosen one of YCSB's. */
  boolean hasOwnWorkload() {
    return mixOptions.describesWorkload() || Row.YCSB.stream().anyMatch(row -> row.isIn(workloads));
  }

  private void validate() throws IOException {
    check(keyBytes >= GeneratedData.MIN_KEY_BYTES, "--key-bytes: %s (expected: >= 16)", keyBytes);
    check(!valueBytes.isEmpty(), "--value-bytes: %s (expected: at least one size)", valueBytes);
    for (ValueSizes sizes : valueBytes) {
      check(
          sizes.min() >= GeneratedData.MIN_VALUE_BYTES,
          "--value-bytes: %s (expected: >= 24)",
          sizes);
      check(
          sizes.min() <= sizes.max(),
          "--value-bytes: %s (expected: the smaller size first)",
          sizes);
      check(
          valueBytes.stream()
              .allMatch(other -> other.mean() != sizes.mean() || other.equals(sizes)),
          "--value-bytes: %s (expected: a mean that no other size has)",
          sizes);
    }
    check(keys >= 100, "--keys: %s (expected: >= 100)", keys);
    check(repeats >= 1, "--repeats: %s (expected: >= 1)", repeats);
    check(capSeconds >= 0.001, "--cap-seconds: %s (expected: >= 0.001)", capSeconds);
    checkHeap(heap);
    jvmOptions.forEach(flag ->
        check(
            flag.startsWith("-"), "--jvm-option: %s (expected: a flag that starts with -)", flag));
    check(
        List.of("summary", "simple", "table", "json").contains(format),
        "-w: %s (expected: summary, simple, table or json)",
        format);
    if (dumpFormat != null) {
      check(dump != null, "--format %s requires --dump", dumpFormat);
      check(
          dumpFormat.matches("(?i)tsv|csv|json"),
          "--format: %s (expected: tsv, csv or json)",
          dumpFormat);
    }
    if (dump != null) {
      check(
          Files.isReadable(dump) && !Files.isDirectory(dump),
          "--dump: %s (expected: a readable file)",
          dump);
      check(
          !givenOr("--key-bytes", true, false) && !givenOr("--value-bytes", true, false),
          "--dump %s determines the sizes; omit --key-bytes and --value-bytes",
          dump);
    }
    // Fail now, rather than after the measurements.
    for (Path file : Stream.of(html, json, chart).filter(Objects::nonNull).toList()) {
      checkWritable(file);
    }
  }

  private void checkWritable(Path file) throws IOException {
    Path existing = file.toAbsolutePath();
    while (!Files.exists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    String reason = "cannot write " + file + ": " + existing;
    check(!Files.isDirectory(file), "%s is a directory", reason);
    check(Files.exists(file) || Files.isDirectory(existing), "%s is not a directory", reason);
    check(Files.isWritable(existing), "%s is not writable", reason);
    // The path may lead to the dump only once its missing directories have been created.
    Path target = Files.exists(file) ? file : file.normalize();
    boolean isDump = dump != null && Files.exists(target) && Files.isSameFile(target, dump);
    check(!isDump, "the report would overwrite the dump %s", file);
  }

  RuntimeException tooLittleForCold(Job.Source source) {
    return usage(
        "--workloads cold: the data has %s bytes (expected: at least %s GiB); try --keys 1000000 --value-bytes 4096"
            .formatted(source.bytes(), EngineComparison.MIN_COLD_BYTES >> 30));
  }

  /** Returns the time in which rounds must fit, which is infinite if the user has planned them. */
  double limitSeconds() {
    if (givenOr("--repeats", true, false) || (hasOwnWorkload() && !quick)) {
      return Double.POSITIVE_INFINITY;
    }
    return quick ? QUICK_SECONDS : DEFAULT_SECONDS;
  }

  long heapBytes() {
    int unit = "kmg".indexOf(Character.toLowerCase(heap.charAt(heap.length() - 1))) + 1;
    return (long) (Double.parseDouble(heap.replaceAll("\\D", "")) * Math.pow(1024, unit));
  }

  /** Returns whether any output shows the machine's baselines. */
  boolean needsFloors() {
    return details
        || !format.equals("summary")
        || json != null
        || (contenders != null && contenders.contains(Floors.NAME));
  }

  private List<ContenderKind> chosen(Contenders registry) {
    Map<String, ContenderKind> kinds = registry.all();
    List<String> known = new ArrayList<>(kinds.keySet());
    known.add(Floors.NAME);
    Set<String> names = new LinkedHashSet<>();
    if (contenders != null) {
      names.addAll(select("--contenders", contenders, known));
    }
    for (ContenderKind kind : kinds.values()) {
      if (kind.role() == Role.ENGINE ? contenders == null : peers) {
        names.add(kind.name());
      }
    }
    names.addAll(registry.added());
    // A copy of an engine exists only because an option names it.
    kinds.keySet().stream().filter(name -> name.contains(":")).forEach(names::add);
    return names.stream().map(kinds::get).filter(Objects::nonNull).toList();
  }

  /** Returns one plan for each durability. */
  private List<RunPlan> plans() {
    List<String> chosen =
        new ArrayList<>(select("--workloads", workloads, List.copyOf(Row.workloads().keySet())));
    if (workloads.equals(List.of("all"))) {
      chosen.remove(EngineComparison.COLD);
      Row.YCSB.forEach(row -> chosen.remove(row.text()));
    }
    List<String> levels = durabilities.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList();
    List<RunPlan> plans = new ArrayList<>();
    for (String level : select("--durability", levels, List.of("none", "buffered", "sync"))) {
      Durability durability = Durability.valueOf(level.toUpperCase(Locale.ROOT));
      long warmupKeys = quick ? 3_000 : 10_000;
      plans.add(
          new RunPlan(
              durability,
              List.copyOf(chosen),
              warmupKeys,
              capSeconds,
              Math.min(capSeconds / 2, 5),
              seed));
      // Durable puts always use SYNC, so they run only once.
      chosen.remove("durable");
    }
    return plans;
  }

  private List<Job.Source> sources(Path scratch) throws IOException {
    if (dump == null) {
      return valueBytes.stream()
          .distinct()
          .map(size -> new Job.Source(null, keys, keyBytes, size))
          .toList();
    }
    progress("reading " + dump);
    Path converted = scratch.resolve("dump");
    try {
      DumpData.convert(
          dump,
          dumpFormat,
          givenOr("--keys", keys, Long.MAX_VALUE),
          converted,
          warning -> progress("warning: " + warning));
    } catch (UsageException e) {
      throw usage("--dump " + dump + ": " + e.getMessage());
    }
    Dataset entries = DumpData.open(converted);
    return List.of(
        new Job.Source(
            converted.toString(),
            entries.entries(),
            entries.keyBytes(),
            ValueSizes.of(entries.valueBytes())));
  }

  /** Prints and writes the reports, and returns whether the run succeeded. */
  private boolean print(EngineReport report, PrintWriter out) throws IOException {
    switch (format) {
      case "json" -> out.println(report.json());
      case "simple" -> out.print(report.report(EngineReport.NARROW));
      case "table" -> out.print(report.report(EngineReport.WIDE));
      default -> out.print(report.report(details ? EngineReport.WIDE : List.of()));
    }
    out.flush();
    if (json != null) {
      OutputOptions.write(json, report.json());
    }
    if (chart != null) {
      OutputOptions.write(chart, report.chart(report.sizes().get(0), report.durabilities().get(0)));
    }
    if (html != null) {
      OutputOptions.write(
          html, Html.render("Quoin's engine benchmark", report.report(EngineReport.WIDE)));
    }
    report.failures().forEach(failure -> progress("error: " + failure));
    return report.failures().isEmpty()
        && report.rounds().all().stream().anyMatch(result -> result.problem() == null);
  }

  private static boolean printSettings(Map<String, ContenderKind> kinds, PrintWriter out) {
    for (ContenderKind kind : kinds.values()) {
      String role = kind.role().name().toLowerCase(Locale.ROOT);
      out.printf(
          "%s (%s, %s)%n  %s%n",
          kind.name(), role, kind.ordered() ? "ordered" : "unordered", kind.settings());
      for (Durability durability : Durability.values()) {
        out.printf("  %-9s %s%n", durability, kind.durabilities().getOrDefault(durability, "—"));
      }
    }
    out.printf("%nworkloads and the rows they report:%n");
    Row.workloads()
        .forEach((name, rows) ->
            out.printf(
                "  %-10s %s%n",
                name, rows.stream().map(Row::text).collect(Collectors.joining(", "))));
    out.flush();
    return true;
  }
}
