package dev.quoin.kv.cli.command;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.BatcherOptions;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.Salvage;
import dev.quoin.kv.opener.StoreOpener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options that select a store: a local directory opened in this process, or remote nodes. */
public final class StoreOptions {
  /** The file that {@code kv dev} locks in its directory, which is not itself a store. */
  public static final String DEV_LOCK_FILE = "dev.lock";

  /** Client batching that matches a load's concurrency of four chunks of 512 records. */
  private static final BatcherOptions LOAD = new BatcherOptions(512, 256 << 10, 4, Duration.ZERO);

  /** The engines that are known to accept the setting {@code read-only}. */
  private static final Set<String> READ_ONLY_ENGINES = Set.of("lmdb", "mmap", "rocks");

  @Mixin NodeOptions nodes = new NodeOptions();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Open the store in DIR directly instead of connecting to a node.")
  public @Nullable Path data;

  @Option(
      names = "--engine",
      paramLabel = "ENGINE",
      description =
          "Storage engine: rocks, lmdb or mmap (default: the engine of the existing store, or mmap"
              + " for a new one).")
  public @Nullable String engine;

  @Option(
      names = "--durability",
      paramLabel = "LEVEL",
      description =
          "Durability of acknowledged writes: none, buffered (survives a process crash) or sync"
              + " (survives power loss) (default: sync).")
  @Nullable Durability durability;

  @Option(
      names = "--set",
      paramLabel = "NAME=VALUE",
      description = "Storage engine setting; repeatable.")
  public Map<String, String> settings = Map.of();

  private boolean mayBeReadOnly;
  private boolean onlyReads;
  private boolean defersSyncs;

  /** Opens a local store read-only, so that none of its files changes. */
  public void useReadOnly() {
    mayBeReadOnly = true;
    onlyReads = true;
  }

  /** Opens a local store read-only only if its files cannot be written, as on a read-only mount. */
  public void allowReadOnly() {
    mayBeReadOnly = true;
    onlyReads = false;
  }

  /**
   * Unless {@code --durability} is given, lets a local store sync only in the background and when
   * it closes. For a command that writes many entries, and reports success only afterwards.
   */
  public void deferSyncs() {
    defersSyncs = durability == null;
  }

  /** Makes the writes to a store that this object has opened durable, if it has deferred that. */
  public void syncIfDeferred(OpenStore opened) {
    StorageEngine local = opened.engine();
    if (defersSyncs
        && local != null
        && !opened.isShared()
        && !local.capabilities().contains(Capability.NO_SYNC)) {
      local.sync();
    }
  }

  /** Rejects conflicting options. */
  public void check() {
    if (data != null && nodes.connectionOption() != null) {
      throw new UsageException(
          "--data and %s cannot be used together; either open a local store or connect to nodes"
              .formatted(nodes.connectionOption()));
    }
    if (data != null && (nodes.user != null || nodes.passwordFile != null)) {
      throw new UsageException(
          "--data and --user cannot be used together; a local store has no authentication");
    }
    if (data == null && (engine != null || durability != null || !settings.isEmpty())) {
      throw new UsageException(
          "--%s requires --data; a node takes this setting from its configuration"
              .formatted(engine != null ? "engine" : durability != null ? "durability" : "set"));
    }
  }

  /** Opens the store. If {@code mustExist} is true, fails instead of creating a local store. */
  public OpenStore open(Terminal terminal, boolean mustExist) {
    OpenStore shared = shared(terminal, mustExist);
    if (shared != null) {
      return shared;
    }
    return data == null ? OpenStore.of(nodes.client()) : open(terminal, data, mustExist);
  }

  /** Opens the store. The timeout applies to each request to a node. */
  public OpenStore open(Terminal terminal, boolean mustExist, Duration timeout) {
    OpenStore shared = shared(terminal, mustExist);
    if (shared != null) {
      return shared;
    }
    return data == null ? OpenStore.of(nodes.client(timeout)) : open(terminal, data, mustExist);
  }

  /**
   * Opens the store for a long-running command. Fails fast if no node is reachable now; later
   * requests keep retrying until they time out, so that they survive a node restart.
   */
  public OpenStore openForLoad(Terminal terminal) {
    if (data != null) {
      return open(terminal, data, false);
    }
    OpenStore shared = shared(terminal, false);
    if (shared != null) {
      return shared;
    }
    try (KvClient probe = nodes.client()) {
      probe.ping();
    }
    return OpenStore.of(nodes.builder().batching(LOAD).build());
  }

  /** Returns the enclosing shell's store, or null outside a shell or if options select a store. */
  public @Nullable OpenStore shared(Terminal terminal, boolean mustExist) {
    ShellStore store = terminal.store();
    return data == null && nodes.isUnset() && store != null ? store.open(mustExist) : null;
  }

