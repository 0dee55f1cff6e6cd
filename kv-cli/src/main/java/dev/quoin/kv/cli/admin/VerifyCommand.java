package dev.quoin.kv.cli.admin;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.command.Failures;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.Progress;
import dev.quoin.kv.cli.command.StoreCommand;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.core.VerifyListener;
import dev.quoin.kv.core.VerifyReport;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;

@Command(
    name = "verify",
    description = {
      "Verify the checksums of all data in a local store.",
      "Exits with 5 if any data is damaged."
    })
public final class VerifyCommand extends StoreCommand {
  VerifyCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  protected void check() {
    OpenStore shared = store.shared(terminal(), true);
    if (store.data == null && (shared == null || shared.embedded() == null)) {
      throw new UsageException(
          "verify works only on a local store; specify its directory with --data");
    }
  }

  @Override
  protected int run(OpenStore opened, Keyspace keyspace) throws IOException {
    Progress progress = new Progress(terminal(), "verified", 0);
    VerifyReport report =
        Objects.requireNonNull(opened.embedded()).verify(new Listener(terminal(), progress));
    progress.end(report.entries());
    printer()
        .result(
            "%s entries in %s keyspaces, %s damaged"
                .formatted(report.entries(), report.keyspaces(), report.damaged()),
            Map.of(
                "entries", report.entries(),
                "keyspaces", report.keyspaces(),
                "bytes", report.bytes(),
                "damaged", report.damaged()));
    return report.damaged() == 0 ? 0 : Failures.DAMAGED;
  }

  private record Listener(Terminal terminal, Progress progress) implements VerifyListener {
    @Override
    public void progress(String keyspace, long entries, long bytes) {
      progress.at(entries, 0);
    }

    @Override
    public void damaged(String keyspace, Bytes key, KvException cause) {
      terminal.err().println("kv: " + cause.getMessage());
    }
  }
}
