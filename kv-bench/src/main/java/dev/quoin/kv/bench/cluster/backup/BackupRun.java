package dev.quoin.kv.bench.cluster.backup;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.backup.Backup;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.bench.TimingOptions;
import dev.quoin.kv.bench.cluster.local.LocalCluster;
import dev.quoin.kv.bench.cluster.local.NodeOptions;
import dev.quoin.kv.bench.cluster.scenario.ScenarioResults;
import dev.quoin.kv.bench.cluster.store.OfferedWrites;
import dev.quoin.kv.bench.cluster.store.QuoinStore;
import dev.quoin.kv.bench.cluster.store.StoreTarget;
import dev.quoin.kv.bench.load.LoadMetrics;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Payload;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.Machine;
import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.bench.report.Ratio;
import dev.quoin.kv.bench.report.Report;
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

/** Measures writes with and without a backup, then an incremental backup, then a restore. */
final class BackupRun {
  private static final int NODES = 3;
  private static final int FILL_CONCURRENCY = 500;
  private static final String WITHOUT_BACKUP = "writes";
  private static final String WITH_BACKUP = "writes during a full backup";

  private final NodeOptions nodes;
  private final TimingOptions timing;
  private final Payload payload;
  private final int writes;
  private final long rate;
  private final Consumer<String> progress;
  private final Platform platform = Platform.system();
  private final ScenarioResults loads = new ScenarioResults();

  BackupRun(
      NodeOptions nodes,
      TimingOptions timing,
      Payload payload,
      int writes,
      long rate,
      Consumer<String> progress) {
    this.nodes = nodes;
    this.timing = timing;
    this.payload = payload;
    this.writes = writes;
    this.rate = rate;
    this.progress = progress;
  }

  /** Runs the benchmark, prints its report, and returns whether every measurement succeeded. */
  boolean run(PrintWriter out) throws IOException, InterruptedException {
    Path directory = nodes.createDirectory();
    Map<String, String> header = Machine.describe(directory);
    header.put("nodes", nodes.describe(NODES));
    header.put(
        "data",
        "%s keys of 16 bytes, values of %s bytes"
            .formatted(payload.keyCount(), payload.valueLength()));
    header.put(
        "runs",
        "%s; %s writes/s offered; backups at %s MiB/s to the same disk"
            .formatted(timing.describe(), writes, rate >> 20));
    List<List<String>> steps = new ArrayList<>(List.of(List.of("step", "result")));
    try {
      Path location = directory.resolve("backups");
      try (LocalCluster cluster = nodes.start(NODES, directory);
          QuoinStore store = new QuoinStore(cluster.endpoints(), 1, payload)) {
        progress.accept("writing the keys");
        fill(store);
        rounds(store, directory.resolve("scratch"));
        steps.add(
            List.of(
                "incremental backup after 1 % of the keys changed",
                incrementalBackup(store, location)));
      }
      double seconds = restore(location, directory.resolve("restored"));
      steps.add(List.of("from kv restore to the first write", Numbers.digits(seconds) + " s"));
    } finally {
      Directories.remove(directory);
    }
    Ratio p99 =
        Ratio.ofMicros(
            "p99 of writes with / without a backup",
            loads.median(WITH_BACKUP).p99(),
            loads.median(WITHOUT_BACKUP).p99());
    boolean succeeded = loads.report(header, List.of(p99), out);
    out.print(new Report(Map.of()).title("backup and restore").table(steps, 2, false));
    out.flush();
    return succeeded;
  }

  private void fill(QuoinStore store) throws IOException, InterruptedException {
    for (int from = 0; from < payload.keyCount(); from += FILL_CONCURRENCY) {
      IntStream keys = IntStream.range(from, Math.min(from + FILL_CONCURRENCY, payload.keyCount()));
      Runner.await(
          CompletableFuture.allOf(
              keys.mapToObj(key -> store.call(Operation.SET, key))
                  .toArray(CompletableFuture[]::new)),
          "writing the keys");
    }
  }

  private void rounds(QuoinStore store, Path location) throws InterruptedException {
    for (int round = 0; round <= timing.rounds(); round++) {
      offer(WITHOUT_BACKUP, store, round);
      CompletableFuture<?> backingUp;
      try (Backups backups = Backups.open(location);
          KvClient backupClient = connect(store.client())) {
        backingUp =
            CompletableFuture.runAsync(
                () -> backUpUntilClosed(backupClient, backups), platform.scheduler()::execute);
        offer(WITH_BACKUP, store, round);
      }
      backingUp.join();
    }
  }

  /** Opens a separate client for the backup, as {@code kv backup create} does. */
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
    double seconds = timing.seconds(round);
    LoadMetrics metrics =
        new OfferedWrites(platform.clock(), payload.keyCount(), writes, timing.warmupSeconds())
            .run(new StoreTarget(store), seconds, round);
    progress.accept(
        "%s: %s, p99 %s µs"
            .formatted(TimingOptions.label(round), load, Numbers.digits(metrics.p99())));
    loads.add(round, load, metrics);
  }

  /** Changes 1 % of the keys between two backups, and describes the I/O of the second one. */
  private String incrementalBackup(QuoinStore store, Path location) throws IOException {
    progress.accept(
        "taking a full backup, changing 1 % of the keys, then taking an incremental backup");
    Backup backup = Backup.of(store.client()).rate(Long.MAX_VALUE);
    backup.to(location);
    long first = Directories.apparentBytes(location);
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
            Backups.target(location.toString(), Map.of(), platform.withFiles(counting)),
            platform)) {
      backup.to(backups);
    }
    double written = 100.0 * (Directories.apparentBytes(location) - first) / first;
    double compared = 100.0 * read.get() / first;
    return String.format(
        Locale.ROOT,
        "wrote %.2f %% and read %.2f %% of the full backup's %s bytes",
        written,
        compared,
        first);
  }

  /** Restores a cluster, and returns the seconds until its first write succeeded. */
  private double restore(Path location, Path directory) throws IOException, InterruptedException {
    progress.accept("restoring the backup into a new cluster");
    long began = platform.clock().nanos();
    List<String> command = new ArrayList<>(LocalCluster.java(nodes.heap()));
    command.addAll(
        List.of(
            "restore",
            "--from",
            location.toString(),
            "--data",
            directory.resolve("cluster").toString()));
    Process restore = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(restore.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (restore.waitFor() != 0) {
      throw new IOException("the restore failed: " + output.strip());
    }
    try (LocalCluster cluster = nodes.start(NODES, directory);
        QuoinStore store = new QuoinStore(cluster.endpoints(), 1, payload)) {
      store.call(Operation.GET, 0).join();
      store.call(Operation.SET, 0).join();
      double seconds = (platform.clock().nanos() - began) / 1e9;
      long count = store.client().keyspace(Kv.DEFAULT_KEYSPACE).count(KeyRange.all());
      if (count != payload.keyCount()) {
        throw new IOException(
            "the restored cluster has %s entries instead of %s"
                .formatted(count, payload.keyCount()));
      }
      return seconds;
    }
  }
}
