package dev.quoin.kv.cli.records;

import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.cli.command.KeyCommand;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.Progress;
import dev.quoin.kv.cli.command.RangeOptions;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.spi.internal.cache.RemoteKeyspace;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response.Lifetime;
import dev.quoin.kv.spi.runtime.BoundedExecutor;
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
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv dump FILE}: exports entries. A regular file is replaced atomically. */
@Command(name = "dump", description = "Export entries to a file in key order.")
public final class DumpCommand extends KeyCommand {
  private static final Path STANDARD_OUTPUT = Path.of("-");
  private static final Duration SNAPSHOT_LIFETIME = Duration.ofHours(1);
  private static final int SNAPSHOT_LOOKUPS = 32;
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
          "File format: tsv, csv or json (default: json for .json, .jsonl and .ndjson files,"
              + " otherwise tsv).")
  @Nullable RecordFormat recordFormat;

  @Option(
      names = "--snapshot",
      description = "Export one consistent state, even during writes. Must finish within an hour.")
  boolean snapshot;

  @Mixin RangeOptions keys = new RangeOptions();

  private KeyRange range = KeyRange.all();

  DumpCommand(Terminal terminal) {
    super(terminal);
    store.useReadOnly();
  }

  @Override
  protected void check() throws IOException {
    range = keys.range(this);
    if (Files.isDirectory(file)) {
      throw new UsageException(file + " is a directory, not a file");
    }
    Path parent = file.toAbsolutePath().getParent();
    if (!file.equals(STANDARD_OUTPUT) && parent != null && !Files.isDirectory(parent)) {
      throw new NoSuchFileException(parent.toString());
    }
  }

  @Override
  protected int run(OpenStore opened, Keyspace keyspace) throws IOException {
    long records = dump(opened, keyspace);
    if (recordFormat == null && RecordFormat.isNamedCsv(file)) {
      warn(file + " is tab-separated; to write commas, use --format csv");
    }
    if (records == 0) {
      warnIfAbsent(opened.kv(), keyspace.name());
    }
    return 0;
  }

  /** A keyspace that does not exist reads as empty, which would hide a mistyped name. */
  private void warnIfAbsent(Kv kv, String name) {
    try {
      Set<String> existing = kv.keyspaces();
      boolean isNewStore = existing.isEmpty() && name.equals(Kv.DEFAULT_KEYSPACE);
      if (!existing.contains(name) && !isNewStore) {
        warn("keyspace " + name + " does not exist, so the dump is empty; see 'kv keyspace list'");
      }
    } catch (KvException e) {
      warn("the dump is empty; cannot check that keyspace " + name + " exists: " + e.getMessage());
    }
  }

  private void warn(String message) {
    terminal().err().println("kv: warning: " + message);
  }

  /** Writes the file, and returns the number of records. */
  private long dump(OpenStore opened, Keyspace keyspace) throws IOException {
    RecordFormat chosen = recordFormat != null ? recordFormat : RecordFormat.of(file);
    Progress progress = new Progress(terminal(), "dumped", 0);
    if (file.equals(STANDARD_OUTPUT)) {
      long records = copy(opened, keyspace, terminal().out(), chosen, progress);
      if (!terminal().isOutputBroken()) {
        progress.end(records);
      }
      return records;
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
      return records;
    }
    Path partial = target.resolveSibling(target.getFileName() + ".partial");
    try {
      long records;
      try (FileChannel channel = Replacement.create(partial, target);
          OutputStream out =
              new BufferedOutputStream(Channels.newOutputStream(channel), OUT_BUFFER_BYTES)) {
        records = copy(opened, keyspace, out, chosen, progress);
        out.flush();
        channel.force(true);
      }
      Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
      progress.end(records);
      return records;
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  /**
   * Returns lookups that are concurrent for a remote store, and synchronous for an embedded store,
   * where asynchronous calls would be slower.
   */
  private DumpReader.Lookups lookups(Keyspace keyspace) {
    if (keyspace instanceof RemoteKeyspace remote) {
      // Keyspace.expiry cannot tell an absent entry from one that never expires.
      return new DumpReader.Lookups(
          key ->
              remote
                  .send(new Request.GetExpiry(keyspace.name(), key, ReadOptions.DEFAULT), timeout())
                  .thenApply(Lifetime.class::cast),
          keyspace.async()::get,
          /* hasWriters= */ true);
    }
    return new DumpReader.Lookups(
        key -> CompletableFuture.completedFuture(withoutWriters(keyspace.expiry(key))),
        key -> CompletableFuture.completedFuture(keyspace.get(key)),
        /* hasWriters= */ false);
  }

  /** Without writers, an entry that has expired stays absent, so the reader's next scan notices. */
  private static Lifetime withoutWriters(Optional<Instant> expiry) {
    return new Lifetime(true, expiry.map(Instant::toEpochMilli).orElse(0L));
  }

  private long copy(
      OpenStore opened, Keyspace keyspace, OutputStream out, RecordFormat chosen, Progress progress)
      throws IOException {
    boolean hasExpiries = chosen == RecordFormat.JSON;
    if (!snapshot) {
      var expiries = hasExpiries ? lookups(keyspace) : null;
      return copy(new DumpReader(keyspace::scan, range, expiries), out, chosen, progress);
    }
    String name = keyspace.name();
    Executor lookups =
        opened.embedded() == null
            ? new BoundedExecutor(Platform.system().scheduler()::execute, SNAPSHOT_LOOKUPS)
            : Runnable::run;
    try {
      return opened
          .kv()
          .read(
              Set.of(name),
              SNAPSHOT_LIFETIME,
              view -> {
                DumpReader.Lookups expiries =
                    new DumpReader.Lookups(
                        key ->
                            CompletableFuture.supplyAsync(
                                () -> withoutWriters(view.expiry(name, key)), lookups),
                        key -> CompletableFuture.supplyAsync(() -> view.get(name, key), lookups),
                        /* hasWriters= */ false);
                DumpReader dumped =
                    new DumpReader(
                        scan -> view.scan(name, scan), range, hasExpiries ? expiries : null);
                try {
                  return copy(dumped, out, chosen, progress);
                } catch (IOException e) {
                  throw new UncheckedIOException(e);
                }
              });
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private long copy(DumpReader dumped, OutputStream out, RecordFormat chosen, Progress progress)
      throws IOException {
    RecordWriter writer = new RecordWriter(out, chosen, RecordFormat.isNamedCsv(file));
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
