package dev.quoin.kv.cli.records;

import dev.quoin.kv.Keyspace;
import dev.quoin.kv.cli.command.HintPrinter;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.Progress;
import dev.quoin.kv.cli.command.StoreCommand;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.UsageException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code kv load FILE}: imports records in file order, reports how many were acknowledged, and
 * resumes after an interruption.
 */
@Command(
    name = "load",
    description = {
      "Import records from a file.",
      "Prints 'acknowledged N' every second and at the end, meaning that the first N records are"
          + " stored with the configured durability. To resume an interrupted load, run the same"
          + " command again."
    })
public final class LoadCommand extends StoreCommand {
  private static final Path STANDARD_INPUT = Path.of("-");

  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description = "Input file, or - for standard input.")
  Path file = STANDARD_INPUT;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description =
          "File format: tsv, csv or json (default: chosen by file extension, otherwise tsv).")
  @Nullable RecordFormat recordFormat;

  @Option(
      names = "--restart",
      description = "Start at the first record instead of resuming an interrupted load.")
  boolean restart;

  LoadCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  protected OpenStore open() {
    store.deferSyncs();
    return store.openForLoad(terminal());
  }

  @Override
  protected void check() throws IOException {
    if (!file.equals(STANDARD_INPUT) && !Files.exists(file)) {
      throw new NoSuchFileException(file.toString());
    }
    if (file.equals(STANDARD_INPUT) && terminal().store() != null) {
      throw new UsageException("cannot load from standard input inside 'kv shell'; specify a file");
    }
    if (Files.isDirectory(file)) {
      throw new UsageException(file + " is a directory, not a file");
    }
  }

  @Override
  protected int run(OpenStore opened, Keyspace keyspace) throws IOException {
    LoadTarget target =
        opened.embedded() != null
            ? LoadTarget.embedded(keyspace)
            : new ConcurrentPuts(keyspace.async());
    IndexedRows rows = new IndexedRows();
    load(opened, keyspace, target.observedBy(rows::add));
    rows.warning(keyspace).ifPresent(new HintPrinter(terminal())::warn);
    return 0;
  }

  private void load(OpenStore opened, Keyspace keyspace, LoadTarget target) throws IOException {
    RecordFormat chosen = recordFormat != null ? recordFormat : RecordFormat.ofExisting(file);
    if (file.equals(STANDARD_INPUT)) {
      copy(opened, new RecordReader(terminal().in(), chosen), target, null, 0);
      return;
    }
    if (!Files.isRegularFile(file)) {
      // A pipe cannot be read twice, so the load cannot be resumed.
      try (InputStream in = Files.newInputStream(file)) {
        copy(opened, new RecordReader(in, chosen), target, null, 0);
      }
      return;
    }
    LoadCheckpoint checkpoint = LoadCheckpoint.of(opened.kv(), keyspace.name(), file);
    if (checkpoint == null) {
      terminal()
          .err()
          .println(
              "this load cannot be resumed if it is interrupted; saving its progress requires a"
                  + " role that grants read,write,admin:_load");
    }
    LoadCheckpoint.Saved saved = restart || checkpoint == null ? null : checkpoint.read();
    if (saved != null) {
      LoadCheckpoint.Position position = saved.position();
      LoadCheckpoint.Loaded loaded = saved.check(opened.kv(), keyspace.name());
      try (InputStream in = Files.newInputStream(file)) {
        RecordReader reader = new RecordReader(in, chosen);
        if (loaded != LoadCheckpoint.Loaded.GONE
            && reader.skip(position.offset())
            && reader.checksum() == position.checksum()) {
          terminal().err().println("resuming after record " + position.records());
          if (loaded == LoadCheckpoint.Loaded.UNKNOWN) {
            new HintPrinter(terminal())
                .warn(
                    "cannot check that the earlier records are still stored; if the keyspace has"
                        + " been dropped since, load the file again with --restart");
          }
          copy(opened, reader, target, checkpoint, position.records());
          return;
        }
      }
      String why =
          loaded == LoadCheckpoint.Loaded.GONE
              ? "records of the interrupted load have been deleted or have expired"
              : "the file has changed since the interrupted load";
      terminal().err().println(why + "; loading from the start");
    }
    try (InputStream in = Files.newInputStream(file)) {
      copy(opened, new RecordReader(in, chosen), target, checkpoint, 0);
    }
  }

  private void copy(
      OpenStore opened,
      RecordReader reader,
      LoadTarget target,
      @Nullable LoadCheckpoint checkpoint,
      long before)
      throws IOException {
    long bytes = checkpoint == null ? 0 : Files.size(file);
    Progress progress =
        new Progress(terminal(), "acknowledged", bytes, () -> store.syncIfDeferred(opened));
    HintPrinter printer = new HintPrinter(terminal());
    try {
      new RecordLoader(reader, target, checkpoint, progress, before).run();
    } finally {
      reader.skipped().forEach(printer::warn);
    }
    if (!reader.warning().isEmpty()) {
      printer.hint(reader.warning());
    }
  }
}
