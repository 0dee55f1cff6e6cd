package dev.quoin.kv.cli.records;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.cli.command.FailureReport;
import dev.quoin.kv.cli.command.KeyCommand;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.Progress;
import dev.quoin.kv.cli.command.RangeOptions;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.StoreKeyspaces;
import dev.quoin.kv.internal.call.SnapshotView;
import dev.quoin.kv.internal.status.StatusFacts;
import dev.quoin.kv.internal.store.Decoders;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv dump FILE}: exports entries. A regular file is replaced atomically. */
@Command(
    name = "dump",
    description = {
      "Export the entries of one instant to a file, in key order.",
      "With --no-snapshot, and in an eventual pool, a dump ends at the key that was last"
          + " when it began, but can still follow a faster writer that appends before that key."
          + " 'kv scan' follows any faster writer."
    })
public final class DumpCommand extends KeyCommand {
  private static final Path STANDARD_OUTPUT = Path.of("-");
  private static final Duration SNAPSHOT_LIFETIME = Duration.ofHours(1);
  private static final Set<ErrorCode> SNAPSHOT_FAILURES =
      Set.of(
          ErrorCode.HISTORY_GONE, ErrorCode.NO_SPACE, ErrorCode.OVERLOADED, ErrorCode.UNSUPPORTED);

  /** What the read of an open snapshot can fail with when the node that holds it stops. */
  private static final Set<ErrorCode> SNAPSHOT_LOSSES =
      Set.of(ErrorCode.HISTORY_GONE, ErrorCode.UNAVAILABLE, ErrorCode.DEADLINE_EXCEEDED);

