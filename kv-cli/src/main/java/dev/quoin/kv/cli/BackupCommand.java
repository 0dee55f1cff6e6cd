package dev.quoin.kv.cli;

import dev.quoin.kv.backup.Backup;
import dev.quoin.kv.backup.BackupInfo;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.backup.Retention;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.spi.runtime.Platform;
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

/** {@code kv backup}: makes backups, and looks after those that exist. */
@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    description = "Creates, lists, verifies and prunes backups, in a directory or an S3 bucket.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      BackupCommand.Create.class,
      BackupCommand.All.class,
      BackupCommand.Verify.class,
      BackupCommand.Prune.class
    })
final class BackupCommand {
  /** Opens backups whose warnings go to the terminal. */
  static Backups open(String location, Terminal terminal) {
    Platform platform = Platform.system();
    return Backups.open(
        Backups.target(location, System.getenv(), platform),
        platform,
        warning -> terminal.err().println("kv: " + warning));
  }

  /** {@code kv backup create}. */
  @Command(
      name = "create",
      description =
          "Backs up all keyspaces as of one moment, while the store serves. Only what has changed since the last backup is written.",
      sortOptions = false)
  static final class Create extends StoreAdminCommand {
    @Option(
        names = "--to",
        paramLabel = "PLACE",
        required = true,
        description = "A directory on this machine, or s3://BUCKET/PREFIX.")
    String to = "";

    @Option(names = "--full", description = "Shares no file with earlier backups.")
    boolean full;

    @Option(
        names = "--rate",
        paramLabel = "MIB",
        description = "How many MiB are read a second at most (default: 32; no limit with --data).")
    @Nullable Integer rate;

    Create(Terminal terminal) {
      super(terminal);
    }

    @Override
    void run(OpenStore opened) throws IOException {
      if (store.data != null
          && Path.of(to)
              .toAbsolutePath()
              .normalize()
              .startsWith(store.data.toAbsolutePath().normalize())) {
        throw new UsageException(
            "--to: " + to + " is inside the store (expected: a place of its own, on another disk)");
      }
      if (opened.kv() instanceof KvClient client) {
        // Fails at once if nobody is there; the backup itself would wait for nodes to come back.
        client.ping();
      }
      long usual = opened.embedded() == null ? Backup.USUAL_RATE : Long.MAX_VALUE;
      Backup backup = Backup.of(opened.kv()).rate(rate == null ? usual : (long) rate << 20);
      try (Backups backups = open(to, terminal())) {
        BackupInfo made = (full ? backup.full() : backup).to(backups);
        answers()
            .done(
                "backup of %s: %s entries in %s keyspaces, %s bytes, of which %s are new"
                    .formatted(
                        made.moment(),
                        made.entries(),
                        made.keyspaces().size(),
                        made.bytes(),
                        made.addedBytes()),
                new TreeMap<>(
                    Map.of(
                        "moment",
                        made.moment().toString(),
                        "entries",
                        made.entries(),
                        "keyspaces",
                        made.keyspaces().size(),
                        "bytes",
                        made.bytes(),
                        "added",
                        made.addedBytes())));
      }
    }
  }

  /** A command that needs the backups alone. */
  abstract static class OfBackups extends TerminalCommand implements Callable<Integer> {
    @Option(
        names = {"--to", "--from"},
        paramLabel = "PLACE",
        required = true,
        description = "Where the backups are: a directory, or s3://BUCKET/PREFIX.")
    String place = "";

    @Option(
        names = "-w",
        paramLabel = "FORM",
        description = "How answers are written: simple, json or table.")
    @Nullable OutputForm form;

    OfBackups(Terminal terminal) {
      super(terminal);
    }

    @Override
    public final Integer call() throws IOException {
      try (Backups backups = open(place, terminal())) {
        return run(backups);
      } finally {
        terminal().out().flush();
      }
    }

    abstract int run(Backups backups) throws IOException;

