package dev.quoin.kv.tck.fault;

import dev.quoin.kv.spi.runtime.FileInUseException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory file system that simulates power loss. It tracks synced and unsynced data
 * separately, and {@link #afterPowerLoss} returns a state that a machine could find on reboot:
 *
 * <ul>
 *   <li>each 512-byte sector of a file has any content it had since the file was last synced;
 *   <li>the length of a file is any length it had since then;
 *   <li>of the creations, renames and deletions since the directory was last synced, either a
 *       prefix or an arbitrary subset has taken effect.
 * </ul>
 *
 * <p>POSIX allows all of this, although real file systems guarantee more. With {@link
 * #losePowerAt}, a test can crash a scenario at each of its operations in turn. {@link #afterKill}
 * simulates a killed process instead: no write is lost, but unsynced data stays unsynced.
 *
 * <p>Creating, renaming or deleting a directory is durable at once. This class is thread-safe, and
 * the same seed yields the same state.
 */
public final class CrashableFiles implements FileStore {
  /** An atomic change of directory entries. A null inode removes the entry. */
  private record NameChange(Map<Path, @Nullable Inode> names) {
    void applyTo(Map<Path, Inode> target) {
      names.forEach((name, inode) -> {
        if (inode == null) {
          target.remove(name);
        } else {
          target.put(name, inode);
        }
      });
    }

    boolean touches(Path directory) {
      return names.keySet().stream().anyMatch(name -> directory.equals(name.getParent()));
    }
  }

  private final Map<Path, Inode> names = new TreeMap<>();
  private final Map<Path, Inode> durableNames = new TreeMap<>();
  private final List<NameChange> pending = new ArrayList<>();
  private final Set<Path> directories = new HashSet<>();
  private final Set<Path> locks = new HashSet<>();
  private long operations;
  private long lastOperation = Long.MAX_VALUE;
  private boolean lost;
  private boolean failsSync;

  /** Creates an empty file system. */
  public CrashableFiles() {}

  /** Returns the number of modifying or syncing operations started so far. */
  public synchronized long operations() {
    return operations;
  }

  /** Fails the power during this operation, counted from 1. It and all later operations throw. */
  public synchronized void losePowerAt(long operation) {
    lastOperation = operation;
  }

  /**
   * Makes the next file sync fail as on Linux: the data written since the previous sync stays
   * readable, but no later sync makes it durable unless it is written again.
   */
  public synchronized void failNextSync() {
    failsSync = true;
  }

  void sync(Inode inode) throws IOException {
    begin();
    checkPower();
    if (failsSync) {
      failsSync = false;
      inode.forgetUnsynced();
      throw new IOException("simulated sync failure: unsynced writes were lost");
    }
    inode.sync();
  }

  /** Returns whether this file system has stopped because of a power loss or a kill. */
  public synchronized boolean isLost() {
    return lost;
  }

  /**
   * Cuts the power and returns one possible state of the file system after a reboot. May be called
   * again with another seed to get another state.
   */
  public synchronized CrashableFiles afterPowerLoss(long seed) {
    lost = true;
    Random random = new Random(seed);
    Map<Path, Inode> survivors = new TreeMap<>(durableNames);
    boolean inOrder = random.nextBoolean();
    int first = random.nextInt(pending.size() + 1);
    for (int i = 0; i < pending.size(); i++) {
      if (inOrder ? i < first : random.nextBoolean()) {
        pending.get(i).applyTo(survivors);
      }
    }
    return successor(survivors, inode -> inode.afterPowerLoss(random));
  }

  /** Stops this file system as if its process was killed, and returns a copy for the next one. */
  public synchronized CrashableFiles afterKill() {
    lost = true;
    return snapshot();
  }

  /** Returns a copy of this file system, which keeps running. */
  public synchronized CrashableFiles snapshot() {
    CrashableFiles next = new CrashableFiles();
    Map<Inode, Inode> copies = new HashMap<>();
    names.forEach((name, inode) -> next.names.put(name, copyOf(inode, copies)));
    durableNames.forEach((name, inode) -> next.durableNames.put(name, copyOf(inode, copies)));
    for (NameChange change : pending) {
      Map<Path, @Nullable Inode> copied = new HashMap<>();
      change.names.forEach(
          (name, inode) -> copied.put(name, inode == null ? null : copyOf(inode, copies)));
      next.pending.add(new NameChange(copied));
    }
    next.directories.addAll(directories);
    return next;
  }

  /**
   * Flips one bit in a random file to simulate bit rot. Open files and mappings see the change.
   *
   * @return the file, or null if no file with nonzero content was found
   */
  public @Nullable Path rot(long seed) {
    return rot(seed, file -> true);
  }

  /** Like {@link #rot(long)}, for the files in a directory and its subdirectories. */
  public @Nullable Path rot(long seed, Path directory) {
    return rot(seed, file -> file.startsWith(normalize(directory)));
  }

  private synchronized @Nullable Path rot(long seed, Predicate<Path> isCandidate) {
    Random random = new Random(seed);
    List<Path> files = new ArrayList<>(names.keySet().stream().filter(isCandidate).toList());
    Collections.shuffle(files, random);
    for (Path file : files) {
      Inode inode = names.get(file);
      if (inode != null && inode.rot(random)) {
        return file;
      }
    }
    return null;
  }

  private static Inode copyOf(Inode inode, Map<Inode, Inode> copies) {
    return copies.computeIfAbsent(inode, Inode::copy);
  }

  private interface Recovery {
    Inode of(Inode inode);
  }

  private CrashableFiles successor(Map<Path, Inode> survivors, Recovery recovery) {
    CrashableFiles next = new CrashableFiles();
    Map<Inode, Inode> copies = new HashMap<>();
    survivors.forEach((name, inode) -> {
      Inode copy = copies.computeIfAbsent(inode, recovery::of);
      next.names.put(name, copy);
      next.durableNames.put(name, copy);
    });
    next.directories.addAll(directories);
    return next;
  }

  /** Starts a modifying operation. If the power fails during it, {@link #checkPower} will throw. */
  void begin() throws IOException {
    checkPower();
    operations++;
    lost = operations >= lastOperation;
  }

  /** Throws if the power has failed. */
  void checkPower() throws IOException {
    if (lost) {
      throw new IOException("simulated power loss");
    }
  }

  @Override
  public synchronized StorageFile open(Path file, OpenMode mode) throws IOException {
    checkPower();
    Path name = normalize(file);
    Inode inode = names.get(name);
    if (mode != OpenMode.CREATE) {
      if (inode == null) {
        throw new NoSuchFileException(file.toString());
      }
      return new CrashableFile(this, file, inode, mode == OpenMode.WRITE);
    }
    if (inode != null || directories.contains(name)) {
      throw new FileAlreadyExistsException(file.toString());
    }
    checkParent(name);
    Inode made = new Inode();
    change(assign(name, made));
    return new CrashableFile(this, file, made, true);
  }

  @Override
  public synchronized boolean exists(Path path) {
    Path name = normalize(path);
    return names.containsKey(name) || directories.contains(name);
  }

  @Override
  public synchronized List<Path> list(Path directory) throws IOException {
    checkPower();
    Path parent = normalize(directory);
    if (!directories.contains(parent)) {
      throw new NoSuchFileException(directory.toString());
    }
    Set<Path> found = new HashSet<>(names.keySet());
    found.addAll(directories);
    return found.stream()
        .filter(name -> parent.equals(name.getParent()))
        .map(name -> directory.resolve(name.getFileName()))
        .sorted()
        .toList();
  }

  @Override
  public synchronized long size(Path file) throws IOException {
    checkPower();
    return existing(file).size();
  }

  @Override
  public synchronized void createDirectories(Path directory) throws IOException {
    checkPower();
    for (Path name = normalize(directory); name != null; name = name.getParent()) {
      directories.add(name);
    }
  }

  @Override
  public synchronized void delete(Path path) throws IOException {
    Path name = normalize(path);
    if (names.containsKey(name)) {
      change(assign(name, null));
    } else if (directories.contains(name)) {
      if (!list(path).isEmpty()) {
        throw new IOException("directory " + path + " is not empty");
      }
      directories.remove(name);
      // Otherwise its files could reappear, after a power loss, in a new directory of the same
      // name.
      settle(name);
    }
  }

  @Override
  public synchronized void rename(Path from, Path to) throws IOException {
    if (directories.contains(normalize(from))) {
      renameDirectory(normalize(from), normalize(to));
      return;
    }
    Map<Path, @Nullable Inode> both = assign(normalize(from), null);
    checkParent(normalize(to));
    both.put(normalize(to), existing(from));
    change(both);
  }

  private void renameDirectory(Path from, Path to) throws IOException {
    checkParent(to);
    if (exists(to)) {
      throw new FileAlreadyExistsException(to.toString());
    }
    begin();
    move(names, from, to);
    move(durableNames, from, to);
    pending.replaceAll(change -> {
      Map<Path, @Nullable Inode> moved = new HashMap<>(change.names);
      move(moved, from, to);
      return new NameChange(moved);
    });
    for (Path directory : List.copyOf(directories)) {
      if (directory.startsWith(from)) {
        directories.remove(directory);
        directories.add(to.resolve(from.relativize(directory)));
      }
    }
    checkPower();
  }

  private static <T extends @Nullable Object> void move(Map<Path, T> names, Path from, Path to) {
    for (Path name : List.copyOf(names.keySet())) {
      if (name.startsWith(from)) {
        names.put(to.resolve(from.relativize(name)), names.remove(name));
      }
    }
  }

  @Override
  public synchronized void link(Path existing, Path link) throws IOException {
    if (exists(link)) {
      throw new FileAlreadyExistsException(link.toString());
    }
    checkParent(normalize(link));
    change(assign(normalize(link), existing(existing)));
  }

  @Override
  public synchronized boolean hasOtherNames(Path file) throws IOException {
    Inode inode = existing(file);
    return names.values().stream().filter(other -> other == inode).count() > 1;
  }

  @Override
  public synchronized void syncDirectory(Path directory) throws IOException {
    begin();
    checkPower();
    settle(normalize(directory));
  }

  /** Makes the pending changes of a directory's entries durable. */
  private void settle(Path parent) {
    for (NameChange change : List.copyOf(pending)) {
      if (change.touches(parent)) {
        change.applyTo(durableNames);
        pending.remove(change);
      }
    }
  }

  /** Returns the total size of all files. A file with several names counts once. */
  public synchronized long usedBytes() {
    return names.values().stream().distinct().mapToLong(Inode::size).sum();
  }

  @Override
  public long usableBytes(Path path) {
    return Long.MAX_VALUE;
  }

  @Override
  public synchronized AutoCloseable lock(Path file) throws IOException {
    Path name = normalize(file);
    if (!locks.add(name)) {
      throw new FileInUseException(file + " is held by another instance in this process");
    }
    if (!exists(file)) {
      open(file, OpenMode.CREATE).close();
    }
    return () -> release(name);
  }

  private synchronized void release(Path name) {
    locks.remove(name);
  }

  private void change(Map<Path, @Nullable Inode> changed) throws IOException {
    begin();
    NameChange change = new NameChange(changed);
    pending.add(change);
    change.applyTo(names);
    checkPower();
  }

  private static Map<Path, @Nullable Inode> assign(Path name, @Nullable Inode inode) {
    Map<Path, @Nullable Inode> names = new HashMap<>();
    names.put(name, inode);
    return names;
  }

  private Inode existing(Path file) throws IOException {
    Inode inode = names.get(normalize(file));
    if (inode == null) {
      throw new NoSuchFileException(file.toString());
    }
    return inode;
  }

  private void checkParent(Path name) throws IOException {
    if (!directories.contains(name.getParent())) {
      throw new NoSuchFileException(name.getParent() + " (parent directory)");
    }
  }

  private static Path normalize(Path path) {
    return path.toAbsolutePath().normalize();
  }
}
