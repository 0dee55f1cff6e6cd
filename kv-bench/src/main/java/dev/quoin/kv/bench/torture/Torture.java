package dev.quoin.kv.bench.torture;

import dev.quoin.kv.Kv;
import dev.quoin.kv.bench.cluster.LocalCluster;
import dev.quoin.kv.bench.cluster.Recovery;
import dev.quoin.kv.bench.workload.Directories;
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
 * Three processes of which one at a time suffers {@link Nemesis}, while clients make calls of which
 * every answer is checked: a round of keys after the other, so that a long run takes no more memory
 * than a short one. In the first round nothing is done to them but to start them anew.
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
  private final Disturbances disturbances = new Disturbances();
  private long calls;
  private long failures;

  /**
   * Makes one that has not begun.
   *
   * @param disk where one node has its data and suffers from a full disk, or null
   */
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
    progress.accept("seed " + seed + " says what is done, though not when it takes effect");
  }

  /** What clients do while nodes suffer; returns what is wrong. */
  private interface Doing {
    List<String> run(List<KvClient> clients, Nemesis harm) throws IOException, InterruptedException;
  }

  /** Runs for so long and reports; returns whether all answers can be true. */
  boolean run(Duration time, PrintWriter out) throws IOException, InterruptedException {
    long end = System.nanoTime() + time.toNanos();
    List<String> violations =
        run(
            List.of(),
            (clients, harm) -> {
              ClusterAdmin admin = clients.get(0).admin();
              admin.createPool(Round.EVENTUAL, PoolMode.EVENTUAL, 0, "");
              admin.createKeyspace(Round.EVENTUAL, Round.EVENTUAL, RouteRule.whole());
              List<String> found = List.of();
              for (int round = 1; System.nanoTime() < end && found.isEmpty(); round++) {
                found = round(round, harm, clients);
              }
              return found;
            });
    out.printf("%s calls of %s clients; %s%n", calls, CLIENTS, disturbances.counts());
    out.printf(
        Locale.ROOT,
        "%.4f %% succeeded, within the calls' own deadline of 10 s%n",
        100.0 * (calls - failures) / Math.max(1, calls));
    return report(violations, out);
  }

  /**
   * Has clients transfer money for so long while nodes are killed and held still, and reports;
   * returns whether the sum was right at all times.
   */
  boolean runBank(Duration time, PrintWriter out) throws IOException, InterruptedException {
    List<String> violations =
        run(
            List.of("cluster.shards=" + BANK_SHARDS),
            (clients, harm) -> {
              Bank bank = new Bank(clients.get(0), disturbances);
              bank.begin(BANK_CLIENTS, clients, random);
              long end = System.nanoTime() + time.toNanos();
              while (System.nanoTime() < end && bank.wrong() == null) {
                harm.nextOfProcess();
                Recovery.await(clients.get(0).admin());
                progress.accept(
                    "%s; slowest %s ms; %s"
                        .formatted(bank, disturbances.slowestMillis(), disturbances.counts()));
              }
              bank.end();
              out.printf("%s clients: %s%n", BANK_CLIENTS, bank);
              String wrong = bank.wrong();
              return wrong == null ? List.of() : List.of(wrong);
            });
    return report(violations, out);
  }

  private List<String> run(List<String> settings, Doing doing)
      throws IOException, InterruptedException {
    Files.createDirectories(directory);
    Path data = Files.createTempDirectory(directory, "nodes-").toAbsolutePath();
    List<String> violations;
    try (LocalCluster cluster = LocalCluster.start(NODES, engine, heap, settings, data)) {
      String[] endpoints = cluster.endpoints().toArray(String[]::new);
      List<KvClient> clients = new ArrayList<>();
      try (Nemesis harm = new Nemesis(cluster, disk, random.split(), disturbances)) {
        for (int i = 0; i < CLIENTS; i++) {
          clients.add(
              KvClient.builder().transport(NettyTransport.client()).endpoints(endpoints).build());
        }
        violations = doing.run(clients, harm);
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

  private List<String> round(int number, Nemesis harm, List<KvClient> clients)
      throws IOException, InterruptedException {
    Round round = new Round(number, clients, random.split(), disturbances);
    long end = System.nanoTime() + ROUND.toNanos();
    if (number == 1) {
      harm.prepare(() -> Recovery.await(clients.get(0).admin()));
      TimeUnit.NANOSECONDS.sleep(end - System.nanoTime());
    }
    while (System.nanoTime() < end) {
      harm.next();
      Recovery.await(clients.get(0).admin());
    }
    round.end();
    calls += round.calls();
    failures += round.failures();
    List<String> violations = round.violations();
    progress.accept(
        "round %s: %s calls, %s failed; slowest %s ms; %s"
            .formatted(
                number, calls, failures, disturbances.slowestMillis(), disturbances.counts()));
    return violations;
  }

  private boolean report(List<String> violations, PrintWriter out) throws IOException {
    disturbances.report(out);
    if (violations.isEmpty()) {
      out.println("no violation");
    } else {
      Path kept = directory.resolve("violations.txt");
      Files.writeString(kept, String.join("\n", violations));
      out.printf("%s VIOLATIONS, told in %s%n", violations.size(), kept);
    }
    out.flush();
    return violations.isEmpty();
  }
}
