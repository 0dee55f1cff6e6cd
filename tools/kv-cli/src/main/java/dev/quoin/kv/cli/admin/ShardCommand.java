package dev.quoin.kv.cli.admin;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.command.Confirmation;
import dev.quoin.kv.cli.command.NodeAdminCommand;
import dev.quoin.kv.cli.command.OutputFormat;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.recovery.ShardRecovery;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.spi.message.ClusterStatus;
import dev.quoin.kv.spi.routing.ShardMap;
import java.io.IOException;
import java.io.PrintStream;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "shard",
    mixinStandardHelpOptions = true,
    description = "Compare the replicas of shards, or recover a shard that has lost its majority.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {CompareCommand.class, ShardCommand.Recover.class})
public final class ShardCommand {
  @Command(
      name = "recover",
      description = {
        "Continue a shard that has lost its majority from its most recent surviving replica, or with --force recreate it empty if none is left.",
        "Reports what may be lost and asks for confirmation first. The catalog must have its majority; otherwise use 'kv recover'."
      })
  static final class Recover extends NodeAdminCommand {
    @Parameters(
        index = "0",
        paramLabel = "GROUP",
        description = "Number of the shard's group, as shown by 'kv status'.")
    long number;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    boolean yes;

    @Option(
        names = "--force",
        description =
            "Recover even without a survivor, or from one that missed the split that created the shard.")
    boolean force;

    @Option(
        names = "--stopped",
        paramLabel = "NODE",
        split = ",",
        description =
            "Confirm that these nodes, which neither respond nor refuse connections, are stopped and not just cut off. --yes does not imply this.")
    List<String> stopped = List.of();

    Recover(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(KvClient client) throws IOException {
      ClusterStatus status = ClusterStatus.of(client.admin().map(), client.admin().replicas());
      ShardRecovery recovery = ShardRecovery.of(status, number, client.admin()::describe);
      if ((recovery.group().pool().isEmpty() && !force) || number == CatalogState.CATALOG_GROUP) {
        throw KvException.notApplied(
            ErrorCode.NOT_FOUND, "group " + number + " is not a shard; see kv status");
      }
      String survivor = recovery.survivor();
      recovery.checkSource(survivor, force);
      if (survivor == null && !force) {
        throw KvException.notApplied(
            ErrorCode.UNAVAILABLE,
            "no replica of group %s responds; start one of its nodes, or recreate the shard without its entries with --force"
                .formatted(number));
      }
      boolean isServing = recovery.isServing();
      if (format != OutputFormat.JSON || !yes) {
        report(status, recovery.group(), isServing, survivor);
      }
      Set<String> confirmed = confirmStopped(recovery);
      String question =
          survivor == null
              ? "Give up the entries of group " + number + "?"
              : "Recover group " + number + " from " + survivor + "?";
      if (!yes) {
        Confirmation.require(terminal(), question, "recovery canceled");
      }
      String done;
      if (survivor == null) {
        client.admin().recreateGroup(number, confirmed);
        done = "recreated group " + number;
      } else {
        client.admin().recoverGroup(number, survivor, confirmed, force);
        done = "recovered group " + number + " from " + survivor;
      }
      printer()
          .result(
              isServing ? done + "; see kv status for its new number" : "discarded group " + number,
              survivor == null
                  ? Map.of("recovered", number)
                  : Map.of("recovered", number, "from", survivor));
    }

    /** Returns the nodes that the user knows to be stopped, or throws if others may be running. */
    private Set<String> confirmStopped(ShardRecovery recovery) throws IOException {
      Set<String> confirmed = new LinkedHashSet<>(stopped);
      List<String> unknown = recovery.possiblyRunning(confirmed);
      if (!unknown.isEmpty()
          && !yes
          && Confirmation.ask(
              terminal(),
              "Have you checked that %s are stopped, and not just cut off?"
                  .formatted(String.join(",", unknown)))) {
        confirmed.addAll(unknown);
      }
      recovery.checkStopped(confirmed);
      return confirmed;
    }

    private void report(
        ClusterStatus status,
        ClusterStatus.Group group,
        boolean isServing,
        @Nullable String survivor) {
      PrintStream out = terminal().out();
      if (!isServing) {
        out.printf(
            "Group %s belongs to a split and holds no current entries. Discarding it cancels a split in progress. After the switch, it loses the group's change history, and transactions of that moment may stay partly applied.%n",
            group.number());
        return;
      }
      List<String> keyspaces =
          status.map().keyspaces().values().stream()
              .filter(keyspace -> keyspace.pool().equals(group.pool()))
              .map(ShardMap.KeyspaceRoute::name)
              .toList();
      out.printf(
          "Group %s of pool %s holds a part of the keyspaces %s.%n",
          number, group.pool(), String.join(", ", keyspaces));
      if (survivor == null) {
        out.println(
            "None of its replicas responds, so all its entries will be lost. If you have backups, run 'kv backup list' first, and afterwards 'kv restore --shard' with the latest time that it shows.");
      } else {
        long lastIndex = Objects.requireNonNull(group.replicas().get(survivor)).lastIndex();
        out.printf(
            "Its most recent replica is on %s%s.%n",
            survivor, lastIndex == 0 ? "" : ", with the log up to entry " + lastIndex);
        out.println(
            "Acknowledged writes that had not reached that node will be lost: those of the last moments before the failure, or all since it went down or fell behind.");
      }
      out.println(
          "Transactions of that time may be partly applied, a lock may be granted twice, and the shard's watches must start again.");
      out.println(
          "The other replicas are discarded once the recovered shard has a healthy majority. If a node can still be started, do that instead.");
    }
  }
}
