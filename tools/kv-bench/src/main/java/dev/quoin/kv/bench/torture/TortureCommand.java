package dev.quoin.kv.bench.torture;

import dev.quoin.kv.bench.BenchCommand;
import dev.quoin.kv.bench.Quantities;
import dev.quoin.kv.bench.cluster.local.LocalCluster;
import dev.quoin.kv.cli.CommandContribution;
import dev.quoin.kv.simulation.scenario.Simulation;
import dev.quoin.kv.tck.aging.Activity;
import dev.quoin.kv.tck.aging.AgingRun;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kv torture}: parses the options and runs a fault injection test. */
@Command(
    name = "torture",
    description = {
      "Injects faults into a cluster and checks every result for consistency.",
      "Runs three node processes on this machine, or simulated clusters that can be replayed from a"
          + " seed.",
      "Exits with code 5 if it finds a violation, and keeps the evidence in --data."
    })
public final class TortureCommand extends BenchCommand implements CommandContribution {
  /** The system property that marks the process running inside the private network namespace. */
  private static final String ISOLATED = "quoin.torture.isolated";

  private static final int VIOLATED = 5;
  private static final int MAX_SIMULATED_SHARDS = 4;

  @Option(
      names = "--minutes",
      converter = Quantities.InMinutes.class,
      description =
          "Duration of a run with real processes, in minutes (default: 20). With --simulated, the time during which seeds start.")
  double minutes = 20;

  @Option(
      names = "--bank",
      description = {
        "Transfer money between accounts in transactions while nodes are killed and paused,",
        "and check that the total never changes."
      })
  boolean bank;

  @Option(
      names = "--namespaces",
      description =
          "Run nodes and clients in network namespaces, and silently drop packets between them."
              + " Needs Linux with unshare, nsenter, ip and nft, and the right to create user"
              + " namespaces.")
  boolean namespaces;

  @Option(
      names = "--simulated",
      description = "Run a deterministic simulation for each seed instead of real processes.")
  boolean simulated;

  @Option(
      names = "--scenario",
      split = ",",
      paramLabel = "NAME",
      completionCandidates = ScenarioNames.class,
      description =
          "Scenarios to simulate: ${COMPLETION-CANDIDATES}. The seeds take turns among them (default: all).")
  List<String> scenarios = new ArrayList<>();

