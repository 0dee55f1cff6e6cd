package dev.quoin.kv.bench.torture;

import dev.quoin.kv.Kv;
import dev.quoin.kv.bench.cluster.local.LocalCluster;
import dev.quoin.kv.bench.cluster.local.Recovery;
import dev.quoin.kv.bench.run.Directories;
import dev.quoin.kv.client.ClusterAdmin;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs three node processes while a {@link Nemesis} injects faults, and checks every result that
 * the clients receive. Each round uses new keys, so that memory use does not grow with the length
 * of the run. The first round only restarts the nodes.
 */
final class Torture {
  private static final int NODES = 3;
  private static final int CLIENTS = 12;
  private static final Duration ROUND = Duration.ofSeconds(30);
  private static final int BANK_SHARDS = 12;
  private static final int BANK_CLIENTS = 64;

  private final String engine;
  private final String heap;
  private final Path directory;
  private final @Nullable SmallDisk disk;
  private final SplittableRandom random;
  private final Consumer<String> progress;
  private final FaultLog faultLog = new FaultLog();
  private long calls;
  private long failures;

  /** Creates a run. {@code disk}, if any, holds one node's data and is filled from time to time. */
  Torture(
      String engine,
      String heap,
      Path directory,
      @Nullable SmallDisk disk,
      long seed,
      Consumer<String> progress) {
    this.engine = engine;
    this.heap = heap;
    this.directory = directory;
    this.disk = disk;
    this.random = new SplittableRandom(seed);
    this.progress = progress;
    progress.accept(
        "seed " + seed + " (determines the faults and operations, but not their timing)");
  }

  /** Runs the clients and the faults, and returns the violations found. */
  private interface Workload {
    List<String> run(List<KvClient> clients, Nemesis nemesis)
        throws IOException, InterruptedException;
  }

  /** Runs random operations, prints a report, and returns whether there were no violations. */
  boolean run(Duration time, PrintWriter out) throws IOException, InterruptedException {
    List<String> violations =
        run(
            List.of(),
            (clients, nemesis) -> {
              ClusterAdmin admin = clients.get(0).admin();
              admin.createPool(Round.EVENTUAL, PoolMode.EVENTUAL, 0, "");
              admin.createKeyspace(Round.EVENTUAL, Round.EVENTUAL, RouteRule.whole());
              long end = System.nanoTime() + time.toNanos();
              List<String> found = round(1, nemesis, clients);
              for (int round = 2; System.nanoTime() < end && found.isEmpty(); round++) {
                found = round(round, nemesis, clients);
              }
              return found;
            });
    out.printf("%s calls from %s clients; faults: %s%n", calls, CLIENTS, faultLog.counts());
    out.printf(
        Locale.ROOT,
        "%.4f %% of the calls succeeded within their deadline of 10 s%n",
        100.0 * (calls - failures) / Math.max(1, calls));
    return report(violations, out);
  }

  /**
   * Runs the bank workload for the given time while nodes are killed and paused, prints a report,
   * and returns whether the total was always correct and each transfer took effect once.
   */
  boolean runBank(Duration time, PrintWriter out) throws IOException, InterruptedException {
    List<String> violations =
        run(
            List.of("cluster.shards=" + BANK_SHARDS),
            (clients, nemesis) -> {
              Bank bank = new Bank(clients.get(0), faultLog);
              bank.begin(BANK_CLIENTS, clients, random);
              long end = System.nanoTime() + time.toNanos();
              while (System.nanoTime() < end && bank.violation() == null) {
                nemesis.nextProcessFault();
                Recovery.await(clients.get(0).admin());
                progress.accept(
                    "%s; slowest call %s ms; faults: %s"
                        .formatted(bank, faultLog.slowestMillis(), faultLog.counts()));
              }
              bank.end(clients.get(0));
              out.printf("%s clients: %s%n", BANK_CLIENTS, bank);
              String violation = bank.violation();
              return violation == null ? List.of() : List.of(violation);
            });
    return report(violations, out);
  }

  private List<String> run(List<String> settings, Workload workload)
      throws IOException, InterruptedException {
    Files.createDirectories(directory);
    Path data = Files.createTempDirectory(directory, "nodes-").toAbsolutePath();
    List<String> violations;
    try (LocalCluster cluster = LocalCluster.start(NODES, engine, heap, settings, data)) {
      String[] endpoints = cluster.endpoints().toArray(String[]::new);
      List<KvClient> clients = new ArrayList<>();
      try (Nemesis nemesis = new Nemesis(cluster, disk, random.split(), faultLog)) {
        for (int i = 0; i < CLIENTS; i++) {
          clients.add(
              KvClient.builder().transport(NettyTransport.client()).endpoints(endpoints).build());
        }
        violations = workload.run(clients, nemesis);
      } finally {
        clients.forEach(Kv::close);
      }
    }
    if (violations.isEmpty()) {
      Directories.remove(data);
      if (disk != null) {
        disk.clear();
      }
    }
    return violations;
  }

  private List<String> round(int number, Nemesis nemesis, List<KvClient> clients)
      throws IOException, InterruptedException {
    Round round = new Round(number, clients, random.split(), faultLog);
    long end = System.nanoTime() + ROUND.toNanos();
    if (number == 1) {
      nemesis.prepare(() -> Recovery.await(clients.get(0).admin()));
      TimeUnit.NANOSECONDS.sleep(end - System.nanoTime());
    }
    while (System.nanoTime() < end) {
      nemesis.next();
      Recovery.await(clients.get(0).admin());
    }
    round.end();
    calls += round.calls();
    failures += round.failures();
    List<String> violations = round.violations();
    progress.accept(
        "round %s: %s calls, %s failed; slowest call %s ms; faults: %s"
            .formatted(number, calls, failures, faultLog.slowestMillis(), faultLog.counts()));
    return violations;
  }

  private boolean report(List<String> violations, PrintWriter out) throws IOException {
    faultLog.report(out);
    if (violations.isEmpty()) {
      out.println("no violation");
    } else {
      Path kept = directory.resolve("violations.txt");
      Files.writeString(kept, String.join("\n", violations));
      out.printf("%s VIOLATIONS; see %s%n", violations.size(), kept);
    }
    out.flush();
    return violations.isEmpty();
  }
}
