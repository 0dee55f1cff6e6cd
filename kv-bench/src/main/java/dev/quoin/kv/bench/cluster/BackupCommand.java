package dev.quoin.kv.bench.cluster;

import dev.quoin.kv.backup.Backup;
import dev.quoin.kv.bench.load.Payload;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kv bench backup}: reads the options and hands over. */
@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Measures what a backup costs writers, what a second one moves, and how soon a restored",
      "cluster serves. Starts three nodes on this machine for that."
    })
final class BackupCommand extends LoadsCommand {
  @Option(names = "--keys", description = "How many entries there are (default: 1000000).")
  int keys = 1_000_000;

  @Option(names = "--value-bytes", description = "How long their values are (default: 1024).")
  int valueBytes = 1024;

  @Option(names = "--writes", description = "How many writes are offered a second (default: 5000).")
  int writes = 5_000;

  @Option(
      names = "--rate",
      description = "How many MiB a backup reads a second (default: as kv backup create).")
  int rate = (int) (Backup.USUAL_RATE >> 20);

  @Override
  boolean run(LoadsPlan plan, PrintWriter out) throws IOException, InterruptedException {
    within("--keys", keys, 100, 100_000_000);
    within("--value-bytes", valueBytes, 1, 1 << 20);
    within("--writes", writes, 1, 1_000_000);
    within("--rate", rate, 1, 1 << 20);
    return new BackupRun(
            plan, new Payload(keys, valueBytes, 1), writes, (long) rate << 20, this::progress)
        .run(out);
  }
}