  /** The values of {@code --scenario}. */
  static final class ScenarioNames implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Simulation.scenarios().iterator();
    }
  }

  @Option(
      names = "--aging",
      description =
          "Write short-lived data beside unchanging data in ten rounds with crashes, and check"
              + " that disk, memory, mappings, threads and open files level off. Every entry is"
              + " compared with a model after each round. The run fails if a resource stays well"
              + " above its early peak for three consecutive rounds, or if a closed embedded store"
              + " still has a file open or mapped. Needs Linux, du and, for a node's heap, jcmd.")
  boolean aging;

  @Mixin final AgingOptions agingOptions = new AgingOptions();

  @Option(
      names = "--seed",
      description =
          "Random seed, or the first seed with --simulated (default: random; 1 with --simulated).")
  @Nullable Long seed;

  @Option(
      names = "--seeds",
      description = "Number of seeds to simulate (default: 100, or no limit with --minutes).")
  long seeds = 100;

  @Option(
      names = "--seconds",
      converter = Quantities.InSeconds.class,
      description =
          "Simulated seconds of fault injection per seed, in the scenario faults (default: 5).")
  double seconds = 5;

  @Option(
      names = "--threads",
      description = "Number of seeds to simulate in parallel (default: one per processor).")
  int threads = Runtime.getRuntime().availableProcessors();

  @Option(
      names = "--engine",
      description =
          "Storage engine of the nodes or the store: mmap, rocks or lmdb (default: mmap).")
  String engine = "mmap";

  @Option(names = "--heap", description = "Heap size of each process, as for -Xmx (default: 512m).")
  String heap = "512m";

  @Option(
      names = "--small-disk",
      description = {
        "An empty directory on a dedicated file system of 512 MiB to 8 GiB.",
        "One node keeps its data there, and the file system is filled from time to time."
      })
  @Nullable Path smallDisk;

  @Option(
      names = "--data",
      description = {
        "Directory for violation reports and node data (default: kv-torture).",
        "An interrupted simulation resumes from the progress saved there."
      })
  Path data = Path.of("kv-torture");

  @Override
  public Integer call() throws InterruptedException {
    check(minutes > 0 && minutes <= 100_000, "--minutes: %s (expected: > 0, <= 100000)", minutes);
    check(seconds > 0 && seconds <= 3600, "--seconds: %s (expected: > 0, <= 3600)", seconds);
    check(seeds > 0, "--seeds: %s (expected: > 0)", seeds);
    checkRange("--threads", threads, 1, 1024);
    checkHeap(heap);
    if (bank && simulated) {
      throw usage("--bank cannot be combined with --simulated");
    }
    if (namespaces && (bank || simulated || smallDisk != null)) {
      throw usage("--namespaces cannot be combined with --bank, --simulated or --small-disk");
    }
    check(simulated || scenarios.isEmpty(), "%s needs --simulated", "--scenario");
    checkAgingOptions();
    try {
      if (aging) {
        return new Aging(agingOptions, engine, heap).run(data, spec.commandLine().getOut())
            ? OK
            : VIOLATED;
      }
      if (namespaces && !Boolean.getBoolean(ISOLATED)) {
        return rerunIsolated();
      }
      boolean passed = simulated ? simulate() : torture();
      return passed ? OK : VIOLATED;
    } catch (IOException e) {
      progress("error: " + e.getMessage());
      return UNAVAILABLE;
    }
  }

  private void checkAgingOptions() {
    Set<String> own = new CommandLine(new AgingOptions()).getCommandSpec().optionsMap().keySet();
    Set<String> foreign =
        Set.of(
            "--bank",
            "--simulated",
            "--namespaces",
            "--small-disk",
            "--minutes",
            "--seconds",
            "--seed",
            "--seeds",
            "--threads");
    for (var option : spec.commandLine().getParseResult().matchedOptions()) {
      String name = option.longestName();
      check(aging || !own.contains(name), "%s needs --aging", name);
      check(!aging || !foreign.contains(name), "--aging cannot be combined with %s", name);
    }
    if (!aging) {
      return;
    }
    AgingOptions options = agingOptions;
    Set<String> engines = AgingMain.engines().keySet();
    check(engines.contains(engine), "--engine: %s (expected: one of " + engines + ")", engine);
    options.workloads = select("--workloads", options.workloads, AgingOptions.WORKLOADS);
    check(options.steps() >= 100, "--keys: %s (expected: >= 100)", options.steps());
    checkRange("--live", options.live, 1, 10_000_000);
    checkRange("--unchanging-mib", options.unchangingMib, 0, 1 << 20);
    checkRange("--writers", options.threads(), 1, 1024);
    // The check after each pause expects the short expiries to have passed.
    int minPause = options.shape().activities().contains(Activity.EXPIRIES) ? 2000 : 0;
    checkRange("--pause-millis", options.pauseMillis, minPause, 120_000);
    options.killAfter.forEach(round -> checkRange("--kill-after", round, 1, AgingRun.ROUNDS));
  }

  private int rerunIsolated() throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(Namespaces.isolated());
    List<String> probe = new ArrayList<>(command);
    probe.add("true");
    if (new ProcessBuilder(probe).inheritIO().start().waitFor() != 0) {
      throw new IOException(
          "this user is not allowed to create network namespaces; run without --namespaces");
    }
    List<String> java = new ArrayList<>(LocalCluster.java(heap));
    java.add(1, "-D" + ISOLATED + "=true");
    command.addAll(java);
    command.addAll(spec.root().commandLine().getParseResult().originalArgs());
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
      lines.lines().forEach(spec.commandLine().getOut()::println);
      return process.waitFor();
    } finally {
      process.destroy();
    }
  }

  private boolean simulate() throws IOException, InterruptedException {
    Duration length = Duration.ofNanos((long) (seconds * 1e9));
    Simulation simulation =
        new Simulation(SimulationOptions.defaults(), length).shards(1, MAX_SIMULATED_SHARDS);
    long first = seed == null ? 1 : seed;
    check(
        first <= Long.MAX_VALUE - seeds,
        "--seed: %s (expected: <= " + (Long.MAX_VALUE - seeds) + ")",
        first);
    List<String> selected =
        scenarios.isEmpty()
            ? Simulation.scenarios()
            : select("--scenario", scenarios, Simulation.scenarios());
    Rotation rotation = new Rotation(Simulation.scenarios(), selected);
    Campaign.Limits limits =
        new Campaign.Limits(
            first,
            isGiven("--minutes") && !isGiven("--seeds") ? Long.MAX_VALUE : first + seeds,
            isGiven("--minutes") ? Duration.ofMillis((long) (minutes * 60_000)) : null);
    Campaign campaign =
        new Campaign(
            (scenario, each) -> simulation.scenario(scenario).run(each),
            simulation::unreached,
            rotation,
            limits,
            replayCommand(),
            data);
    return campaign.run(threads, spec.commandLine().getOut(), this::progress);
  }

  private boolean isGiven(String option) {
    return spec.commandLine().getParseResult().hasMatchedOption(option);
  }

  /** Returns the start of a command that simulates with the settings of this one. */
  private String replayCommand() {
    String properties =
        System.getProperties().stringPropertyNames().stream()
            .filter(name -> name.startsWith("quoin.simulation."))
            .sorted()
            .map(name -> "-D" + name + "=" + System.getProperty(name))
            .collect(Collectors.joining(" "));
    return (properties.isEmpty() ? "" : "KV_JAVA_OPTS='" + properties + "' ")
        + System.getProperty("quoin.kv.command", "kv")
        + " torture --simulated"
        + (isGiven("--seconds")
            ? " --seconds " + BigDecimal.valueOf(seconds).stripTrailingZeros().toPlainString()
            : "");
  }

  private boolean torture() throws IOException, InterruptedException {
    SmallDisk disk = smallDisk == null ? null : new SmallDisk(smallDisk);
    long first = seed == null ? System.nanoTime() : seed;

    Duration time = Duration.ofMillis((long) (minutes * 60_000));
    PrintWriter out = spec.commandLine().getOut();
    if (namespaces) {
      return new PacketLoss(first, this::progress).run(engine, heap, data, time, out);
    }
    Torture torture = new Torture(engine, heap, data, disk, first, this::progress);
    return bank ? torture.runBank(time, out) : torture.run(time, out);
  }
}
