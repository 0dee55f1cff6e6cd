package dev.quoin.kv.consensus.eventual;

import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.group.GroupParts;
import dev.quoin.kv.consensus.replica.snapshot.ReplicaDirectory;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FileStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * The directory of an eventual replica. Beside the engine, it holds each damaged predecessor as
 * {@code damaged-N} until the engine is refilled. Their presence marks the engine as incomplete.
 * Files with writes that could not be handed over move to the node's folder {@code kept}.
 */
public record ReplicaFiles(FileStore files, Path root, ReplicaDirectory home) {
  private static final String DAMAGED = "damaged-";
  private static final String KEPT = "kept";

  static ReplicaFiles open(GroupParts parts, long group) {
    return open(parts.platform().files(), parts.directory(), group);
  }

  /** Opens the directory of a group below the one that holds all replicas of a node. */
  public static ReplicaFiles open(FileStore files, Path groups, long group) {
    Path root = groups.resolve(Long.toString(group));
    return new ReplicaFiles(files, root, ReplicaDirectory.open(files, root));
  }

  Path engine() {
    return home.engine();
  }

  /** Returns whether the engine is still being refilled. */
  public boolean hasPredecessors() {
    try {
      return !predecessors().isEmpty();
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private List<Path> predecessors() throws IOException {
    return files.list(root).stream()
        .filter(path -> String.valueOf(path.getFileName()).startsWith(DAMAGED))
        .toList();
  }

  /**
   * Durably moves the closed engine away, so that an empty one opens in its place.
   *
   * @param isKept whether its files must outlast the rebuild
   * @return the new directory of its files
   */
  Path setEngineAside(boolean isKept) {
    try {
      Path aside = unused(root, DAMAGED);
      if (isKept) {
        files.createDirectories(aside);
        files.syncDirectory(root);
        Path folder = root.toAbsolutePath().resolve("../..").normalize().resolve(KEPT);
        files.createDirectories(folder);
        aside = unused(folder, "group-" + root.getFileName() + "-");
      }
      files.createDirectories(engine());
      files.rename(engine(), aside);
      files.syncDirectory(Objects.requireNonNull(aside.getParent()));
      files.syncDirectory(root);
      return aside;
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private Path unused(Path folder, String prefix) {
    int number = 1;
    while (files.exists(folder.resolve(prefix + number))) {
      number++;
    }
    return folder.resolve(prefix + number);
  }

  /** Deletes the predecessors' files. Unless {@code isRefilled}, the mark remains. */
  void deletePredecessors(boolean isRefilled) {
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
      throw failed(e);
    }
  }

  void destroy() {
    home.destroy();
  }

  private KvException failed(IOException e) {
    return KvException.notApplied(DiskFullException.codeOf(e), root + ": " + e, e);
  }
}
