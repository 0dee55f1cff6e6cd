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
import org.apache.commons.io.input.CloseShieldInputStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv load FILE}: imports records in file order, and reports how many were acknowledged. */
@Command(
    name = "load",
    description = {
      "Import records from a file.",
      "Prints 'acknowledged N' every second and at the end, meaning that the first N records are"
          + " stored with the configured durability.",
      "If it fails, run it again. To save time with a huge file, pass the last N as --skip"
          + " N, provided that those records are unchanged in the file and in the store."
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
      names = "--skip",
      paramLabel = "N",
      description =
          "Skip the first N records. To continue an interrupted load of the same file, pass its last 'acknowledged N'.")
  long skip;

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
    if (skip < 0) {
      throw new UsageException("--skip: " + skip + " (expected: >= 0)");
    }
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
    RecordFormat chosen = recordFormat != null ? recordFormat : RecordFormat.ofExisting(file);
    boolean isStandardInput = file.equals(STANDARD_INPUT);
    Path regular = !isStandardInput && Files.isRegularFile(file) ? file : null;
    // If the caller has closed standard input, its descriptor belongs to a file that the JVM needs.
    try (InputStream in =
        isStandardInput
            ? CloseShieldInputStream.wrap(terminal().in())
            : Files.newInputStream(file)) {
      LoadInput input =
          new LoadInput(
              in, regular, chosen, recordFormat != null, new HintPrinter(terminal())::warn);
      Progress progress =
          new Progress(
              terminal(), "acknowledged", input.size(), () -> store.syncIfDeferred(opened));
      try (TableLoad tables = new TableLoad(opened.kv(), keyspace)) {
        new RecordLoader(input, tables, target, progress).run(skip);
      }
    }
    return 0;
  }
}
