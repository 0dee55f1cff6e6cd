package dev.quoin.kv.cli.admin;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.command.Confirmation;
import dev.quoin.kv.cli.command.NodeAdminCommand;
import dev.quoin.kv.cli.command.OutputFormat;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.spi.message.ClusterStatus;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.routing.ShardMap;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "shard",
    mixinStandardHelpOptions = true,
    description = "Recover a shard that has lost its majority.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = ShardCommand.Recover.class)
public final class ShardCommand {
  @Command(
      name = "recover",
      description = {
        "Continue a shard that has lost its majority from its most recent surviving replica.",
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
        description = "Recover even from a replica that missed the split that created the shard.")
    boolean force;

    Recover(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(KvClient client) throws IOException {
      ClusterStatus status = ClusterStatus.of(client.admin().map(), client.admin().replicas());
      ClusterStatus.Group group = status.groups().get(number);
      if (group == null || number == CatalogState.CATALOG_GROUP) {
        throw KvException.notApplied(
            ErrorCode.NOT_FOUND, "group " + number + " is not a shard; see kv status");
      }
      // The log that Raft would elect has the highest term, and then the most entries.
      Map.Entry<String, ReplicaStatus> survivor =
          group.replicas().entrySet().stream()
              .filter(
                  each ->
                      group.members().contains(each.getKey())
                          && each.getValue().role() != ReplicaStatus.Role.LEARNER)
              .max(
                  Map.Entry.comparingByValue(
                      Comparator.comparingInt(ReplicaStatus::term)
                          .thenComparingLong(ReplicaStatus::lastIndex)))
              .orElseThrow(
                  () ->
                      KvException.notApplied(
                          ErrorCode.UNAVAILABLE,
                          "no replica of group "
                              + number
                              + " responds; start one of its nodes, or restore a backup"));
      if (status.isServing(group)
          && group.leader() != null
          && group.replicas().size() > group.members().size() / 2) {
        throw KvException.notApplied(
            ErrorCode.CONDITION_FAILED,
            "group " + number + " has a majority and needs no recovery");
      }
      String unfilled =
          client.admin().describe(survivor.getKey()).get(ClusterStatus.UNFILLED_FACT + number);
      if (unfilled != null && !force) {
        throw KvException.notApplied(
            ErrorCode.CONDITION_FAILED,
            unfilled + "; restore a backup, or accept that loss with --force");
      }
      if (format != OutputFormat.JSON || !yes) {
        report(status, group, survivor.getKey(), survivor.getValue());
      }
      if (!yes
          && !Confirmation.ask(
              terminal(), "Recover group " + number + " from " + survivor.getKey() + "?")) {
        throw KvException.notApplied(
            ErrorCode.CONDITION_FAILED, "recovery canceled; answer yes or use --yes to proceed");
      }
      client.admin().recoverGroup(number, survivor.getKey());
      printer()
          .result(
              status.isServing(group)
                  ? "recovered group %s from %s; see kv status for its new number"
                      .formatted(number, survivor.getKey())
                  : "discarded group " + number,
              Map.of("recovered", number, "from", survivor.getKey()));
    }

    private void report(
        ClusterStatus status, ClusterStatus.Group group, String node, ReplicaStatus replica) {
      PrintStream out = terminal().out();
      if (!status.isServing(group)) {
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
      out.printf(
          "Its most recent replica is on %s%s.%n",
          node,
          replica.lastIndex() == 0 ? "" : ", with the log up to entry " + replica.lastIndex());
      out.println(
          "Acknowledged writes that had not reached that node will be lost: those of the last moments before the failure, or all since it went down or fell behind. Transactions of that time may be partly applied, a lock may be granted twice, and the shard's watches must start again.");
      out.println(
          "The other replicas are discarded when their nodes return. If a node can still be started, do that instead.");
    }
  }
}
