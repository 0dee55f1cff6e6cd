package dev.quoin.kv.bench.torture;

import dev.quoin.kv.bench.BenchCommand;
import dev.quoin.kv.bench.cluster.LocalCluster;
import dev.quoin.kv.testkit.simulation.Simulation;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kv torture}: reads the options and hands over. */
@Command(
    name = "torture",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Has a cluster suffer whatever can happen to it, and checks every answer.",
      "Three processes on this machine, or simulated ones, of which a seed tells everything.",
      "Exit code 5 if an answer cannot be true; what led to it is kept."
    })
final class TortureCommand extends BenchCommand {
  /** Set in the process that runs inside the private network namespace. */
  private static final String ISOLATED = "quoin.torture.isolated";

  private static final int VIOLATED = 5;

  @Option(names = "--minutes", description = "How long processes suffer (default: 20).")
  double minutes = 20;

  @Option(
      names = "--bank",
      description = {
        "Only transfer money between accounts by transactions, while processes are killed and held",
        "still: the sum must be right at all times."
      })
  boolean bank;

  @Option(
      names = "--namespaces",
      description =
          "Run nodes and clients in network namespaces, and silently drop packets between them. Needs Linux with unshare, nsenter, ip and nft, and the right to create user namespaces.")
  boolean namespaces;

  @Option(names = "--simulated", description = "Simulate everything, a seed after the other.")
  boolean simulated;

  @Option(names = "--seed", description = "The first seed (default: 1; of processes: random).")
  @Nullable Long seed;

  @Option(names = "--seeds", description = "How many seeds are simulated (default: 100).")
  long seeds = 100;

  @Option(
      names = "--seconds",
      description =
          "For how long harm is done to each simulated cluster, in its time (default: 5).")
  double seconds = 5;

  @Option(
      names = "--threads",
      description = "How many seeds are simulated at once (default: one per processor).")
  int threads = Runtime.getRuntime().availableProcessors();

  @Option(
      names = "--engine",
      description = "Of the processes: mmap, rocks or lmdb (default: mmap).")
  String engine = "mmap";

  @Option(names = "--heap", description = "Heap of each process, as for -Xmx (default: 512m).")
  String heap = "512m";

  @Option(
      names = "--small-disk",
      description = {
        "An empty directory on a file system of its own, of 512 MiB or a little more: one node has",
        "its data there, and suffers from a full disk now and then."
      })
  @Nullable Path smallDisk;

  @Option(
      names = "--data",
      description = {
        "Where findings are kept, and the data of processes meanwhile (default: kv-torture).",
        "Simulated seeds go on there where they were stopped."
      })
  Path data = Path.of("kv-torture");

  @Override
  public Integer call() throws InterruptedException {
    check(minutes > 0 && minutes <= 100_000, "--minutes: %s (expected: > 0)", minutes);
    check(seconds > 0 && seconds <= 3600, "--seconds: %s (expected: > 0, <= 3600)", seconds);
    check(seeds > 0, "--seeds: %s (expected: > 0)", seeds);
    within("--threads", threads, 1, 1024);
    checkHeap(heap);
    check(!bank || !simulated, "--bank: %s (expected: no --simulated)", bank);
    check(
        !namespaces || !(bank || simulated || smallDisk != null),
        "--namespaces: %s (expected: none of --bank, --simulated and --small-disk)",
        namespaces);
    try {
      if (namespaces && !Boolean.getBoolean(ISOLATED)) {
        return rerunIsolated();
      }
      boolean sound = simulated ? simulate() : torture();
      return sound ? OK : VIOLATED;
    } catch (IOException e) {
      progress("error: " + e.getMessage());
      return UNAVAILABLE;
    }
  }

  private int rerunIsolated() throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(Namespaces.isolated());
    List<String> probe = new ArrayList<>(command);
    probe.add("true");
    if (new ProcessBuilder(probe).inheritIO().start().waitFor() != 0) {
      throw new IOException("this user may not create network namespaces; leave out --namespaces");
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
    Simulation simulation = new Simulation(SimulationOptions.usual(), length);
    Campaign campaign = new Campaign(simulation, seed == null ? 1 : seed, seeds, data);
    return campaign.run(threads, spec.commandLine().getOut(), this::progress);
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
