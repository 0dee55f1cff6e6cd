package dev.quoin.kv.cluster.shard.snapshot;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.spi.internal.IgnoredFiles;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FileStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A replica's data directory, which holds its engine and any snapshots in transfer.
 *
 * <pre>
 *   current       names the active engine-N; replaced atomically
 *   current-N-…   the {@link EngineMarks} of engine-N
 *   current-entries  the log entries that follow a snapshot that is being received
 *   engine-N      the active engine
 *   engine-N+1    a snapshot that is being received
 *   engine-blank  an empty stand-in for an active engine that does not open
 *   snapshot-M    a checkpoint that is being sent
 *   damaged-M     a predecessor of an eventual replica's engine, which marks that as incomplete
 * </pre>
 *
 * A received snapshot becomes active atomically in {@link #adopt}, so a partial one is never
 * visible. Opening the directory removes whatever a crash left behind. An engine that may hold the
 * only right copy of disputed entries is never deleted, but moves to the node's folder {@code
 * kept}. Only the methods for comparisons are thread-safe.
 */
public final class ReplicaDirectory {
  private static final Bytes CURRENT = Bytes.utf8("current");
  private static final String ENGINE = "engine-";
  private static final String SNAPSHOT = "snapshot-";
  private static final String DELETED_SUFFIX = ".gone";
  private static final String DAMAGED = "damaged-";
  private static final Pattern NUMBERED_ENGINE = Pattern.compile(ENGINE + "([0-9]{1,18})");
  private static final System.Logger LOG = System.getLogger(ReplicaDirectory.class.getName());

  /** The disk space that a snapshot leaves free for the active engine and the log. */
  static final long MIN_FREE_BYTES = 64L << 20;

  private final FileStore files;
  private final Path root;
  private volatile long number;

  private ReplicaDirectory(FileStore files, Path root, long number) {
    this.files = files;
    this.root = root;
    this.number = number;
  }

  /**
   * Opens or creates the directory, and removes inactive engines and checkpoints.
   *
   * @throws KvException FORMAT_TOO_NEW or IO_ERROR
   */
  public static ReplicaDirectory open(FileStore files, Path root) {
    try {
      files.createDirectories(root);
      ReplicaDirectory home = new ReplicaDirectory(files, root, activeNumber(files, root));

      home.removeOthers();
      return home;
    } catch (IOException e) {
      throw failed(root, e);
    }
  }

  private static long activeNumber(FileStore files, Path root) throws IOException {
    Path current = root.resolve(CURRENT.toUtf8());
    LongSummaryStatistics engines = engineNumbers(files, root).summaryStatistics();
    try {
      if (files.exists(current)) {
        return MetaRecord.open(CURRENT, UnsafeBytes.wrap(files.readAll(current))).getLong();
      } else if (engines.getCount() == 0 || engines.getMin() == 1) {
        return 1; // the file is first written when a snapshot replaces that engine
      }
    } catch (KvException e) {
      if (e.code() != ErrorCode.DAMAGED) {
        throw e;
      }
    }
    LOG.log(
        System.Logger.Level.WARNING, "{0} is damaged or missing, and is written again", current);

    long number = engines.getCount() == 0 ? 1 : engines.getMin();
    if (engines.getCount() > 1) {
      // One of them is partly received or partly deleted, so the replica needs a new copy.
      new EngineMarks(files, root, number).markAsDiffering();
    }
    activate(files, root, number);
    return number;
  }

  private static LongStream engineNumbers(FileStore files, Path root) throws IOException {
    return files.list(root).stream()
        .map(path -> NUMBERED_ENGINE.matcher(path.getFileName().toString()))
        .filter(Matcher::matches)
        .mapToLong(name -> Long.parseLong(name.group(1)));
  }

  private static void activate(FileStore files, Path root, long number) throws IOException {
    ByteBuffer fields = ByteBuffer.allocate(Long.BYTES).putLong(number);
    files.replace(root.resolve(CURRENT.toUtf8()), MetaRecord.seal(CURRENT, fields).toByteArray());
  }

  /** Returns the directory of the active engine. */
  public Path engine() {
    return root.resolve(ENGINE + number);
  }

  /** Returns the directory of an empty engine that stands in for the active one. */
  Path blank() {
    return root.resolve(ENGINE + "blank");
  }

  private EngineMarks marks(long engine) {
    return new EngineMarks(files, root, engine);
  }

  /** Returns the damage of a replica that differs from the majority. */
  public static KvException difference() {
    return KvException.notApplied(
        ErrorCode.DAMAGED, "its entries differ from those of the other replicas");
  }

  /** Returns whether a comparison has found that the active engine differs from the majority. */
  public boolean isMarkedAsDiffering() {
    return marks(number).differs();
  }

  /** Durably marks the active engine as different from the majority, until it is replaced. */
  public synchronized void markAsDiffering() throws IOException {
    marks(number).markAsDiffering();
  }

