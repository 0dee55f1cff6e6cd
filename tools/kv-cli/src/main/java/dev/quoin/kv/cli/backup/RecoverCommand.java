package dev.quoin.kv.cli.backup;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.command.Confirmation;
import dev.quoin.kv.cli.command.Engines;
import dev.quoin.kv.cli.command.FailureReport;
import dev.quoin.kv.cli.command.LostLeases;
import dev.quoin.kv.cli.command.OutputFormat;
import dev.quoin.kv.cli.command.RowPrinter;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.TerminalCommand;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.cluster.recovery.NodeStorage;
import dev.quoin.kv.cluster.recovery.QuorumLossRecovery;
import dev.quoin.kv.server.backup.NewDirectory;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.storage.mmap.log.MmapLogFactory;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "recover",
    description = {
      "Rebuild a cluster after a majority of its nodes was lost.",
      "Creates a new cluster from the surviving data directories, which keep their data. Reports"
          + " which writes may be missing and asks for confirmation first.",
      "The command also reads the old files that the rebuild of a replica has set aside,"
          + " including those in the folder kept. For a Raft shard, it uses them only as a last"
          + " resort. For an eventual shard, old files could bring deleted keys back, so it takes"
          + " only the writes that cannot have been deleted since. It takes all of them if the"
          + " rebuild had not finished and no other replica is intact."
    })
public final class RecoverCommand extends TerminalCommand implements Callable<Integer> {
  @Option(
      names = "--from",
      paramLabel = "DIR",
      required = true,
      description = "Data directory of a stopped node. Repeat for each surviving node.")
  List<Path> from = new ArrayList<>();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      required = true,
      description = "New directory in which to create one data directory per node.")
  Path data = Path.of("");

  @Option(
      names = "--nodes",
      paramLabel = "NAME",
      split = ",",
      description = "Node names of the new cluster (default: those of the old cluster).")
  @Nullable List<String> nodes;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  boolean yes;

  RecoverCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  public Integer call() throws IOException {
    if (from.stream()
        .anyMatch(old ->
            data.toAbsolutePath().normalize().startsWith(old.toAbsolutePath().normalize()))) {
      throw new UsageException(
          "--data " + data + " is inside a --from directory; choose a new directory elsewhere");
    }
    Platform platform = Platform.system();
    try (NewDirectory target = new NewDirectory(platform.files(), data);
        NewDirectory scratch = new NewDirectory(platform.files(), data.resolve(".recovering"));
        QuorumLossRecovery recovery =
            new QuorumLossRecovery(
                from,
                scratch.path(),
                platform,
                new MmapLogFactory(),
                engine -> Engines.storage(engine, Map.of()).engine())) {
      report(recovery);
      if (!yes) {
        Confirmation.require(
            terminal(), "Create the new cluster in " + data + "?", "recovery canceled");
      }
      List<String> names = nodes == null ? recovery.layout().nodes() : nodes;
      NodeStorage storage = Engines.storage(recovery.layout().engine(), Map.of());
      target.fill(recovery, names, storage);
      target.keep();
      RestoreCommand.warnAboutReplicas(recovery.layout(), names, terminal());
      LostLeases.printStep(terminal());
      terminal().out().println("recovered " + RestoreCommand.describe(data, names, storage));
      return 0;
    } catch (KvException e) {
      throw e.code() == ErrorCode.IN_USE
          ? new FailureReport.WithAdvice(e, "stop all surviving nodes first")
          : e;
    }
  }

  private void report(QuorumLossRecovery recovery) throws IOException {
    PrintStream out = terminal().out();
    RowPrinter rows =
        new RowPrinter(
            OutputFormat.TABLE, terminal(), "group", "pool", "replicas left", "may be missing");
    for (QuorumLossRecovery.Finding each : recovery.findings()) {
      rows.add(
          each.group(),
          each.pool(),
          each.left() + " of " + each.replicas(),
          !each.isComplete()
              ? new RowPrinter.Alarm(missing(each))
              : recovery.losses().containsKey(each.group())
                  ? new RowPrinter.Alarm("see below")
                  : "nothing");
    }
    rows.end();
    recovery.losses().values().stream()
        .flatMap(List::stream)
        .forEach(loss -> out.println("may be lost: " + loss));
    out.println("keyspaces: " + String.join(", ", recovery.layout().routes().keySet()));
    out.println("undecided transaction parts that will be discarded: " + recovery.undecided());
    if (!recovery.findings().stream().allMatch(QuorumLossRecovery.Finding::isComplete)) {
      out.println(
          "Groups may be recovered to different points in time, so the latest transactions may be"
              + " partly applied and the newest keyspaces may be missing.");
    }
    out.println("Never restart the old nodes: they would form a second cluster.");
  }

  private static String missing(QuorumLossRecovery.Finding finding) {
    if (finding.latestMillis() == 0) {
      return finding.left() == 0 ? "everything" : "any write";
    }
    Instant latest = Instant.ofEpochMilli(finding.latestMillis());
    return finding.mode() == PoolMode.RAFT
        ? "writes after " + latest
        : "writes not yet replicated (newest received: " + latest + ")";
  }
}
