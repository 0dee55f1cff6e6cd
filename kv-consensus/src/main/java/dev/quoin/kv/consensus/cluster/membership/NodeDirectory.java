package dev.quoin.kv.consensus.cluster.membership;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.log.SharedLog;
import dev.quoin.kv.consensus.log.SharedLogListener;
import dev.quoin.kv.consensus.replica.snapshot.ReplicaDirectory;
import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.RandomSource;
import dev.quoin.kv.spi.storage.EngineDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * The directory of a node, held against everybody else while it is open.
 *
 * <pre>
 *   node       who it is
 *   source     the store that is being copied, while a cluster is made of one; empty for a restore
 *   catalog    a copy of what it knows of the cluster
 *   log/       the log of all its replicas
 *   groups/N/  the engine of its replica of group N
 * </pre>
 */
public final class NodeDirectory implements AutoCloseable {
  /** What the directory is marked with, so that no engine takes it for its own. */
  private static final String KIND = "cluster";

  private static final int FORMAT = 1;
  private static final String IDENTITY = "node";

  /** Is there while a cluster is made of a store, whose directory it names. */
  private static final String SOURCE = "source";

  private final FileStore files;
  private final EngineDirectory directory;
  private volatile NodeIdentity identity;

  private NodeDirectory(FileStore files, EngineDirectory directory, NodeIdentity identity) {
    this.files = files;
    this.directory = directory;
    this.identity = identity;
  }

  /**
   * Takes hold of a directory; one that is empty becomes that of a node that nobody knows.
   *
   * @throws KvException NOT_APPLIED: as {@link EngineDirectory#open}, and INVALID_ARGUMENT if it is
   *     another node's
   */
  public static NodeDirectory open(FileStore files, Path path, String node, RandomSource random) {
    String engine = files.exists(path) ? EngineDirectory.engineAt(files, path) : null;
    if (engine != null && !engine.equals(KIND)) {
      throw KvException.notApplied(
          ErrorCode.WRONG_ENGINE,
          ("directory %s holds a store of engine %s (expected: the directory of a node of a"
               + " cluster, or an empty one); `kv cluster create --from %s` begins a cluster with"
               + " its entries in another directory")
              .formatted(path, engine, path));
    }
    EngineDirectory directory = EngineDirectory.open(files, path, KIND, FORMAT);
    boolean opened = false;
    try {
      Path file = path.resolve(IDENTITY);
      NodeIdentity identity;
      if (directory.isFresh()) {
        identity = NodeIdentity.fresh(node, draw(random));
        files.replace(file, identity.encode().toByteArray());
        EngineDirectory.mark(files, path, KIND, FORMAT);
      } else {
        identity = NodeIdentity.decode(Bytes.copyOf(files.readAll(file)));
      }
      if (!identity.node().equals(node)) {
        throw KvException.notApplied(
            ErrorCode.INVALID_ARGUMENT,
            "directory %s is of node %s (expected: %s)".formatted(path, identity.node(), node));
      }
      NodeDirectory own = new NodeDirectory(files, directory, identity);
      if (identity.clusterId().isEmpty()) {
        own.removeUnfinished();
      }
      opened = true;
      return own;
    } catch (IOException e) {
      throw KvException.notApplied(ErrorCode.IO_ERROR, "cannot open " + path + ": " + e, e);
    } finally {
      if (!opened) {
        directory.close();
      }
    }
  }

  /** Takes hold of the directory of a member of a cluster, whatever its name. */
  public static NodeDirectory openMember(FileStore files, Path path, RandomSource random) {
    try {
      if (files.exists(path.resolve(IDENTITY))
          && KIND.equals(EngineDirectory.engineAt(files, path))) {
        NodeIdentity found =
            NodeIdentity.decode(Bytes.copyOf(files.readAll(path.resolve(IDENTITY))));
        if (found.isMember()) {
          return open(files, path, found.node(), random);
        }
      }
    } catch (IOException e) {
      throw KvException.notApplied(ErrorCode.IO_ERROR, "cannot open " + path + ": " + e, e);
    }
    throw KvException.notApplied(
        ErrorCode.INVALID_ARGUMENT,
        path + " holds no member of a cluster (expected: the quoin.store.data of a node)");
  }