  /** Returns where the active engine came from, or throws IO_ERROR. */
  public synchronized Provenance provenance() {
    try {
      return marks(number).provenance();
    } catch (IOException e) {
      throw failed(root, e);
    }
  }

  /** Records the result of a comparison, unless {@code engine} has been replaced since. */
  public synchronized void record(long engine, boolean isConfirmed) {
    try {
      if (engine == number && isConfirmed) {
        marks(number).confirm();
      } else if (engine == number) {
        marks(number).markAsDisputed();
      }
    } catch (IOException e) {
      throw failed(root, e);
    }
  }

  /** Durably records whose data the received snapshot is, or throws IO_ERROR or NO_SPACE. */
  public void markIncomingAsCopy(String origin) {
    try {
      marks(number + 1).markAsCopy(origin);
    } catch (IOException e) {
      throw failed(root, e);
    }
  }

  /** Returns whether the active engine may be the only right one, so that it is never deleted. */
  boolean mustKeepEngine() throws IOException {
    return keptPath(number) != null;
  }

  /** Returns where an engine goes instead of being deleted, or null. */
  private @Nullable Path keptPath(long engine) throws IOException {
    Provenance provenance = marks(engine).provenance();
    if (!provenance.isDisputed() || marks(engine).differs()) {
      return null;
    }

    if (provenance.copyOf() != null) {
      // Its origin may be gone. One copy of each is enough, however often the replica is replaced.
      Path copy = keptFolder().resolve(keptPrefix() + "copy-of-" + provenance.copyOf());
      return files.exists(copy) ? null : copy;
    }
    return unused(keptFolder(), keptPrefix());
  }

  private Path keptFolder() {
    return root.toAbsolutePath().resolve("../..").normalize().resolve("kept");
  }

  private String keptPrefix() {
    return "group-" + root.getFileName() + "-";
  }

  private Path unused(Path folder, String prefix) {
    int suffix = 1;
    while (files.exists(folder.resolve(prefix + suffix))) {
      suffix++;
    }
    return folder.resolve(prefix + suffix);
  }

  /** Returns the damaged engines that the active one replaces, while it is being refilled. */
  public List<Path> predecessors() {
    return list(root, DAMAGED);
  }

  /** Returns the engines of this group that a rebuild has set aside, the latest first. */
  public List<Path> enginesSetAside() {
    List<Path> kept = files.exists(keptFolder()) ? list(keptFolder(), keptPrefix()) : List.of();
    Comparator<Path> byNumber =
        Comparator.<Path>comparingInt(path -> path.toString().length())
            .thenComparing(Path::toString);
    return Stream.of(predecessors(), kept)
        .flatMap(paths -> paths.stream().sorted(byNumber.reversed()))
        .filter(this::hasFiles)
        .toList();
  }

  /**
   * Returns false for a plain file too, such as an archive that an operator has made of an engine.
   */
  private boolean hasFiles(Path engine) {
    try {
      return !files.list(engine).isEmpty();
    } catch (NotDirectoryException e) {
      return false;
    } catch (IOException e) {
      throw failed(engine, e);
    }
  }

  private List<Path> list(Path folder, String prefix) {
    try {
      return files.list(folder).stream()
          .filter(path -> path.getFileName().toString().startsWith(prefix))
          .toList();
    } catch (IOException e) {
      throw failed(folder, e);
    }
  }

  /**
   * Durably makes the closed engine a predecessor, and returns its new directory. If it {@code
   * isKept}, only a mark stays here.
   */
  public Path setEngineAside(boolean isKept) {
    try {
      Path aside = unused(root, DAMAGED);
      if (isKept) {
        files.createDirectories(aside);
        files.syncDirectory(root);
        aside = unused(keptFolder(), keptPrefix());
      }
      files.createDirectories(engine());
      move(engine(), aside);
      return aside;
    } catch (IOException e) {
      throw failed(root, e);
    }
  }

  /** Deletes the predecessors' files. Unless {@code isRefilled}, the mark remains. */
  public void deletePredecessors(boolean isRefilled) {
    try {
      for (Path predecessor : predecessors()) {
        for (Path file : files.list(predecessor)) {
          files.delete(file);
        }
        if (isRefilled) {
          files.delete(predecessor);
        }
      }
      files.syncDirectory(root);
    } catch (IOException e) {
      throw failed(root, e);
    }
  }

  /**
   * Durably moves the active engine, which must be closed, into an empty directory.
   *
   * @throws KvException IO_ERROR or NO_SPACE
   */
  public void moveEngineTo(ReplicaDirectory successor) {
    try {
      move(engine(), successor.engine());
    } catch (IOException e) {
      throw failed(root, e);
    }
  }

  private void move(Path engine, Path target) throws IOException {
    Path parent = Objects.requireNonNull(target.getParent());
    files.createDirectories(parent);
    files.rename(engine, target);
    files.syncDirectory(parent);
    files.syncDirectory(root);
  }

