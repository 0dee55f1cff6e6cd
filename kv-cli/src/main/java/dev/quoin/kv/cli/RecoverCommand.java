package dev.quoin.kv.cli;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.cluster.recovery.NodeStorage;
import dev.quoin.kv.consensus.cluster.recovery.QuorumLossRecovery;
import dev.quoin.kv.server.backup.NewDirectory;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.storage.mmap.log.MmapLogFactory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kv recover}: a new cluster from the disks that are left of one that lost its majority. */
@Command(
    name = "recover",
    description =
        "Founds a cluster anew from the directories that are left after a majority was lost. Says"
            + " what may be missing, and asks first. The old directories keep their data.",
    sortOptions = false)
final class RecoverCommand extends TerminalCommand implements Callable<Integer> {
  @Option(
      names = "--from",
      paramLabel = "DIR",
      required = true,
      description = "The directory of a stopped node; give it once for each that is left.")
  List<Path> from = new ArrayList<>();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      required = true,
      description = "A new directory, which gets one directory for each node.")
  Path data = Path.of("");

  @Option(
      names = "--nodes",
      paramLabel = "NAME",
      split = ",",
      description = "The nodes of the new cluster (default: those of the old one).")
  @Nullable List<String> nodes;

  @Option(names = "--yes", description = "Does not ask.")
  boolean yes;

  RecoverCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  public Integer call() throws IOException {
    if (from.stream()
        .anyMatch(
            old ->
                data.toAbsolutePath().normalize().startsWith(old.toAbsolutePath().normalize()))) {
      throw new UsageException(
          "--data: " + data + " is inside --from (expected: a new directory elsewhere)");
    }
    Platform platform = Platform.system();
    try (NewDirectory target = new NewDirectory(platform.files(), data);
        NewDirectory scratch = new NewDirectory(platform.files(), data.resolve(".recovering"));
        QuorumLossRecovery salvage =
            new QuorumLossRecovery(
                from,
                scratch.path(),
                platform,
                new MmapLogFactory(),
                engine -> Engines.storage(engine, Map.of()).engine())) {
      report(salvage);
      if (!yes && !isConfirmed()) {
        terminal().err().println("kv: nothing was done; answer yes, or add --yes");
        return Failures.NOT_FOUND;
      }
      List<String> names = nodes == null ? salvage.layout().nodes() : nodes;
      NodeStorage storage = Engines.storage(salvage.layout().engine(), Map.of());
      target.fill(salvage, names, storage);
      target.keep();
      terminal().out().println("recovered " + RestoreCommand.describe(data, names, storage));
      return 0;
    } catch (KvException e) {
      throw e.code() == ErrorCode.IN_USE
          ? new Failures.Advised(e, "stop all nodes that are left first")
          : e;
    }
  }

  private void report(QuorumLossRecovery salvage) throws IOException {
    PrintStream out = terminal().out();
    Rows rows =
        new Rows(OutputForm.TABLE, terminal(), "group", "pool", "replicas left", "may be missing");
    for (QuorumLossRecovery.Finding each : salvage.findings()) {
      rows.add(
          each.group(),
          each.pool(),
          each.left() + " of " + each.replicas(),
          each.isComplete() ? "nothing" : new Rows.Alarm(missing(each)));
    }
    rows.end();
    out.println("keyspaces: " + String.join(", ", salvage.layout().routes().keySet()));
    out.println("undecided parts of transactions, which are dropped: " + salvage.undecided());
    if (!salvage.findings().stream().allMatch(QuorumLossRecovery.Finding::isComplete)) {
      out.println(
          "Groups may end at different moments, so the last transactions may be split and the"
              + " newest keyspaces missing.");
    }
    out.println("The old nodes must never be started again: they would be a second cluster.");
  }

  private static String missing(QuorumLossRecovery.Finding finding) {
    if (finding.latestMillis() == 0) {
      return finding.left() == 0 ? "everything" : "any write; none had arrived";
    }
    Instant latest = Instant.ofEpochMilli(finding.latestMillis());
    return finding.mode() == PoolMode.RAFT
        ? "writes after " + latest
        : "writes that had not arrived; the newest is of " + latest;
  }

  private boolean isConfirmed() throws IOException {
    terminal().out().println("Create the new cluster in " + data + "? (yes/no)");
    terminal().out().flush();
    String answer =
        new BufferedReader(new InputStreamReader(terminal().in(), StandardCharsets.UTF_8))
            .readLine();
    return answer != null && Set.of("y", "yes").contains(answer.strip().toLowerCase(Locale.ROOT));
  }
}
