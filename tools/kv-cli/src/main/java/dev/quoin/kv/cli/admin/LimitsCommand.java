package dev.quoin.kv.cli.admin;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.cli.command.Definitions;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.RowPrinter;
import dev.quoin.kv.cli.command.StoreAdminCommand;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.UsageException;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "limits",
    description = {
      "Show or raise the limits on the size of a keyspace's keys and values.",
      "Prints the keyspace, its key limit and its value limit, in bytes. A limit is never lowered, and raising one copies no data. It creates a missing keyspace as a write does: in a cluster, on one shard."
    })
final class LimitsCommand extends StoreAdminCommand {
  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the keyspace.")
  String name = "";

  @Option(
      names = "--key-limit",
      paramLabel = "SIZE",
      description = "Maximum key size, up to 4KiB. More than 480 needs the engine mmap or rocks.")
  @Nullable String key;

  @Option(
      names = "--value-limit",
      paramLabel = "SIZE",
      description = "Maximum value size, up to 16MiB.")
  @Nullable String value;

  LimitsCommand(Terminal terminal) {
    super(terminal);
  }

  /** Returns the limits to raise to, with 0 for one that was not given. */
  private SizeLimits wanted() {
    return new SizeLimits(
        bytes("--key-limit", key, SizeLimits.MAX.keyBytes()),
        bytes("--value-limit", value, SizeLimits.MAX.valueBytes()));
  }

  private static int bytes(String option, @Nullable String text, int max) {
    long bytes = text == null ? 0 : KeyspaceCommand.size(text);
    if (text != null && (bytes < 1 || bytes > max)) {
      throw new UsageException(
          "%s: %s (expected: a size such as 2KiB, of at most %s bytes)"
              .formatted(option, text, max));
    }
    return (int) bytes;
  }

  private boolean onlyShows() {
    return wanted().equals(new SizeLimits(0, 0));
  }

  @Override
  protected OpenStore openStore(Duration timeout) {
    if (onlyShows()) {
      store.useReadOnly();
    }
    // A raise may precede the first load, so it creates the store too.
    return store.open(terminal(), onlyShows(), timeout);
  }

  @Override
  protected void run(OpenStore opened) throws IOException {
    boolean exists = opened.kv().keyspaces().contains(name);
    if (onlyShows() && !exists) {
      throw KvException.notApplied(ErrorCode.NOT_FOUND, "keyspace " + name + " does not exist");
    }
    SizeLimits limits = onlyShows() ? new Definitions(opened).limits(name) : null;
    SizeLimits wanted = wanted();
    if (limits == null) {
      limits = opened.kv().raiseLimits(name, wanted.keyBytes(), wanted.valueBytes());
    }
    if (!exists) {
      terminal()
          .err()
          .println(
              "kv: created keyspace "
                  + name
                  + ", which did not exist; in a cluster it has one shard, unlike one of 'kv keyspace create'");
    }
    warnIfHigher("key", limits.keyBytes(), wanted.keyBytes());
    warnIfHigher("value", limits.valueBytes(), wanted.valueBytes());
    RowPrinter rows = new RowPrinter(format, terminal(), "keyspace", "keyLimit", "valueLimit");
    rows.add(name, limits.keyBytes(), limits.valueBytes());
    rows.end();
  }

  private void warnIfHigher(String what, int limit, int wanted) {
    if (wanted != 0 && limit > wanted) {
      terminal()
          .err()
          .printf(
              "kv: warning: the %s limit stays %s bytes, because a limit is never lowered%n",
              what, limit);
    }
  }
}