  /** Returns the history file. The "current" prefix makes older releases delete it too. */
  public Path history() {
    return root.resolve(CURRENT.toUtf8() + "-history");
  }

  Path spool() {
    return root.resolve(CURRENT.toUtf8() + "-entries");
  }

  /** Returns the directory for an outgoing checkpoint. */
  Path snapshot(long id) {
    return root.resolve(SNAPSHOT + Long.toUnsignedString(id));
  }

  /** Removes the remains of an earlier transfer, and returns the directory for a new one. */
  Path clearIncoming() throws IOException {
    remove(incoming());
    marks(number + 1).clear();
    return incoming();
  }

  /** Returns the directory of the snapshot that is being received. */
  Path incoming() {
    return root.resolve(ENGINE + (number + 1));
  }

  /**
   * Makes the received snapshot the active engine. The snapshot must be durable and the old engine
   * closed.
   *
   * @throws KvException IO_ERROR (IN_DOUBT); a restart then finds either the old or the new engine
   */
  public synchronized void adopt() {
    try {
      long old = number;
      activate(files, root, old + 1);
      number = old + 1;
      retire(old);
      remove(blank());

    } catch (IOException e) {
      throw KvException.inDoubt(
          ErrorCode.IO_ERROR, "cannot switch to the received snapshot in " + root, e);
    }
  }

  /** Deletes or keeps an engine that is no longer needed, and deletes its marks. */
  private void retire(long engine) throws IOException {
    Path directory = root.resolve(ENGINE + engine);
    Path target = files.exists(directory) ? keptPath(engine) : null;
    if (target != null) {

      move(directory, target);
      LOG.log(
          System.Logger.Level.WARNING,
          "{0} differed from other replicas, and no majority decided which were right; it is kept in {1} until you delete it",
          directory,
          target);
    }
    remove(directory);
    marks(engine).clear();
  }

  /** Removes a directory and its files, if it exists. Does not descend into subdirectories. */
  void remove(Path directory) throws IOException {
    remove(files, directory);
  }

  private static void remove(FileStore files, Path directory) throws IOException {
    if (files.exists(directory)) {
      for (Path file : files.list(directory)) {
        files.delete(file);
      }
      files.delete(directory);
    }
  }

  /**
   * Deletes this directory, which must no longer be in use. It is renamed first, so deletion
   * appears atomic; {@link #removeLeftovers} cleans up after a crash.
   *
   * @throws KvException IO_ERROR (IN_DOUBT)
   */
  public synchronized void destroy() {
    try {
      if (mustKeepEngine()) {
        retire(number);
      }
      Path deleted = root.resolveSibling(root.getFileName() + DELETED_SUFFIX);
      files.rename(root, deleted);
      removeDeleted(files, deleted);
    } catch (IOException e) {
      throw KvException.inDoubt(ErrorCode.IO_ERROR, "cannot remove " + root, e);
    }
  }

  /** Removes the partly deleted replica directories in {@code directory}. */
  public static void removeLeftovers(FileStore files, Path directory) throws IOException {
    for (Path home : IgnoredFiles.exclude(files.list(directory))) {
      if (home.getFileName().toString().endsWith(DELETED_SUFFIX)) {
        removeDeleted(files, home);
      }
    }
  }

  private static void removeDeleted(FileStore files, Path home) throws IOException {
    for (Path path : files.list(home)) {
      if (path.getFileName().toString().startsWith(CURRENT.toUtf8())
          || IgnoredFiles.matches(path)) {
        files.delete(path);
      } else {
        remove(files, path);
      }
    }
    files.delete(home);
  }

  /**
   * Throws NO_SPACE unless {@code minFreeBytes} remain after a snapshot has taken {@code bytes}.
   */
  void checkRoom(long bytes, long minFreeBytes) throws IOException {
    long usable = files.usableBytes(root);
    if (usable - bytes < minFreeBytes) {
      throw KvException.notApplied(
          ErrorCode.NO_SPACE,
          "not enough disk space for a snapshot in %s: it needs %s more MiB, %s MiB are free, and %s MiB must stay free"
              .formatted(root, bytes >> 20, usable >> 20, minFreeBytes >> 20));
    }
  }

  FileStore files() {
    return files;
  }

  private void removeOthers() throws IOException {
    files.delete(spool());
    for (long engine : engineNumbers(files, root).filter(other -> other != number).toArray()) {
      retire(engine);
    }
    for (Path path : files.list(root)) {
      String name = path.getFileName().toString();
      boolean isEngineOrSnapshot = name.startsWith(ENGINE) || name.startsWith(SNAPSHOT);
      if (isEngineOrSnapshot && !path.equals(engine())) {
        remove(path);
      }
    }
  }

  static KvException failed(Path where, IOException e) {
    return KvException.notApplied(DiskFullException.codeOf(e), where + ": " + e, e);
  }
}
