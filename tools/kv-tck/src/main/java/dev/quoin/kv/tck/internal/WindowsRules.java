package dev.quoin.kv.tck.internal;

import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.ForwardingFile;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.MappedRegion;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;

/**
 * A store of real files that refuses what Windows forbids:
 *
 * <ul>
 *   <li>deleting, renaming, replacing or resizing a file that is mapped under any of its names;
 *   <li>replacing a file that is open, and renaming a directory with an open or mapped file;
 *   <li>names that are reserved, or contain a reserved character.
 * </ul>
 *
 * All instances in a JVM know each other's files.
 */
public final class WindowsRules extends ForwardingFiles {
  private static final Pattern RESERVED =
      Pattern.compile("(?i)(con|prn|aux|nul|com\\d|lpt\\d)(\\..*)?|.*[<>:\"\\\\|?*].*|.*[ .]");

  private record Use(Object identity, Path path, boolean isMapping) {}

  /** The keys are files and mappings. They stay reachable, so no inode number is reused. */
  private static final Map<Object, Use> USES = new ConcurrentHashMap<>();

  private static final List<FileSystemException> REFUSALS = new CopyOnWriteArrayList<>();

  public WindowsRules(FileStore files) {
    super(files);
  }

  /** Returns a copy of the platform whose files obey the rules. */
  public static Platform on(Platform platform) {
    return platform.withFiles(new WindowsRules(platform.files()));
  }

  /** Returns what was refused below a directory, even if the caller ignored the failure. */
  public static List<FileSystemException> refusals(Path directory) {
    return REFUSALS.stream().filter(e -> Path.of(e.getFile()).startsWith(directory)).toList();
  }

  @Override
  public boolean canChangeMappedFiles() {
    return false;
  }

  @Override
  public StorageFile open(Path file, OpenMode mode) throws IOException {
    checkName(file);
    return new File(files.open(file, mode));
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    checkName(directory);
    files.createDirectories(directory);
  }

  @Override
  public void delete(Path path) throws IOException {
    checkUnused(path, true, "delete a mapped file");
    files.delete(path);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    checkName(to);
    checkUnused(from, true, "rename a mapped file");
    checkUnused(to, false, "replace an open or mapped file");
    if (Files.isDirectory(from)
        && USES.values().stream().anyMatch(use -> use.path().startsWith(from))) {
      throw refuse(from, "rename a directory with an open or mapped file");
    }
    files.rename(from, to);
  }

  private static void checkName(Path path) throws IOException {
    if (RESERVED.matcher(String.valueOf(path.normalize().getFileName())).matches()) {
      throw refuse(path, "use this name");
    }
  }

  private static void checkUnused(Path path, boolean mayBeOpen, String action) throws IOException {
    Object identity = identity(path);
    for (Use use : USES.values()) {
      if (use.identity().equals(identity) && (use.isMapping() || !mayBeOpen)) {
        throw refuse(path, action);
      }
    }
  }

  private static Object identity(Path path) throws IOException {
    try {
      Object key = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
      return Objects.requireNonNullElse(key, path);
    } catch (NoSuchFileException e) {
      return path;
    }
  }

  private static IOException refuse(Path path, String action) {
    FileSystemException refusal =
        new AccessDeniedException(path.toString(), null, "Windows cannot " + action);
    REFUSALS.add(refusal);
    return refusal;
  }

  private static final class File extends ForwardingFile {
    private final Use mapping;

    File(StorageFile file) throws IOException {
      super(file);
      Object identity = identity(file.path());
      mapping = new Use(identity, file.path(), true);
      USES.put(file, new Use(identity, file.path(), false));
    }

    @Override
    public boolean canChangeWhileMapped() {
      return false;
    }

    @Override
    public void resize(long size) throws IOException {
      if (size != size()) {
        checkUnused(path(), true, "resize a mapped file");
      }
      file.resize(size);
    }

    /** Such a mapping cannot be released, so it holds the file forever. */
    @Override
    public ByteBuffer map(long position, int size) throws IOException {
      ByteBuffer view = file.map(position, size);
      USES.put(new ByteBuffer[] {view}, mapping);
      return view;
    }

    @Override
    public MappedRegion mapRegion(int size, boolean forWriting) throws IOException {
      MappedRegion region = file.mapRegion(size, false);
      USES.put(region, mapping);
      return region.whenReleased(() -> USES.remove(region));
    }

    @Override
    public void close() throws IOException {
      USES.remove(file);
      file.close();
    }
  }
}
