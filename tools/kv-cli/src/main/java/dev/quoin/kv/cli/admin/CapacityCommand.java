package dev.quoin.kv.cli.admin;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.command.Confirmation;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.RowPrinter;
import dev.quoin.kv.cli.command.StoreAdminCommand;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.UsageException;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "capacity",
    description = {
      "Show, set or remove the capacity of a keyspace.",
      "Above its capacity, a keyspace deletes the entries that were written longest ago. Use it only"
          + " for caches. Setting a capacity replaces both limits, and creates the keyspace if"
          + " necessary."
    })
final class CapacityCommand extends StoreAdminCommand {
  private static final String NONE = "none";

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the keyspace.")
  String name = "";

  @Option(
      names = "--entries",
      paramLabel = "N",
      description = "Maximum number of entries, or 'none'.")
  @Nullable String entries;

  @Option(
      names = "--bytes",
      paramLabel = "SIZE",
      description = "Maximum total size of the keys and values, such as 500MiB or 20GB, or 'none'.")
  @Nullable String bytes;

  @Option(names = "--remove", description = "Remove the capacity, so that nothing is evicted.")
  boolean remove;

  @Option(names = "--yes", description = "Do not ask for confirmation before entries are deleted.")
  boolean yes;

  CapacityCommand(Terminal terminal) {
    super(terminal);
  }

  /** Returns the capacity to set, or null to show the current one. */
  private @Nullable Capacity wanted() {
    if (entries == null && bytes == null) {
      return remove ? Capacity.UNLIMITED : null;
    } else if (remove) {
      throw new UsageException("--remove cannot be combined with --entries or --bytes");
    }
    return new Capacity(
        entries == null || entries.equals(NONE) ? Long.MAX_VALUE : count(entries),
        bytes == null || bytes.equals(NONE)
            ? Long.MAX_VALUE
            : KeyspaceCommand.bytes("--bytes", bytes));
  }

  private static long count(String text) {
    if (!text.matches("[1-9]\\d{0,17}")) {
      throw new UsageException("--entries: " + text + " (expected: a positive number, or none)");
    }
    return Long.parseLong(text);
  }

  @Override
  protected OpenStore openStore(Duration timeout) {
    if (wanted() == null) {
      store.useReadOnly();
    }
    return super.openStore(timeout);
  }

  @Override
  protected void run(OpenStore opened) throws IOException {
    Kv kv = opened.kv();
    Capacity wanted = wanted();
    boolean exists = kv.keyspaces().contains(name);
    if ((wanted == null || wanted.isUnlimited()) && !exists) {
      throw KvException.notApplied(ErrorCode.NOT_FOUND, "keyspace " + name + " does not exist");
    }
    if (wanted != null) {
      if (exists && !yes) {
        confirmLoss(kv, wanted);
      }
      kv.setCapacity(name, wanted);
      if (!exists) {
        terminal()
            .err()
            .println(
                "kv: created keyspace " + name + ", which did not exist; see 'kv keyspace list'");
      }
      printer()
          .result(
              "OK",
              Map.of(
                  "keyspace",
                  name,
                  "entries",
                  limit(wanted.entries()),
                  "bytes",
                  limit(wanted.bytes())));
      return;
    }
    Capacity capacity = kv.capacity(name);
    RowPrinter rows = new RowPrinter(format, terminal(), "keyspace", "entries", "bytes");
    rows.add(name, limit(capacity.entries()), limit(capacity.bytes()));
    rows.end();
  }

  /** If the capacity deletes entries, the user must agree. */
  private void confirmLoss(Kv kv, Capacity wanted) throws IOException {
    String loss = EvictionForecast.of(kv, name, wanted);
    if (loss != null) {
      terminal().err().println("kv: warning: " + loss);
      Confirmation.requireWithoutHanging(
          terminal(), "Set the capacity?", "the capacity is unchanged");
    }
  }

  static Object limit(long value) {
    return value == Long.MAX_VALUE ? NONE : value;
  }
}
