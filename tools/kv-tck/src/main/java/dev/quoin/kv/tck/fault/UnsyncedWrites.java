package dev.quoin.kv.tck.fault;

import dev.quoin.kv.spi.internal.Internal;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Simulates power loss on real files, including files that native code writes. A library that is
 * preloaded into the writing process (see {@link #command}) journals every write and sync in one
 * directory. After the process is killed, {@link #losePower} rolls the files back:
 *
 * <ul>
 *   <li>each 512-byte sector has any content it had since the file was last synced;
 *   <li>the length of a file is any length it had since then;
 *   <li>a file that was deleted since its directory was last synced may reappear.
 * </ul>
 *
 * <p>Creations and renames are treated as durable. Requires Linux and a C compiler.
 */
public final class UnsyncedWrites {
  private static final int SECTOR = 512;
  private static final int HEADER = 6 * Long.BYTES;

  private static final int WRITE = 1;
  private static final int SYNC_DIRECTORY = 3;
  private static final int UNLINK = 4;

  private final Path directory;
  private final Path library;
  private final Path journal;

  /** An unsynced write, with the previous file size and the bytes that it overwrote. */
  private record Write(long offset, long length, long size, ByteBuffer replaced) {}

  private record Removal(Path file, Path savedCopy) {}

  private UnsyncedWrites(Path directory, Path library) {
    this.directory = directory;
    this.library = library;
    this.journal = library.resolveSibling("journal");
  }

  /** Returns whether this machine has Linux's {@code /proc} and a C compiler named {@code cc}. */
  public static boolean isPossible() {
    return Files.isDirectory(Path.of("/proc/self/fd"))
        && Stream.of(System.getenv("PATH").split(":"))
            .anyMatch(place -> Files.isExecutable(Path.of(place, "cc")));
  }

  /**
   * Compiles the library and prepares to track the writes to {@code directory}.
   *
   * @param workDirectory an empty directory on the same file system, outside {@code directory}
   */
  public static UnsyncedWrites of(Path directory, Path workDirectory) throws IOException {
    Path source = workDirectory.resolve("unsynced.c");
    Path library = workDirectory.resolve("unsynced.so");
    try (InputStream in = UnsyncedWrites.class.getResourceAsStream("unsynced.c")) {
      Files.copy(Objects.requireNonNull(in, "unsynced.c"), source);
    }
    Path output = workDirectory.resolve("cc.log");
    Process compiler =
        new ProcessBuilder("cc", "-shared", "-fPIC", "-O1", "-o", "" + library, "" + source)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      if (!compiler.waitFor(1, TimeUnit.MINUTES) || compiler.exitValue() != 0) {
        String diagnostics = new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
        throw new IOException("cannot compile " + source + ": " + diagnostics);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while compiling " + source, e);
    }
    return new UnsyncedWrites(directory.toRealPath(), library);
  }

  /** Returns the prefix to put before a command so that its writes are tracked. */
  public List<String> command() {
    return List.of(
        "env",
        "LD_PRELOAD=" + library,
        "UNSYNCED_DIRECTORY=" + directory,
        "UNSYNCED_JOURNAL=" + journal);
  }

  /** Rolls the files back as if the power had failed when the process was killed. */
  public void losePower(SplittableRandom random) throws IOException {
    losePower(random, false);
  }

  /** Like {@link #losePower(SplittableRandom)}, but can discard every unsynced write. */
  @Internal
  public void losePower(SplittableRandom random, boolean losesAll) throws IOException {
    Map<Long, List<Write>> writes = new HashMap<>();
    List<Removal> removals = new ArrayList<>();
    read(writes, removals);
    for (Removal removal : removals) {
      if (!Files.exists(removal.file) && random.nextBoolean()) {
        Files.move(removal.savedCopy, removal.file);
      }
    }
    for (Path file : files(directory)) {
      List<Write> unsynced = writes.get((Long) Files.getAttribute(file, "unix:ino"));
      if (unsynced != null && !unsynced.isEmpty()) {
        Files.write(file, rollBack(Files.readAllBytes(file), unsynced, random, losesAll));
      }
    }
    for (Path left : files(journal.resolveSibling("."))) {
      if (left.getFileName().toString().startsWith("journal")) {
        Files.delete(left);
      }
    }
  }

  /** Reads the unsynced writes and deletions from the journal. */
  private void read(Map<Long, List<Write>> writes, List<Removal> removals) throws IOException {
    ByteBuffer records =
        ByteBuffer.wrap(Files.readAllBytes(journal)).order(ByteOrder.nativeOrder());
    while (records.remaining() >= HEADER) {
      int kind = (int) records.getLong();
      long inode = records.getLong();
      long offset = records.getLong();
      long length = records.getLong();
      long size = records.getLong();
      byte[] kept = new byte[(int) records.getLong()];
      if (records.remaining() < kept.length) {
        return; // Killed while journaling, so the operation never ran.
      }
      records.get(kept);
      switch (kind) {
        case WRITE ->
            writes
                .computeIfAbsent(inode, first -> new ArrayList<>())
                .add(new Write(offset, length, size, ByteBuffer.wrap(kept)));
        case SYNC_DIRECTORY -> removals.clear();
        case UNLINK ->
            removals.add(
                new Removal(
                    Path.of(new String(kept, StandardCharsets.UTF_8)),
                    journal.resolveSibling("journal." + offset)));
        default -> writes.remove(inode); // The file was synced or replaced.
      }
    }
  }

  private static byte[] rollBack(
      byte[] now, List<Write> writes, SplittableRandom random, boolean losesAll) {
    int all = writes.size();
    int moment = losesAll ? 0 : random.nextInt(all + 1);
    boolean mixed = !losesAll && random.nextInt(3) > 0;
    long longest = now.length;
    for (Write write : writes) {
      longest = Math.max(longest, write.size);
    }
    byte[] content = Arrays.copyOf(now, (int) longest);
    int[] moments = new int[(int) (longest / SECTOR) + 1];
    for (int sector = 0; sector < moments.length; sector++) {
      moments[sector] = !mixed ? moment : random.nextBoolean() ? all : random.nextInt(all + 1);
    }
    for (int i = all - 1; i >= 0; i--) {
      Write write = writes.get(i);
      long end = Math.min(write.offset + write.length, longest);
      for (long at = write.offset; at < end; at++) {
        if (i >= moments[(int) (at / SECTOR)]) {
          int place = (int) (at - write.offset);
          content[(int) at] = place < write.replaced.capacity() ? write.replaced.get(place) : 0;
        }
      }
    }
    int lengthAt = mixed && random.nextBoolean() ? all : moment;
    return Arrays.copyOf(content, (int) (lengthAt == all ? now.length : writes.get(lengthAt).size));
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> found = Files.list(directory)) {
      return found.filter(Files::isRegularFile).sorted().toList();
    }
  }
}
