package dev.quoin.kv.cli.backup;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.backup.Backup;
import dev.quoin.kv.backup.BackupInfo;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.backup.Retention;
import dev.quoin.kv.cli.command.DurationConverter;
import dev.quoin.kv.cli.command.ExitCodes;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.OutputFormat;
import dev.quoin.kv.cli.command.ResultPrinter;
import dev.quoin.kv.cli.command.RowPrinter;
import dev.quoin.kv.cli.command.StoreAdminCommand;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.TerminalCommand;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    description = "Create, list, verify and prune backups in a directory or an S3 bucket.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      BackupCommand.Create.class,
      BackupCommand.ListAll.class,
      BackupCommand.Verify.class,
      BackupCommand.Prune.class
    })
public final class BackupCommand {
  /** Opens the backups at {@code location}. Warnings are printed to standard error. */
  static Backups open(String location, Terminal terminal) {
    Platform platform = Platform.system();
    return Backups.open(
        Backups.target(location, System.getenv(), platform),
        platform,
        warning -> terminal.err().println("kv: " + warning));
  }

  @Command(
      name = "create",
      description = {
        "Back up all keyspaces while the store stays online.",
        "The backup is a point-in-time snapshot. Only data that changed since the last backup is"
            + " written.",
        "A location has one owner: the store that last wrote to it, whether by schedule,"
            + " from Java or through a client. An unrelated store cannot write to a location that"
            + " holds backups.",
        "A restored copy becomes the owner if the original was lost before the restore."
            + " Right after a crash, this takes up to 25 seconds. The copy's backup fails with"
            + " IN_USE if the original is running with scheduled backups, or has taken a manual"
            + " backup since the restore. The second case relies on a record that the restore"
            + " leaves in the location. If the restore had no write access there, the copy's"
            + " backup succeeds."
      })
  static final class Create extends StoreAdminCommand {
    /** The key under which the first backup records the identity of an embedded store. */
    private static final Bytes IDENTITY = Bytes.utf8("identity");

    @Option(
        names = "--to",
        paramLabel = "LOCATION",
        required = true,
        description = "Backup location: a local directory or s3://BUCKET/PREFIX.")
    String to = "";

    @Option(
        names = "--full",
        description = "Take a full backup that shares no files with earlier backups.")
    boolean full;

    @Option(
        names = "--take-over",
        description =
            "Take the location from another copy of this store, whose scheduled backups are then refused.")
    boolean takeOver;

    @Option(
        names = "--rate",
        paramLabel = "SIZE",
        converter = RateConverter.class,
        description =
            "Maximum to read per second, in MiB or with a unit such as 50MB (default: 32, or"
                + " unlimited with --data).")
    @Nullable Long rate;

    Create(Terminal terminal) {
      super(terminal);
      store.useReadOnly();
    }

    /**
     * Opens a local store for writing if it has no identity yet. Unless the first backup records
     * one, the location rejects later backups as those of another store.
     */
    @Override
    protected OpenStore openStore(Duration timeout) {
      OpenStore opened = super.openStore(timeout);
      boolean usable = false;
      try {
        StorageEngine engine = opened.engine();
        usable =
            engine == null
                || !engine.isReadOnly()
                || engine.get(engine.table(MetaRecord.TABLE), IDENTITY) != null;
      } finally {
        if (!usable) {
          opened.close();
        }
      }
      if (usable) {
        return opened;
      }
      store.allowReadOnly();
      return super.openStore(timeout);
    }

    @Override
    protected void run(OpenStore opened) throws IOException {
      if (store.data != null
          && Path.of(to)
              .toAbsolutePath()
              .normalize()
              .startsWith(store.data.toAbsolutePath().normalize())) {
        throw new UsageException(
            "--to " + to + " is inside the store's directory; choose a location on another disk");
      }
      if (opened.kv() instanceof KvClient client) {
        // Fail fast if no node is reachable. The backup itself would wait for the nodes to return.
        client.ping();
      }
      long defaultRate = opened.embedded() == null ? Backup.DEFAULT_RATE : Long.MAX_VALUE;
      Backup backup = Backup.of(opened.kv()).rate(rate == null ? defaultRate : rate);
      if (takeOver) {
        backup = backup.takingOver();
      }
      try (Backups backups = open(to, terminal())) {
        BackupInfo created = (full ? backup.full() : backup).to(backups);
        printer()
            .result(
                "backup of %s: %s entries in %s keyspaces, %s bytes (%s new)"
                    .formatted(
                        created.moment(),
                        created.entries(),
                        created.keyspaces().size(),
                        created.bytes(),
                        created.addedBytes()),
                new TreeMap<>(
                    Map.of(
                        "moment",
                        created.moment().toString(),
                        "entries",
                        created.entries(),
                        "keyspaces",
                        created.keyspaces().size(),
                        "bytes",
                        created.bytes(),
                        "added",
                        created.addedBytes())));
      }
    }
  }

  /** Base class of commands that access only the backup location and need no store. */
  abstract static class LocationCommand extends TerminalCommand implements Callable<Integer> {
    @Option(
        names = {"--to", "--from"},
        paramLabel = "LOCATION",
        required = true,
        description = "Backup location: a local directory or s3://BUCKET/PREFIX.")
    String location = "";