  /** Returns whether {@code --data} names a directory that contains no store yet. */
  public boolean isMissing() {
    return data != null && engineIn(Platform.system().files(), data) == null;
  }

  private static @Nullable String engineIn(FileStore files, Path directory) {
    if (files.exists(directory) && !Files.isDirectory(directory)) {
      throw new UsageException(directory + " is a file, not a store directory");
    }
    if (files.exists(directory)
        && !(Files.isReadable(directory) && Files.isExecutable(directory))) {
      throw KvException.notApplied(
          ErrorCode.IO_ERROR,
          "cannot read the directory " + directory,
          new AccessDeniedException(directory.toString()));
    }
    return files.exists(directory) ? EngineDirectory.engineAt(files, directory) : null;
  }

  /** Prepares the verification or salvage of a local store, whose marker file may be damaged. */
  public Salvage salvage(Path directory) {
    FileStore files = Platform.system().files();
    String found;
    try {
      found = engineIn(files, directory);
    } catch (KvException e) {
      found = e.code() == ErrorCode.DAMAGED ? Engines.recognize(files, directory) : null;
      if (found == null) {
        throw e;
      }
    }
    if (found == null && files.exists(directory) && !Salvage.isUnfinished(files, directory)) {
      found = Engines.recognize(files, directory);
    }
    return Salvage.of(select(directory, found, true), directory).settings(settings);
  }

  /** Returns the engine for a directory that holds a store of engine {@code found}, or none. */
  private StorageEngineFactory select(Path directory, @Nullable String found, boolean mustExist) {
    FileStore files = Platform.system().files();
    if (found == null && mustExist && Files.isSymbolicLink(directory) && !files.exists(directory)) {
      throw new UsageException(
          directory
              + " is a link to a directory that does not exist; mount its disk or create the"
              + " directory");
    }
    if (found == null && mustExist) {
      throw new UsageException(missing(files, directory));
    }
    if (found != null && engine != null && !found.equals(engine)) {
      throw new UsageException(
          "%s was created with engine %s, not %s; omit --engine or choose another directory"
              .formatted(directory, found, engine));
    }
    return factory(
        engine != null ? engine : found != null ? found : StoreOpener.DEFAULT_ENGINE, directory);
  }

  private boolean isReadOnly(Path directory, String engineName) {
    return (onlyReads && READ_ONLY_ENGINES.contains(engineName))
        || (mayBeReadOnly && !isWritable(directory));
  }

  private static boolean isWritable(Path directory) {
    Path lock = directory.resolve(EngineDirectory.LOCK);
    return Files.isWritable(directory) && (Files.isWritable(lock) || !Files.exists(lock));
  }

  private OpenStore open(Terminal terminal, Path directory, boolean mustExist) {
    String found = engineIn(Platform.system().files(), directory);
    Map<String, String> effective = new HashMap<>(settings);
    boolean readOnly = found != null && isReadOnly(directory, found);
    if (readOnly) {
      effective.putIfAbsent("read-only", "true");
    }
    StorageEngineFactory factory = select(directory, found, mustExist);
    Durability level = defersSyncs ? Durability.BUFFERED : durability;
    StoreOpener opener = new StoreOpener(name -> name.equals("quoin.durability") ? level : null);
    try {
      return OpenStore.of(opener.embed(directory, factory, effective, new HintPrinter(terminal)));
    } catch (KvException e) {
      if (readOnly && e.code() == ErrorCode.UNSUPPORTED) {
        throw new FailureReport.WithAdvice(
            e, "if the store's creation was interrupted, 'kv put' or 'kv load' completes it");
      }
      throw e;
    }
  }

  private static String missing(FileStore files, Path directory) {
    if (files.exists(directory.resolve(DEV_LOCK_FILE))) {
      return directory
          + " contains a development cluster, not a store; connect to the cluster with --endpoints";
    }
    if (Salvage.isUnfinished(files, directory)) {
      return directory
          + " holds a salvage that has not finished; unless it is still running, empty the directory and salvage again";
    }
    if (files.exists(directory) && Engines.recognize(files, directory) != null) {
      return directory
          + " has data files but no "
          + EngineDirectory.MARK
          + " file; 'kv salvage' saves them to a new store";
    }
    return "no store at " + directory + "; 'kv put' or 'kv load' creates one in an empty directory";
  }

  private StorageEngineFactory factory(String name, Path directory) {
    Engines.check(name);
    StorageEngineFactory factory = Engines.named(name);
    if (factory == null && engine == null) {
      throw new UsageException(
          "%s contains data of type %s (expected: a store of engine %s); use --endpoints to connect to a node"
              .formatted(directory, name, String.join(", ", Engines.names())));
    }
    if (factory == null) {
      throw new UsageException(
          "--engine: " + name + " (expected: " + String.join(", ", Engines.names()) + ")");
    }
    return factory;
  }
}
