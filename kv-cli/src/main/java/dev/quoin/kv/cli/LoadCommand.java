package dev.quoin.kv.cli;

import dev.quoin.kv.Keyspace;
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
 * {@code kv load FILE}: writes the records of a file in their order, says how many were
 * acknowledged, and goes on where it was cut off when it is run again.
 */
@Command(
    name = "load",
    description = {
      "Writes the records of a file. Prints 'acknowledged N' each second and at the end: the first N"
          + " records of the file are then as safe as --durability says. Run again after it was cut"
          + " off, it goes on behind the last acknowledged record."
    },
    sortOptions = false)
final class LoadCommand extends StoreCommand {
  private static final Path STANDARD_INPUT = Path.of("-");

  @Parameters(index = "0", paramLabel = "FILE", description = "The file; - is standard input.")
  Path file = STANDARD_INPUT;

  @Option(
      names = "--format",
      paramLabel = "FORM",
      description = "tsv, csv or json (default: by the file's name, else tsv).")
  @Nullable RecordForm recordForm;

  @Option(names = "--restart", description = "Begins at the first record in any case.")
  boolean restart;

  LoadCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  OpenStore open() {
    return store.openForLoad(terminal());
  }

  @Override
  void check() throws IOException {
    if (!file.equals(STANDARD_INPUT) && !Files.exists(file)) {
      throw new NoSuchFileException(file.toString());
    }
    if (file.equals(STANDARD_INPUT) && terminal().store() != null) {
      throw new UsageException("standard input has the commands of this shell (expected: a file)");
    }
    if (Files.isDirectory(file)) {
      throw new UsageException(file + " is a directory (expected: a file of records)");
    }
  }

  @Override
  int run(OpenStore opened, Keyspace keyspace) throws IOException {
    RecordForm chosen = recordForm != null ? recordForm : RecordForm.ofExisting(file);
    LoadTarget target =
        opened.embedded() != null
            ? LoadTarget.embedded(keyspace)
            : new ConcurrentPuts(keyspace.async());
    if (file.equals(STANDARD_INPUT)) {
      copy(new RecordReader(terminal().in(), chosen), target, null, 0);
      return 0;
    }
    if (!Files.isRegularFile(file)) {
      // A pipe, which cannot be read a second time.
      try (InputStream in = Files.newInputStream(file)) {
        copy(new RecordReader(in, chosen), target, null, 0);
      }
      return 0;
    }
    LoadBookmark bookmark = LoadBookmark.of(opened.kv(), keyspace.name(), file);
    if (bookmark == null) {
      terminal()
          .err()
          .println(
              "if this is cut off it begins anew: its place is kept in keyspace _load, which takes"
                  + " a role that grants read,write,admin:_load");
    }
    try (InputStream in = Files.newInputStream(file)) {
      RecordReader reader = new RecordReader(in, chosen);
      LoadBookmark.Place place = restart || bookmark == null ? null : bookmark.read();
      if (place != null) {
        if (reader.skip(place.offset()) && reader.checksum() == place.checksum()) {
          terminal().err().println("going on behind record " + place.records());
          copy(reader, target, bookmark, place.records());
          return 0;
        }
        terminal().err().println("the file has changed since it was cut off: loading all of it");
      } else {
        copy(reader, target, bookmark, 0);
        return 0;
      }
    }
    try (InputStream in = Files.newInputStream(file)) {
      copy(new RecordReader(in, chosen), target, bookmark, 0);
    }
    return 0;
  }

  private void copy(
      RecordReader reader, LoadTarget target, @Nullable LoadBookmark bookmark, long before)
      throws IOException {
    long bytes = bookmark == null ? 0 : Files.size(file);
    Progress progress = new Progress(terminal(), "acknowledged", bytes);
    new RecordLoad(reader, target, bookmark, progress, before).run();
    if (!reader.oddity().isEmpty()) {
      new Hints(terminal()).hint(reader.oddity());
    }
  }
}