    @Option(
        names = "-w",
        paramLabel = "FORMAT",
        description = "Output format: simple, json or table.")
    @Nullable OutputFormat format;

    LocationCommand(Terminal terminal) {
      super(terminal);
    }

    @Override
    public final Integer call() throws IOException {
      try (Backups backups = open(location, terminal())) {
        return run(backups);
      } finally {
        terminal().out().flush();
      }
    }

    abstract int run(Backups backups) throws IOException;

    final void printResult(String text, Map<String, Object> fields) throws IOException {
      ResultPrinter.of(format == null ? OutputFormat.SIMPLE : format, terminal().out())
          .result(text, new TreeMap<>(fields));
    }
  }

  @Command(
      name = "list",
      description = {
        "List backups.",
        "Any point in time between a backup's 'moment' and 'until' columns can be restored."
      })
  static final class ListAll extends LocationCommand {
    ListAll(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected int run(Backups backups) throws IOException {
      List<BackupInfo> all = backups.list();
      if (all.isEmpty()) {
        terminal().err().println("kv: no backups found in " + location);
        return ExitCodes.NOT_FOUND;
      }
      List<Backups.Window> windows = backups.windows();
      RowPrinter rows =
          new RowPrinter(
              format == null ? OutputFormat.TABLE : format,
              terminal(),
              "moment",
              "until",
              "keyspaces",
              "entries",
              "bytes",
              "added");
      for (BackupInfo each : all) {
        Instant until =
            windows.stream()
                .filter(window -> !window.first().isAfter(each.moment()))
                .map(Backups.Window::last)
                .filter(last -> !last.isBefore(each.moment()))
                .reduce((earlier, later) -> later)
                .orElse(null);

        rows.add(
            each.moment().toString(),
            until == null ? "damaged" : until.toString(),
            each.keyspaces().size(),
            each.entries(),
            each.bytes(),
            each.addedBytes());
      }
      rows.end();
      if (format == null) {
        terminal().out().println();
        windows.forEach(window -> terminal().out().println("restorable: " + window));
      }
      return 0;
    }
  }

  @Command(
      name = "verify",
      description = {
        "Check all backups and archived changes for damage.",
        "Lists each damaged or missing file, and exits with 5 if there are any."
      })
  static final class Verify extends LocationCommand {
    Verify(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected int run(Backups backups) throws IOException {
      Backups.Verified found = backups.verify();
      int damaged = found.problems().size();
      found.problems().forEach(problem -> terminal().err().println("kv: " + problem));
      if (damaged > 0) {
        terminal()
            .err()
            .println(
                "kv: the next backup will not depend on these files; a restore avoids them if it can, and otherwise '%s restore --skip-damaged' restores the rest"
                    .formatted(Terminal.commandName()));
      }
      printResult(
          "%s backups, %s files, %s bytes, %s damaged"
              .formatted(found.backups(), found.files(), found.bytes(), damaged),
          Map.of(
              "backups",
              found.backups(),
              "files",
              found.files(),
              "bytes",
              found.bytes(),
              "damaged",
              damaged));
      return damaged == 0 ? 0 : ExitCodes.DAMAGED;
    }
  }

  @Command(
      name = "prune",
      description = {
        "Delete old backups.",
        "A backup is kept if a --keep option selects it or if it is needed to restore the last"
            + " --log-days. The newest backup is always kept."
      })
  static final class Prune extends LocationCommand {
    @Option(names = "--keep-last", paramLabel = "N", description = "Keep the newest N backups.")
    int last;

    @Option(
        names = "--keep-days",
        paramLabel = "N",
        description = "Keep one backup per day for the last N days that have backups.")
    int days;

    @Option(
        names = "--keep-weeks",
        paramLabel = "N",
        description = "Keep one backup per week for the last N weeks that have backups.")
    int weeks;

    @Option(
        names = "--keep-months",
        paramLabel = "N",
        description = "Keep one backup per month for the last N months that have backups.")
    int months;

    @Option(
        names = "--log-days",
        paramLabel = "TIME",
        converter = DurationConverter.Days.class,
        defaultValue = "7",
        description =
            "Keep the archived changes and backups needed to restore any point in the last TIME,"
                + " in days or with a unit such as 36h (default: ${DEFAULT-VALUE}).")
    Duration log = Duration.ofDays(7);

    @Option(names = "--dry-run", description = "Show what would be deleted without deleting it.")
    boolean dryRun;

    Prune(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected int run(Backups backups) throws IOException {
      if (last == 0 && days == 0 && weeks == 0 && months == 0) {
        throw new UsageException(
            "no retention policy given; set at least one of --keep-last, --keep-days, --keep-weeks"
                + " and --keep-months above 0");
      }
      Retention retention = new Retention(last, days, weeks, months, log);
      Backups.Pruned pruned = dryRun ? backups.prunable(retention) : backups.prune(retention);
      String action = dryRun ? "would remove" : "removed";
      pruned
          .backups()
          .forEach(moment -> terminal().err().println(action + " the backup of " + moment));
      printResult(
          "%s %s backups, %s files, %s bytes"
              .formatted(action, pruned.backups().size(), pruned.files(), pruned.bytes()),
          Map.of(
              "backups",
              pruned.backups().size(),
              "files",
              pruned.files(),
              "bytes",
              pruned.bytes()));
      return 0;
    }
  }
}
