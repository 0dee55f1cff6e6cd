package dev.quoin.kv.bench.cluster.backup;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.backup.Backup;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.bench.Quantities;
import dev.quoin.kv.bench.cluster.local.LocalCluster;
import dev.quoin.kv.bench.cluster.scenario.ScenarioCommand;
import dev.quoin.kv.bench.cluster.store.OfferedWrites;
import dev.quoin.kv.bench.cluster.store.QuoinStore;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Payload;
import dev.quoin.kv.bench.load.Runner;
import dev.quoin.kv.bench.report.Machine;
import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.bench.report.Ratio;
import dev.quoin.kv.bench.report.Report;
import dev.quoin.kv.bench.run.ChildProcess;
import dev.quoin.kv.bench.run.Directories;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.run.ScratchDirectory;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.Platform;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kv bench backup}: measures writes during a backup, an incremental one, and a restore. */
@Command(
    name = "backup",
    description = {
      "Measures write latency during a backup, the size of an incremental backup, and restore"
          + " time.",
      "Starts three nodes on this machine."
    })
public final class BackupCommand extends ScenarioCommand {
  private static final int NODES = 3;
  private static final int FILL_CONCURRENCY = 500;
  private static final String WITHOUT_BACKUP = "writes";
  private static final String WITH_BACKUP = "writes during a full backup";

  private final Platform platform = Platform.system();

  @Option(names = "--keys", description = "Number of keys (default: 1000000).")
  int keys = 1_000_000;

  @Option(
      names = "--value-bytes",
      converter = Quantities.InBytes.class,
      description = "Value size in bytes (default: 1024).")
  int valueBytes = 1024;

  @Option(names = "--writes", description = "Writes sent per second (default: 5000).")
  int writes = 5_000;

  @Option(
      names = "--rate",
      converter = Quantities.InMib.class,
      description = "Backup read rate in MiB per second (default: same as kv backup create).")
  int rate = (int) (Backup.DEFAULT_RATE >> 20);

  @Override
  protected boolean run(PrintWriter out) throws IOException, InterruptedException {
    checkRange("--keys", keys, 100, 100_000_000);
    checkRange("--value-bytes", valueBytes, 1, 1 << 20);
    checkRange("--writes", writes, 1, 1_000_000);
    checkRange("--rate", rate, 1, 1 << 20);
    Payload payload = new Payload(keys, valueBytes, 1);
    Map<String, String> header;
    List<List<String>> steps = new ArrayList<>(List.of(List.of("step", "result")));
    try (ScratchDirectory scratch = nodes.scratch()) {
      Path directory = scratch.path();
      header = Machine.describe(directory);
      Path location = directory.resolve("backups");
      try (LocalCluster cluster = nodes.start(NODES, directory);
          QuoinStore store = new QuoinStore(cluster.endpoints(), 1, payload)) {
        progress("writing the keys");
        fill(store);
        rounds(store, directory.resolve("scratch"));
        steps.add(
            List.of(
                "incremental backup after 1 % of the keys changed",
                incrementalBackup(store, location)));
      }
      double seconds = restore(location, directory.resolve("restored"), payload);
      steps.add(List.of("from kv restore to the first write", Numbers.digits(seconds) + " s"));
    }
    header.put("nodes", nodes.describe(NODES));
    header.put("data", "%s keys of 16 bytes, values of %s bytes".formatted(keys, valueBytes));
    header.put(
        "runs",
        "%s; %s writes/s offered; backups at %s MiB/s to the same disk"
            .formatted(timing.describe(), writes, rate));
    Ratio p99 =
        Ratio.of(
            "p99 of writes with / without a backup",
            Metric.P99,
            rounds,
            median(WITH_BACKUP),
            median(WITHOUT_BACKUP));
    boolean succeeded = report(header, List.of(p99), out);
    out.print(new Report(Map.of()).title("backup and restore").table(steps));
    out.flush();
    return succeeded;
  }

  private void fill(QuoinStore store) throws IOException, InterruptedException {
    for (int from = 0; from < keys; from += FILL_CONCURRENCY) {
      IntStream some = IntStream.range(from, Math.min(from + FILL_CONCURRENCY, keys));
      Runner.await(
          CompletableFuture.allOf(
              some.mapToObj(key -> store.call(Operation.SET, key))
                  .toArray(CompletableFuture[]::new)),
          "writing the keys");
    }
  }

  private void rounds(QuoinStore store, Path location) throws IOException, InterruptedException {
    rounds.run(
        0,
        timing.rounds(),
        round -> {
          offer(WITHOUT_BACKUP, store, round);
          CompletableFuture<?> backingUp;
          // The backup has its own client, as in kv backup create.
          try (Backups backups = Backups.open(location);
              QuoinStore separate = store.another()) {
            backingUp =
                CompletableFuture.runAsync(
                    () -> backUpUntilClosed(separate.client(), backups),
                    platform.scheduler()::execute);
            offer(WITH_BACKUP, store, round);
          }
          backingUp.join();
        });
  }

  private void backUpUntilClosed(KvClient client, Backups backups) {
    try {
      while (true) {
        Backup.of(client).rate((long) rate << 20).full().to(backups);
      }
    } catch (KvException e) {
      if (e.code() != ErrorCode.CANCELLED && e.code() != ErrorCode.CLOSED) {
        throw e;
      }
    }
  }

  private void offer(String load, QuoinStore store, int round) throws InterruptedException {
    double seconds = timing.seconds(round);
    Result metrics =
        new OfferedWrites(platform.clock(), keys, writes, timing.warmupSeconds())
            .run(store, seconds, round);
    rounds.progress(load + ", p99 " + Numbers.digits(metrics.get(Metric.P99)) + " µs");
    add(load, metrics);
  }

  /** Changes 1 % of the keys between two backups, and describes the I/O of the second one. */
  private String incrementalBackup(QuoinStore store, Path location) throws IOException {
    progress("taking a full backup, changing 1 % of the keys, then taking an incremental backup");
    Backup backup = Backup.of(store.client()).rate(Long.MAX_VALUE);
    backup.to(location);
    long first = Directories.apparentBytes(location);
    new Random(1)
        .ints(0, keys)
        .distinct()
        .limit(keys / 100)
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
  private double restore(Path location, Path directory, Payload payload)
      throws IOException, InterruptedException {
    progress("restoring the backup into a new cluster");
    long began = platform.clock().nanos();
    List<String> command = new ArrayList<>(LocalCluster.java(nodes.heap()));
    command.addAll(
        List.of(
            "restore",
            "--from",
            location.toString(),
            "--data",
            directory.resolve("cluster").toString()));
    ChildProcess.output("the restore", command);
    try (LocalCluster cluster = nodes.start(NODES, directory);
        QuoinStore store = new QuoinStore(cluster.endpoints(), 1, payload)) {
      store.call(Operation.GET, 0).join();
      store.call(Operation.SET, 0).join();
      double seconds = (platform.clock().nanos() - began) / 1e9;
      long count = store.client().keyspace(Kv.DEFAULT_KEYSPACE).count(KeyRange.all());
      if (count != keys) {
        throw new IOException(
            "the restored cluster has %s entries instead of %s".formatted(count, keys));
      }
      return seconds;
    }
  }
}
