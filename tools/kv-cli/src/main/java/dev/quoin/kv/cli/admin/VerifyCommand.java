package dev.quoin.kv.cli.admin;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.command.ExitCodes;
import dev.quoin.kv.cli.command.KeyspaceOptionsCommand;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.OutputFormat;
import dev.quoin.kv.cli.command.Progress;
import dev.quoin.kv.cli.command.ResultPrinter;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.Finding;
import dev.quoin.kv.core.SalvageReport;
import dev.quoin.kv.core.VerifyListener;
import dev.quoin.kv.core.VerifyReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;

@Command(
    name = "verify",
    description = {
      "Verify the checksums of all data in a local store, without changing it.",
      "Lists the damaged keys, and exits with 5 if any data is damaged.",
      "The findings go to standard error; docs/guides/damage.md explains them. Fields in"
          + " JSON: entries (readable or lost), keyspaces, bytes and damaged (all findings except"
          + " torn)."
    })
public final class VerifyCommand extends KeyspaceOptionsCommand {
  VerifyCommand(Terminal terminal) {
    super(terminal);
    store.useReadOnly();
  }

  @Override
  protected int run() throws IOException {
    Progress progress = new Progress(terminal(), "verified", 0);
    FindingLines lines =
        new FindingLines(
            finding -> terminal().err().println("kv: " + finding), format == OutputFormat.JSON);
    Listener listener = new Listener(terminal(), progress, lines);
    VerifyReport report =
        store.data == null ? verifyShared(listener) : verify(store.data, listener);
    lines.end();
    progress.end(report.entries());
    ResultPrinter.of(format, terminal().out())
        .result(
            "%s entries in %s keyspaces, %s damaged"
                .formatted(report.entries(), report.keyspaces(), report.damaged()),
            Map.of(
                "entries", report.entries(),
                "keyspaces", report.keyspaces(),
                "bytes", report.bytes(),
                "damaged", report.damaged()));
    if (report.damaged() == 0) {
      return 0;
    }
    terminal()
        .err()
        .printf(
            "kv: any damage can keep the store from opening after a crash; save everything readable with '%s salvage --data %s --to NEW_DIR'%n",
            Terminal.commandName(), store.data == null ? "DIR" : store.data);
    return ExitCodes.DAMAGED;
  }

  /** Verifies the store that the enclosing shell has open. */
  private VerifyReport verifyShared(Listener listener) {
    OpenStore shared = store.shared(terminal(), true);
    EmbeddedKv kv = shared == null ? null : shared.embedded();
    if (kv == null) {
      throw new UsageException(
          "verify works only on a local store; specify its directory with --data");
    }
    return kv.verify(listener);
  }

  private VerifyReport verify(Path directory, Listener listener) {
    try {
      SalvageReport found = store.salvage(directory).verify(listener);
      long damaged = found.lost() + found.unidentified() + found.stale() + found.harmless();
      return new VerifyReport(
          found.keyspaces(), found.entries() + found.lost(), found.bytes(), damaged);
    } catch (KvException e) {
      if (e.code() != ErrorCode.UNSUPPORTED) {
        throw SalvageCommand.withAdvice(e);
      }
      terminal().err().println("kv: hint: " + e.getMessage() + ", so the store is opened normally");
      try (OpenStore opened = store.open(terminal(), true)) {
        return Objects.requireNonNull(opened.embedded()).verify(listener);
      }
    }
  }

  private record Listener(Terminal terminal, Progress progress, FindingLines lines)
      implements VerifyListener {
    @Override
    public void progress(String keyspace, long entries, long bytes) {
      progress.at(entries, 0);
    }

    @Override
    public void damaged(String keyspace, Bytes key, KvException cause) {
      terminal.err().println("kv: " + cause.getMessage());
    }

    @Override
    public void found(Finding finding) {
      lines.add(finding);
    }
  }
}
