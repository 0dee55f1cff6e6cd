package dev.quoin.kv.bench.cluster.backup;

import dev.quoin.kv.backup.Backup;
import dev.quoin.kv.bench.Quantities;
import dev.quoin.kv.bench.cluster.scenario.ScenarioCommand;
import dev.quoin.kv.bench.load.Payload;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kv bench backup}: parses the options and runs a {@link BackupRun}. */
@Command(
    name = "backup",
    description = {
      "Measures write latency during a backup, the size of an incremental backup, and restore"
          + " time.",
      "Starts three nodes on this machine."
    })
public final class BackupCommand extends ScenarioCommand {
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
  int rate = (int) (Backup.USUAL_RATE >> 20);

  @Override
  protected boolean run(PrintWriter out) throws IOException, InterruptedException {
    checkRange("--keys", keys, 100, 100_000_000);
    checkRange("--value-bytes", valueBytes, 1, 1 << 20);
    checkRange("--writes", writes, 1, 1_000_000);
    checkRange("--rate", rate, 1, 1 << 20);
    Payload payload = new Payload(keys, valueBytes, 1);
    return new BackupRun(nodes, timing, payload, writes, (long) rate << 20, this::progress)
        .run(out);
  }
}