  /** A node that is in no cluster has what an attempt to begin one has left. */
  private void removeUnfinished() throws IOException {
    if (files.exists(groups())) {
      ReplicaDirectory.removeLeftovers(files, groups());
      for (Path home : files.list(groups())) {
        ReplicaDirectory.open(files, home).destroy();
      }
    }
    if (files.exists(log())) {
      for (Path file : files.list(log())) {
        files.delete(file);
      }
      files.delete(log());
    }
  }

  private static long draw(RandomSource random) {
    long disk = random.nextLong();
    return disk == 0 ? 1 : disk;
  }

  /**
   * Notes durably that a cluster is being made of a store, until {@link #save} says which.
   *
   * @throws KvException IO_ERROR, NO_SPACE
   */
  public void begin(Path store) {
    write(SOURCE, store.toAbsolutePath().toString().getBytes(StandardCharsets.UTF_8));
  }

  /** Notes durably that the node is being restored, until {@link #save} says into which cluster. */
  public void beginRestore() {
    write(SOURCE, new byte[0]);
  }

  /**
   * Refuses to go on with a directory that is to get the entries of a store and has not.
   *
   * @throws KvException INVALID_ARGUMENT, IO_ERROR
   */
  public void checkWhole() {
    Path source = directory.path().resolve(SOURCE);
    if (!identity.clusterId().isEmpty() || !files.exists(source)) {
      return;
    }
    try {
      if (files.size(source) == 0) {
        throw KvException.notApplied(
            ErrorCode.INVALID_ARGUMENT,
            "the restore into %s was cut off (expected: a finished one); remove the directory and restore again"
                .formatted(directory.path()));
      }
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          ("directory %s lacks the entries of store %s, as `kv cluster create` was cut off"
               + " (expected: that it has ended); run that again, or remove the directory to begin"
               + " an empty cluster")
              .formatted(
                  directory.path(), new String(files.readAll(source), StandardCharsets.UTF_8)));
    } catch (IOException e) {
      throw KvException.notApplied(ErrorCode.IO_ERROR, "cannot read " + source + ": " + e, e);
    }
  }

  public NodeIdentity identity() {
    return identity;
  }

  /**
   * Writes down who the node is, durably.
   *
   * @throws KvException IO_ERROR, NO_SPACE: the node must not act by it
   */
  public void save(NodeIdentity other) {
    write(IDENTITY, other.encode().toByteArray());
    identity = other;
  }

  private void write(String name, byte[] content) {
    Path file = directory.path().resolve(name);
    try {
      files.replace(file, content);
    } catch (IOException e) {
      throw KvException.inDoubt(
          DiskFullException.codeOf(e), "cannot write " + file + ": " + e.getMessage(), e);
    }
  }

  public Path catalog() {
    return directory.path().resolve("catalog");
  }

  public Path log() {
    return directory.path().resolve("log");
  }

  public Path groups() {
    return directory.path().resolve("groups");
  }

  /** Returns the directory of a group's engine, for work on a node that is not running. */
  public Path engine(long group) {
    return ReplicaDirectory.open(files, groups().resolve(Long.toString(group))).engine();
  }

  /** Opens the log of a node that is not running; nothing is cut from it. */
  public SharedLog openLog(PhysicalLogFactory factory, Platform platform, Closers opened) {
    PhysicalLog physical = factory.open(log(), platform);
    opened.add(physical::close);
    return SharedLog.open(physical, Integer.MAX_VALUE, SharedLogListener.NONE);
  }

  /** Lets go of the directory. May be called twice. */
  @Override
  public void close() {
    directory.close();
  }
}
