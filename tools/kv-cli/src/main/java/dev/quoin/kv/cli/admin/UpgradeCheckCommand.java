package dev.quoin.kv.cli.admin;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.command.DurationConverter;
import dev.quoin.kv.cli.command.JsonOutput;
import dev.quoin.kv.cli.command.NodeAdminCommand;
import dev.quoin.kv.cli.command.OutputFormat;
import dev.quoin.kv.cli.command.RowPrinter;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.client.ClusterAdmin;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.UpgradeStatus;
import dev.quoin.kv.internal.status.Facts;
import dev.quoin.kv.internal.status.StatusFacts;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.core.JsonGenerator;

@Command(
    name = "check",
    description = {
      "Check whether the next step of an upgrade is safe.",
      "Shows the release and feature level of each node, and changes nothing. Exits with 0 if the"
          + " step is safe and with 1 otherwise.",
      "Fields in JSON: nodes, featureLevel, canStop, canFinish, finished, stopObstacles,"
          + " finishObstacles and warnings."
    })
final class UpgradeCheckCommand extends NodeAdminCommand {
  private static final Duration PAUSE = Duration.ofMillis(200);

  enum Step {
    STOP,
    FINISH
  }

  @Option(
      names = "--for",
      paramLabel = "STEP",
      description = "Step to check: stop (stopping one node) or finish (default: stop).")
  Step step = Step.STOP;

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      converter = DurationConverter.Seconds.class,
      description = "Maximum time to wait for the step to become safe (default: 0).")
  double waitSeconds;

  UpgradeCheckCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  protected void run(KvClient client) throws IOException {
    if (!(waitSeconds >= 0)) {
      throw new UsageException("--wait: " + waitSeconds + " (expected: >= 0)");
    }
    UpgradeStatus status = await(client);
    List<String> warnings = certificateWarnings(client.admin(), status);
    if (format == OutputFormat.JSON) {
      json(status, warnings);
    } else {
      text(status, warnings);
    }
    if (!isSafe(status)) {
      throw KvException.notApplied(
          ErrorCode.CONDITION_FAILED,
          step == Step.STOP
              ? "stopping a node is not safe until every group has three up-to-date replicas"
                  + " and every node has valid certificates; start any node that is down, replace"
                  + " any certificate listed, then check again with --wait"
              : "the upgrade cannot be finished until all nodes run the new release;"
                  + " upgrade or start the remaining nodes, then check again with --wait");
    }
  }

  /** Returns the problems with certificates that do not prevent a restart yet. */
  private static List<String> certificateWarnings(ClusterAdmin admin, UpgradeStatus status) {
    List<String> warnings = new ArrayList<>();
    for (UpgradeStatus.Member node : status.nodes()) {
      if (node.release() == null) {
        continue;
      }
      try {
        new StatusFacts(admin.describe(node.name()))
            .withPrefix(Facts.CERTIFICATE).values().stream()
                .filter(warning -> !status.stopObstacles().contains(warning))
                .forEach(warnings::add);
      } catch (KvException e) {
        warnings.add(
            "cannot check the certificates of node %s: %s".formatted(node.name(), e.getMessage()));
      }
    }
    return warnings;
  }

  private boolean isSafe(UpgradeStatus status) {
    return step == Step.STOP ? status.canStop() : status.canFinish();
  }

  private UpgradeStatus await(KvClient client) {
    Platform platform = Platform.system();
    Clock clock = platform.clock();
    long began = clock.nanos();
    while (true) {
      boolean isLast = (clock.nanos() - began) / 1e9 >= waitSeconds;
      try {
        UpgradeStatus status = UpgradeStatus.of(client.admin());
        if (isLast || isSafe(status)) {
          return status;
        }
      } catch (KvException e) {
        // The only endpoint given may be the node that is restarting.
        if (isLast || !(e.code().isRetryable() || e.code() == ErrorCode.DEADLINE_EXCEEDED)) {
          throw e;
        }
      }
      CompletableFuture<Boolean> paused = new CompletableFuture<>();
      platform.scheduler().schedule(() -> paused.complete(true), PAUSE);
      paused.join();
    }
  }

  private void text(UpgradeStatus status, List<String> warnings) throws IOException {
    RowPrinter rows =
        new RowPrinter(OutputFormat.TABLE, terminal(), "node", "release", "feature level");
    for (UpgradeStatus.Member node : status.nodes()) {
      String release = node.release();
      rows.add(
          node.name(),
          release == null ? new RowPrinter.Alarm("no response") : release,
          level(node.featureLevel()));
    }
    rows.end();
    PrintStream out = terminal().out();
    out.println();
    out.println("cluster feature level: " + level(status.featureLevel()));
    out.println("safe to stop a node:   " + verdict(status.stopObstacles()));
    out.println(
        "ready to finish:       "
            + verdict(status.finishObstacles())
            + (status.canFinish() && status.isFinished() ? " (already finished)" : ""));
    for (String warning : warnings) {
      terminal().alarm(warning);
      out.println();
    }
  }

  private static String level(int level) {
    return level == 0 ? "not reported" : Integer.toString(level);
  }

  private static String verdict(List<String> obstacles) {
    return obstacles.isEmpty() ? "yes" : "no: " + String.join("; ", obstacles);
  }

  private void json(UpgradeStatus status, List<String> warnings) throws IOException {
    JsonGenerator json = JsonOutput.generator(terminal().out());
    json.writeStartObject();
    json.writeArrayPropertyStart("nodes");
    for (UpgradeStatus.Member node : status.nodes()) {
      json.writeStartObject();
      json.writeStringProperty("node", node.name());
      json.writeStringProperty("release", node.release());
      json.writeNumberProperty("featureLevel", node.featureLevel());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeNumberProperty("featureLevel", status.featureLevel());
    json.writeBooleanProperty("canStop", status.canStop());
    json.writeBooleanProperty("canFinish", status.canFinish());
    json.writeBooleanProperty("finished", status.isFinished());
    array(json, "stopObstacles", status.stopObstacles());
    array(json, "finishObstacles", status.finishObstacles());
    array(json, "warnings", warnings);
    json.writeEndObject();
    json.flush();
    terminal().out().write('\n');
  }

  private static void array(JsonGenerator json, String name, List<String> texts) {
    json.writeName(name);
    json.writeArray(texts.toArray(String[]::new), 0, texts.size());
  }
}
