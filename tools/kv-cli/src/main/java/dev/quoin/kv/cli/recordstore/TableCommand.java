package dev.quoin.kv.cli.recordstore;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.command.HintPrinter;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.OutputFormat;
import dev.quoin.kv.cli.command.RowPrinter;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.internal.text.Escapes;
import dev.quoin.kv.records.IndexStatus;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "table",
    mixinStandardHelpOptions = true,
    description = {
      "List tables with their indexes, watch the build of an index, or drop one.",
      "The commands find a table by its name, in any record store that you may read.",
      "They search with a few reads for each record store. --keyspace and --store narrow"
          + " the search. Use them if a name occurs twice, if there are thousands of tenants, or"
          + " if your grant covers only one record store. Looking needs the permission read, and"
          + " changing also needs write.",
      "A missing table or index gives the exit code 1, and so does a refused confirmation."
          + " An empty list gives 0."
    },
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      TableCommand.ListAll.class,
      TableCommand.Watch.class,
      TableCommand.DropIndex.class
    })
public final class TableCommand {
  /** Base class of the commands that print indexes. */
  abstract static class IndexReport extends RecordStoreCommand {
    IndexReport(Terminal terminal) {
      super(terminal);
      store.useReadOnly();
    }

    final RowPrinter rows() {
      return new RowPrinter(
          format,
          terminal(),
          "keyspace",
          "store",
          "table",
          "index",
          "version",
          "unique",
          "state",
          "percent",
          "notes");
    }

    final void print(RowPrinter rows, Found found, List<IndexStatus> indexes) throws IOException {
      String keyspace = found.keyspace();
      String storeName =
          format == OutputFormat.JSON ? found.storeName() : Escapes.of(found.storeName());
      if (indexes.isEmpty() && format == OutputFormat.SIMPLE) {
        printLine(keyspace, storeName, found.name(), "no indexes");
      } else if (indexes.isEmpty() && format == OutputFormat.JSON) {
        rows.add(keyspace, storeName, found.name());
      } else if (indexes.isEmpty()) {
        rows.add(keyspace, storeName, found.name(), "-", "-", "-", "-", "-", "-");
      }
      for (IndexStatus index : indexes) {
        String state = index.state().name().toLowerCase(Locale.ROOT).replace('_', '-');
        int percent = (int) (100 * index.progress());
        if (format == OutputFormat.SIMPLE) {
          printLine(
              keyspace,
              storeName,
              found.name(),
              (index.isUnique() ? "unique index " : "index ") + index.name(),
              "version " + index.version(),
              state
                  + (index.state() == IndexStatus.State.BUILDING ? " " + percent + "%" : "")
                  + (index.notes() > 0 ? ", " + index.notes() + " notes" : ""));
        } else {
          rows.add(
              keyspace,
              storeName,
              found.name(),
              index.name(),
              index.version(),
              index.isUnique(),
              state,
              percent,
              index.notes());
        }
      }
      if (indexes.stream().anyMatch(index -> index.notes() > 0)) {
        // This table declares no index, so it reads no rows, and names only forgotten indexes.
        found.table().verify().forEach(new HintPrinter(terminal())::warn);
      }
    }
  }

  @Command(
      name = "list",
      description = {
        "List the tables, with the state of each index.",
        "Prints the keyspace, record store and table, and for each index its version and state:"
            + " building, catching-up, ready or dropped. A note stands for a row that waits to be"
            + " indexed, or cannot be. A warning names each index whose notes no application has"
            + " worked on for an hour.",
        "Fields in JSON: keyspace, store, table, and for an index also index, version,"
            + " unique, state, percent and notes."
      })
  static final class ListAll extends IndexReport {
    ListAll(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(OpenStore opened) throws IOException {
      RowPrinter rows = rows();
      for (Found found : finder.all(opened.kv(), Finder.Kind.TABLE, terminal())) {
        print(rows, found, found.table().indexes());
      }
      rows.end();
    }
  }

  @Command(
      name = "watch",
      description = {
        "Print the progress of a table's indexes until all are built and have no notes.",
        "Only an application that declares an index builds it.",
        "Prints the rows of 'kv table list' as they change, with the same fields in JSON."
      })
  static final class Watch extends IndexReport {
    private static final Duration MIN_PAUSE = Duration.ofSeconds(1);

    /** Reading the progress counts the rows, which should take a small share of the time. */
    private static final int PAUSE_PER_READ_TIME = 9;

    @Parameters(index = "0", paramLabel = "TABLE", description = "Name of the table.")
    String name = "";

    Watch(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(OpenStore opened) throws IOException {
      Found found = finder.one(opened.kv(), Finder.Kind.TABLE, name);
      Clock clock = Platform.system().clock();
      List<IndexStatus> printed = List.of();
      while (true) {
        long beganNanos = clock.nanos();
        List<IndexStatus> indexes = found.table().indexes();
        List<IndexStatus> changed = new ArrayList<>(indexes);
        changed.removeAll(printed);
        if (!changed.isEmpty() || indexes.isEmpty()) {
          RowPrinter rows = rows();
          print(rows, found, changed);
          rows.end();
        }
        printed = indexes;
        if (terminal().isOutputBroken() || indexes.stream().allMatch(Watch::isComplete)) {
          return;
        } else if (opened.embedded() != null) {
          throw KvException.notApplied(
              ErrorCode.CONDITION_FAILED,
              "no application can build an index while kv has the directory open; start the application, let it serve its store, and use --endpoints");
        }
        pause(Math.max(MIN_PAUSE.toNanos(), PAUSE_PER_READ_TIME * (clock.nanos() - beganNanos)));
      }
    }

    private static boolean isComplete(IndexStatus index) {
      return index.state() != IndexStatus.State.BUILDING && index.notes() == 0;
    }

    private static void pause(long nanos) {
      try {
        Thread.sleep(Duration.ofNanos(nanos).toMillis());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw KvException.notApplied(
            ErrorCode.CANCELLED, "interrupted while watching the build", e);
      }
    }
  }

  @Command(
      name = "drop-index",
      description = {
        "Delete one version of an index.",
        "Lookups in it then fail, a unique index no longer rejects duplicates, and that version"
            + " cannot be built again. It asks for confirmation.",
        "Fields in JSON: dropped and version."
      })
  static final class DropIndex extends RecordStoreCommand {
    @Parameters(index = "0", paramLabel = "TABLE", description = "Name of the table.")
    String name = "";

    @Parameters(index = "1", paramLabel = "INDEX", description = "Name of the index.")
    String index = "";

    @Parameters(
        index = "2",
        paramLabel = "VERSION",
        description = "Version of the index, as 'kv table list' prints it.")
    int version;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    boolean yes;

    DropIndex(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(OpenStore opened) throws IOException {
      Found found = finder.one(opened.kv(), Finder.Kind.TABLE, name);
      String subject =
          "version %s of index %s of table %s".formatted(version, Escapes.of(index), name);
      if (found.table().indexes().stream()
          .noneMatch(each -> each.name().equals(index) && each.version() == version)) {
        throw KvException.notApplied(
            ErrorCode.CONDITION_FAILED,
            "there is no " + subject + "; 'kv table list' shows the indexes");
      }
      if (!yes) {
        confirm("Drop " + subject + " in record store " + Escapes.of(found.storeName()) + "?");
      }
      found.table().dropIndex(index, version);
      printer().result("OK", Map.of("dropped", index, "version", version));
    }
  }
}