    final void done(String text, Map<String, Object> facts) throws IOException {
      Answers.of(form == null ? OutputForm.SIMPLE : form, terminal().out())
          .done(text, new TreeMap<>(facts));
    }
  }

  /** {@code kv backup list}. */
  @Command(
      name = "list",
      description =
          "Lists the backups. Any time from a backup's moment to its 'until' can be restored.",
      sortOptions = false)
  static final class All extends OfBackups {
    All(Terminal terminal) {
      super(terminal);
    }

    @Override
    int run(Backups backups) throws IOException {
      List<BackupInfo> all = backups.list();
      if (all.isEmpty()) {
        terminal().err().println("kv: there is no backup in " + place);
        return Failures.NOT_FOUND;
      }
      List<Backups.Window> windows = backups.windows();
      Rows rows =
          new Rows(
              form == null ? OutputForm.TABLE : form,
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
                .orElse(each.moment());
        rows.add(
            each.moment().toString(),
            until.toString(),
            each.keyspaces().size(),
            each.entries(),
            each.bytes(),
            each.addedBytes());
      }
      rows.end();
      if (form == null) {
        terminal().out().println();
        windows.forEach(window -> terminal().out().println("restorable: " + window));
      }
      return 0;
    }
  }

  /** {@code kv backup verify}. */
  @Command(
      name = "verify",
      description =
          "Reads all backups and archived changes, and names each damaged or missing file; exit code 5 if there is one.",
      sortOptions = false)
  static final class Verify extends OfBackups {
    Verify(Terminal terminal) {
      super(terminal);
    }

    @Override
    int run(Backups backups) throws IOException {
      Backups.Verified found = backups.verify();
      int damaged = found.problems().size();
      found.problems().forEach(problem -> terminal().err().println("kv: " + problem));
      if (damaged > 0) {
        terminal()
            .err()
            .println(
                "kv: the next backup will need none of these; '%s restore --skip-damaged' restores the rest"
                    .formatted(Terminal.command()));
      }
      done(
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
      return damaged == 0 ? 0 : Failures.DAMAGED;
    }
  }

  /** {@code kv backup prune}. */
  @Command(
      name = "prune",
      description =
          "Removes the backups that no --keep option wants and the archive of the last --log-days does not build on. The newest one always stays.",
      sortOptions = false)
  static final class Prune extends OfBackups {
    @Option(names = "--keep-last", paramLabel = "N", description = "Keeps the newest N.")
    int last;

    @Option(
        names = "--keep-days",
        paramLabel = "N",
        description = "Keeps one for each of the last N days that have one.")
    int days;

    @Option(names = "--keep-weeks", paramLabel = "N", description = "The same for weeks.")
    int weeks;

    @Option(names = "--keep-months", paramLabel = "N", description = "The same for months.")
    int months;

    @Option(
        names = "--log-days",
        paramLabel = "N",
        defaultValue = "7",
        description =
            "Keeps every archived moment of the last N days, and the backups it needs (default: ${DEFAULT-VALUE}).")
    int logDays = 7;

    @Option(names = "--dry-run", description = "Only says what would be removed.")
    boolean dryRun;

    Prune(Terminal terminal) {
      super(terminal);
    }

    @Override
    int run(Backups backups) throws IOException {
      if (last == 0 && days == 0 && weeks == 0 && months == 0) {
        throw new UsageException(
            "nothing to keep (expected: --keep-last, --keep-days, --keep-weeks or --keep-months, above 0)");
      }
      Retention retention = new Retention(last, days, weeks, months, Duration.ofDays(logDays));
      Backups.Pruned pruned = dryRun ? backups.prunable(retention) : backups.prune(retention);
      String verb = dryRun ? "would remove" : "removed";
      pruned
          .backups()
          .forEach(moment -> terminal().err().println(verb + " the backup of " + moment));
      done(
          "%s %s backups, %s files, %s bytes"
              .formatted(verb, pruned.backups().size(), pruned.files(), pruned.bytes()),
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
