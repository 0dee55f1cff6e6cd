package dev.quoin.kv.bench.cluster;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.backup.Backup;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.bench.load.Figures;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Payload;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.Machine;
import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.bench.report.Verdict.Bar;
import dev.quoin.kv.bench.workload.Directories;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Writes with and without a backup under way, then an incremental backup, then a restore. */
final class BackupRun {
  private static final int NODES = 3;
  private static final int FILLED_AT_ONCE = 500;
  private static final String ALONE = "writes";
  private static final String BESIDE = "writes during a full backup";

  private final LoadsPlan plan;
  private final Payload payload;
  private final int writes;
  private final long rate;
  private final Consumer<String> progress;
  private final Platform platform = Platform.system();
  private final Loads loads = new Loads();
  private final List<Bar> bars = new ArrayList<>();

  BackupRun(LoadsPlan plan, Payload payload, int writes, long rate, Consumer<String> progress) {
    this.plan = plan;
    this.payload = payload;
    this.writes = writes;
    this.rate = rate;
    this.progress = progress;
  }

  /** Runs and reports; returns whether everything could be measured. */
  boolean run(PrintWriter out) throws IOException, InterruptedException {
    Path directory = Directories.temporary(plan.data());
    Map<String, String> header = Machine.describe(directory);
    header.put("nodes", NODES + ", started here: engine " + plan.engine() + " " + plan.settings());
    header.put(
        "data",
        "%s keys of 16 bytes, values of %s bytes"
            .formatted(payload.keyCount(), payload.valueLength()));
    header.put(
        "runs",
        "%s rounds of %s s, medians; %s writes/s offered; backups at %s MiB/s to the same disk"
            .formatted(plan.rounds(), plan.seconds(), writes, rate >> 20));
    try {
      Path place = directory.resolve("backups");
      try (LocalCluster cluster = start(directory);
          QuoinStore store = new QuoinStore(cluster.endpoints(), 1, payload)) {
        progress.accept("filling");
        fill(store);
        rounds(store, directory.resolve("scratch"));
        increment(store, place);
      }
      restore(place, directory.resolve("restored"));
    } finally {
      Directories.remove(directory);
    }
    return loads.report(header, bars, out);
  }

  private LocalCluster start(Path directory) throws IOException {
    return LocalCluster.start(NODES, plan.engine(), plan.heap(), plan.settings(), directory);
  }

  private void fill(QuoinStore store) throws IOException, InterruptedException {
    for (int from = 0; from < payload.keyCount(); from += FILLED_AT_ONCE) {
      IntStream keys = IntStream.range(from, Math.min(from + FILLED_AT_ONCE, payload.keyCount()));
      Runner.await(
          CompletableFuture.allOf(
              keys.mapToObj(key -> store.call(Operation.SET, key))
                  .toArray(CompletableFuture[]::new)),
          "writing the keys");
    }
  }

  private void rounds(QuoinStore store, Path place) throws InterruptedException {
    // Round 0 is for the compilers.
    for (int round = 0; round <= plan.rounds(); round++) {
      if (round == 1) {
        loads.clear();
      }
      offer(ALONE, store, round);
      CompletableFuture<?> backingUp;
      try (Backups backups = Backups.open(place);
          KvClient own = connect(store.client())) {
        backingUp =
            CompletableFuture.runAsync(
                () -> backUpUntilClosed(own, backups), platform.scheduler()::execute);
        offer(BESIDE, store, round);
      }
      backingUp.join();
    }
    double ratio = loads.median(BESIDE).p99() / loads.median(ALONE).p99();
    bars.add(
        Failures.bar("p99 of writes during a backup: <= 1.5x", ratio <= 1.5, Numbers.ratio(ratio)));
  }

  /** A backup has connections of its own, as {@code kv backup create} has. */
  private static KvClient connect(KvClient other) {
    return KvClient.builder()
        .transport(NettyTransport.client())
        .endpoints(
            other.admin().map().nodes().values().stream()
                .map(node -> String.valueOf(node.endpoints().get("netty")))
                .toArray(String[]::new))
        .build();
  }

  private void backUpUntilClosed(KvClient client, Backups backups) {
    try {
      while (true) {
        Backup.of(client).rate(rate).full().to(backups);
      }
    } catch (KvException e) {
      if (e.code() != ErrorCode.CANCELLED && e.code() != ErrorCode.CLOSED) {
        throw e;
      }
    }
  }

  private void offer(String load, QuoinStore store, int round) throws InterruptedException {
    double seconds = round == 0 ? plan.burnInSeconds() : plan.seconds();
    Figures figures =
        new OfferedWrites(platform.clock(), payload.keyCount(), writes, plan.warmupSeconds())
            .run(new StoreSubject(store), seconds, round);
    progress.accept(
        "%s: %s, p99 %s µs"
            .formatted(
                round == 0 ? "burn-in" : "round " + round, load, Numbers.digits(figures.p99())));
    loads.add(load, figures);
  }

  private void increment(QuoinStore store, Path place) throws IOException {
    progress.accept("a backup, 1 % of changes, and another one");
    Backup backup = Backup.of(store.client()).rate(Long.MAX_VALUE);
    backup.to(place);
    long first = Directories.apparentBytes(place);
    new Random(1)
        .ints(0, payload.keyCount())
        .distinct()
        .limit(payload.keyCount() / 100)
        .forEach(key -> store.call(Operation.SET, key).join());
    AtomicLong read = new AtomicLong();
    FileStore counting =
        new ForwardingFiles(platform.files()) {
          @Override
          public byte[] readAll(Path file) throws IOException {
            byte[] content = super.readAll(file);
            read.addAndGet(content.length);
            return content;
          }
        };
    try (Backups backups =
        Backups.open(
            Backups.target(place.toString(), Map.of(), platform.withFiles(counting)), platform)) {
      backup.to(backups);
    }
    double written = 100.0 * (Directories.apparentBytes(place) - first) / first;
    double compared = 100.0 * read.get() / first;
    bars.add(
        Failures.bar(
            "a backup after 1 % changed moves <= 3 %",
            written + compared <= 3,
            String.format(
                Locale.ROOT,
                "%.2f %% written, %.2f %% read, of %s bytes",
                written,
                compared,
                first)));
  }

  private void restore(Path place, Path directory) throws IOException, InterruptedException {
    progress.accept("restoring");
    long began = platform.clock().nanos();
    List<String> command = new ArrayList<>(LocalCluster.java(plan.heap()));
    command.addAll(
        List.of(
            "restore",
            "--from",
            place.toString(),
            "--data",
            directory.resolve("cluster").toString()));
    Process restore = new ProcessBuilder(command).redirectErrorStream(true).start();
    String said = new String(restore.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (restore.waitFor() != 0) {
      throw new IOException("the restore failed: " + said.strip());
    }
    try (LocalCluster cluster = start(directory);
        QuoinStore store = new QuoinStore(cluster.endpoints(), 1, payload)) {
      store.call(Operation.GET, 0).join();
      store.call(Operation.SET, 0).join();
      double seconds = (platform.clock().nanos() - began) / 1e9;
      long count = store.client().keyspace(Kv.DEFAULT_KEYSPACE).count(KeyRange.all());
      if (count != payload.keyCount()) {
        throw new IOException(
            "%s entries were restored (expected: %s)".formatted(count, payload.keyCount()));
      }
      bars.add(
          Failures.bar(
              "from kv restore to the first write: <= 60 s",
              seconds <= 60,
              Numbers.digits(seconds) + " s"));
    }
  }
}
