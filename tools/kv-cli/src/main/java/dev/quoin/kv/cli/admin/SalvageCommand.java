package dev.quoin.kv.cli.admin;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.command.ExitCodes;
import dev.quoin.kv.cli.command.FailureReport;
import dev.quoin.kv.cli.command.JsonOutput;
import dev.quoin.kv.cli.command.LostLeases;
import dev.quoin.kv.cli.command.OutputFormat;
import dev.quoin.kv.cli.command.Progress;
import dev.quoin.kv.cli.command.ResultPrinter;
import dev.quoin.kv.cli.command.StoreOptions;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.TerminalCommand;
import dev.quoin.kv.core.Finding;
import dev.quoin.kv.core.SalvageReport;
import dev.quoin.kv.core.VerifyListener;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.core.JsonGenerator;

@Command(
    name = "salvage",
    description = {
      "Save everything readable from a damaged local store to a new directory.",
      "Lists what is lost, and does not change the damaged store.",
      "Exits with 0 once the new store is complete, and with 5 if nothing is readable.",
      "The findings go to standard output; docs/guides/damage.md explains them. In JSON,"
          + " each has effect, description and, where known, keyspace and key or keyBase64. The"
          + " summary has entries (saved), keyspaces, bytes, lost, unidentified, stale and"
          + " harmless."
    })
public final class SalvageCommand extends TerminalCommand implements Callable<Integer> {
  @Option(names = "--data", paramLabel = "DIR", required = true, description = "The damaged store.")
  Path data = Path.of("");

  @Option(
      names = "--to",
      paramLabel = "DIR",
      required = true,
      description = "A new or empty directory for the saved store.")
  Path to = Path.of("");

  @Option(
      names = "--engine",
      paramLabel = "ENGINE",
      description = "Fail unless the damaged store has this engine.")
  @Nullable String engine;

  @Option(
      names = "--set",
      paramLabel = "NAME=VALUE",
      description = "Storage engine setting; repeatable.")
  Map<String, String> settings = Map.of();

  @Option(
      names = "-w",
      paramLabel = "FORMAT",
      defaultValue = "simple",
      description = "Output format: simple, json or table (default: ${DEFAULT-VALUE}).")
  OutputFormat format = OutputFormat.SIMPLE;

  @Option(names = "--json", description = "Same as -w json.")
  boolean json;

  SalvageCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  public Integer call() throws IOException {
    OutputFormat output = json ? OutputFormat.JSON : format;
    StoreOptions store = new StoreOptions();
    store.engine = engine;
    store.settings = settings;
    Progress progress = new Progress(terminal(), "saved", 0);
    FindingLines lines =
        output == OutputFormat.JSON
            ? new FindingLines(this::printJson, true)
            : new FindingLines(terminal().out()::println, false);
    SalvageReport report;
    try {
      report = store.salvage(data).to(to, new Listener(lines, progress));
    } catch (KvException e) {
      throw withAdvice(e);
    }
    lines.end();
    progress.end(report.entries());
    LostLeases.printStep(terminal());
    ResultPrinter.of(output, terminal().out())
        .result(
            "saved %s entries in %s keyspaces to %s; %s named keys lost, %s unidentified losses, %s keys possibly stale"
                .formatted(
                    report.entries(),
                    report.keyspaces(),
                    to,
                    report.lost(),
                    report.unidentified(),
                    report.stale()),
            new TreeMap<>(
                Map.of(
                    "entries", report.entries(),
                    "keyspaces", report.keyspaces(),
                    "bytes", report.bytes(),
                    "lost", report.lost(),
                    "stale", report.stale(),
                    "unidentified", report.unidentified(),
                    "harmless", report.harmless())));
    terminal().out().flush();
    return report.entries() == 0 && report.lost() + report.unidentified() > 0
        ? ExitCodes.DAMAGED
        : 0;
  }

  /** Replaces the usual advice, which would be to verify and salvage. */
  static RuntimeException withAdvice(KvException failure) {
    return switch (failure.code()) {
      case DAMAGED ->
          new FailureReport.WithAdvice(failure, "nothing can be salvaged, so restore a backup");
      case WRONG_ENGINE ->
          new FailureReport.WithAdvice(
              failure, "a damaged replica is rebuilt from the other nodes of its cluster");
      default -> failure;
    };
  }

  private record Listener(FindingLines lines, Progress progress) implements VerifyListener {
    @Override
    public void progress(String keyspace, long entries, long bytes) {
      progress.at(entries, 0);
    }

    @Override
    public void found(Finding finding) {
      lines.add(finding);
    }
  }

  private void printJson(Finding finding) {
    PrintStream out = terminal().out();
    JsonGenerator json = JsonOutput.generator(out);
    json.writeStartObject();
    json.writeStringProperty("effect", finding.effect().name().toLowerCase(Locale.ROOT));
    if (finding.keyspace() != null) {
      json.writeStringProperty("keyspace", finding.keyspace());
    }
    Bytes key = finding.key();
    if (key != null) {
      JsonOutput.field(json, "key", key);
    }
    json.writeStringProperty("description", finding.description());
    json.writeEndObject();
    json.flush();
    out.write('\n');
  }
}
