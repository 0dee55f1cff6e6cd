package dev.quoin.kv.cli.admin;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.command.FailureReport;
import dev.quoin.kv.cli.command.NodeAdminCommand;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.internal.status.ComparisonFacts;
import dev.quoin.kv.internal.status.StatusFacts;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;

@Command(
    name = "compare",
    description = {
      "Compare the replicas of all Raft shards now, and rebuild those that differ from their majority.",
      "Exits with 0 if all are equal, with 5 if any differ, and with 3 if a replica could not be compared."
    })
final class CompareCommand extends NodeAdminCommand {
  CompareCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  protected void run(KvClient client) throws IOException {
    StatusFacts own = new StatusFacts(client.describe());
    if (own.epoch() < 0) {
      throw new UsageException(
          "a standalone node has no replicas to compare; stop it and run kv verify instead");
    }
    String node = own.node();
    client.admin().compareReplicas(node);
    ComparisonFacts[] latest = new ComparisonFacts[1];
    Polling.await(
        terminal(),
        () -> {
          ComparisonFacts now = progress(client, node);
          latest[0] = now;
          return now.finished() == now.shards()
              ? null
              : "compared %s of %s shards, %s MiB"
                  .formatted(now.finished(), now.shards(), now.bytes() >> 20);
        });
    report(latest[0]);
  }

  private static ComparisonFacts progress(KvClient client, String node) {
    ComparisonFacts facts = ComparisonFacts.read(client.admin().describe(node));
    if (facts == null) {
      throw KvException.notApplied(
          ErrorCode.CANCELLED,
          "node %s restarted during the comparison; run kv shard compare again".formatted(node));
    }
    return facts;
  }

  private void report(ComparisonFacts result) throws IOException {
    result.differing().values().forEach(terminal().err()::println);
    result.incomplete().values().forEach(terminal().err()::println);
    if (!result.differing().isEmpty()) {
      throw failure(
          ErrorCode.DAMAGED,
          "the replicas of groups %s differ".formatted(result.differing().keySet()),
          "run the command again when kv status shows them healthy");
    } else if (!result.incomplete().isEmpty()) {
      throw failure(
          ErrorCode.UNAVAILABLE,
          "groups %s were not compared completely".formatted(result.incomplete().keySet()),
          "no difference was found");
    }
    printer()
        .result(
            "OK: the replicas of %s shards are equal".formatted(result.shards()),
            Map.of("shards", result.shards(), "bytes", result.bytes()));
  }

  private static RuntimeException failure(ErrorCode code, String what, String advice) {
    return new FailureReport.WithAdvice(KvException.notApplied(code, what), advice);
  }
}