  private static final int MAX_ATTEMPTS = 3;
  private static final int OUT_BUFFER_BYTES = 1 << 18;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "FILE",
      defaultValue = "-",
      description =
          "Output file, overwritten if it exists, or - for standard output (the default).")
  Path file = STANDARD_OUTPUT;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description =
          "File format: tsv, csv or json (default: chosen by file extension, otherwise tsv). Only json keeps expiry times, so without this option the other formats stop at an entry that expires.")
  @Nullable RecordFormat recordFormat;

  @Option(
      names = "--snapshot",
      description =
          "Export the state of one instant, within an hour. This is the default, except in an eventual pool.")
  boolean snapshot;

  @Option(
      names = "--no-snapshot",
      description =
          "Export each page as it is when it is read, so a transaction may be in the file in part.")
  boolean noSnapshot;

  @Mixin RangeOptions keys = new RangeOptions();

  private KeyRange range = KeyRange.all();
  private boolean isSnapshotLost;

  DumpCommand(Terminal terminal) {
    super(terminal);
    store.useReadOnly();
  }

  @Override
  protected void check() throws IOException {
    range = keys.range(this);
    if (snapshot && noSnapshot) {
      throw new UsageException("--snapshot and --no-snapshot cannot be used together");
    }
    if (Files.isDirectory(file)) {
      throw new UsageException(file + " is a directory, not a file");
    }
    Path parent = file.toAbsolutePath().getParent();
    if (!file.equals(STANDARD_OUTPUT) && parent != null && !Files.isDirectory(parent)) {
      throw new NoSuchFileException(parent.toString());
    }
  }

  @Override
  protected OpenStore open() {
    return store.open(terminal(), true, timeout());
  }

  @Override
  protected int run(OpenStore opened, Keyspace keyspace) throws IOException {
    dump(opened, keyspace);
    return 0;
  }

  private void dump(OpenStore opened, Keyspace keyspace) throws IOException {
    RecordFormat chosen = recordFormat != null ? recordFormat : RecordFormat.of(file);
    Progress progress = new Progress(terminal(), "dumped", 0);
    if (file.equals(STANDARD_OUTPUT)) {
      long records = copy(opened, keyspace, terminal().out(), chosen, progress);
      if (!terminal().isOutputBroken()) {
        progress.end(records);
      }
      return;
    }
    // Replace the target of a symbolic link rather than the link itself.
    Path target = Files.isSymbolicLink(file) ? file.toRealPath() : file;
    if (Files.exists(target) && !Files.isRegularFile(target)) {
      long records;
      try (OutputStream out =
          new BufferedOutputStream(Files.newOutputStream(target), OUT_BUFFER_BYTES)) {
        records = copy(opened, keyspace, out, chosen, progress);
      }
      progress.end(records);
      return;
    }
    progress.end(replace(target, out -> copy(opened, keyspace, out, chosen, progress)));
  }

  /** Writes a whole dump, and returns the number of its records. */
  private interface Export {
    long writeTo(OutputStream out) throws IOException;
  }

  /** A snapshot ends with the node that holds it. Unlike a pipe, a file can then be begun again. */
  private long replace(Path target, Export export) throws IOException {
    Clock clock = Platform.system().clock();
    long start = clock.nanos();
    for (int attempt = 1; ; attempt++) {
      isSnapshotLost = false;
      try {
        return replaceOnce(target, export);
      } catch (FailureReport.WithAdvice e) {
        if (!isSnapshotLost
            || attempt == MAX_ATTEMPTS
            || clock.nanos() - start >= SNAPSHOT_LIFETIME.toNanos()) {
          throw e;
        }
        terminal().err().println("warning: the snapshot was lost, so the dump starts again");
      }
    }
  }

  private static long replaceOnce(Path target, Export export) throws IOException {
    Path partial = target.resolveSibling(target.getFileName() + ".partial");
    try {
      long records;
      try (FileChannel channel = Replacement.create(partial, target);
          OutputStream out =
              new BufferedOutputStream(Channels.newOutputStream(channel), OUT_BUFFER_BYTES)) {
        records = export.writeTo(out);

        out.flush();
        channel.force(true);
      }
      Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
      return records;
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  private long copy(
      OpenStore opened, Keyspace keyspace, OutputStream out, RecordFormat chosen, Progress progress)
      throws IOException {
    long records = copyEntries(opened, keyspace, out, chosen, progress);
    // A keyspace that does not exist reads as empty, and its dump would replace a good one.
    if (records == 0 && !opened.kv().keyspaces().contains(keyspace.name())) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND,
          "keyspace " + keyspace.name() + " does not exist; see 'kv keyspace list'");
    }
    return records;
  }

  private long copyEntries(
      OpenStore opened, Keyspace keyspace, OutputStream out, RecordFormat chosen, Progress progress)
      throws IOException {
    Store remote = Store.of(keyspace);
    if (remote == null || !remote.isRemote()) {
      // No other process can write to a local store that this one has open.
      return copy(
          reader(keyspace::scan, scan -> StoreKeyspaces.scanWithExpiries(keyspace, scan)),
          out,
          chosen,
          progress);
    }
    if (noSnapshot) {
      return copy(reader(remote, read -> read), out, chosen, progress);
    }
    try {
      return opened
          .kv()
          .read(
              Set.of(keyspace.name()),
              SNAPSHOT_LIFETIME,
              view -> {
                try {
                  return copy(reader(remote, ((SnapshotView) view)::inView), out, chosen, progress);
                } catch (IOException e) {
                  throw new UncheckedIOException(e);
                } catch (KvException e) {
                  isSnapshotLost = SNAPSHOT_LOSSES.contains(e.code());
                  throw e;
                }
              });
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } catch (KvException e) {
      if (!snapshot && e.isUnsupportedOperation() && isEventual((KvClient) opened.kv())) {
        return copy(reader(remote, read -> read), out, chosen, progress);
      }
      throw isSnapshotLost || SNAPSHOT_FAILURES.contains(e.code())
          ? new FailureReport.WithAdvice(
              e, "pass --no-snapshot if the entries need not be those of one instant")
          : e;
    }
  }

  private boolean isEventual(KvClient client) {
    return new StatusFacts(client.describe())
        .isEventual(client.admin().map().keyspace(keyspace).pool());
  }

  private DumpReader reader(Store remote, UnaryOperator<Request> scope) {
    RemotePages pages =
        new RemotePages(
            keyspace,
            read ->
                remote.submit(scope.apply(read), Arguments.nanos(timeout()), Decoders.RESPONSE));
    return reader(pages::plain, pages::withExpiries);
  }

  private DumpReader reader(Function<Scan, Page> plain, Function<Scan, Page> withExpiries) {
    boolean needsExpiries = recordFormat == null || recordFormat == RecordFormat.JSON;
    return new DumpReader(plain, needsExpiries ? withExpiries : null, range);
  }

  @SuppressWarnings("ReferenceEquality") // Standard output is a single stream.
  private long copy(DumpReader dumped, OutputStream out, RecordFormat chosen, Progress progress)
      throws IOException {
    RecordWriter writer = new RecordWriter(out, chosen, recordFormat != null);
    long records = 0;
    for (List<FileRecord> page = dumped.next(); page != null; page = dumped.next()) {
      for (FileRecord record : page) {
        writer.write(record);
        records++;
        progress.at(records, 0);
        if (out == terminal().out() && records % 1024 == 0 && terminal().isOutputBroken()) {
          return records;
        }
      }
    }
    return records;
  }
}
