package dev.quoin.kv.cluster.membership;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.log.SharedLog;
import dev.quoin.kv.cluster.shard.snapshot.ReplicaDirectory;
import dev.quoin.kv.spi.consensus.ConsensusFactory;
import dev.quoin.kv.spi.internal.IgnoredFiles;
import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.spi.runtime.DataDirectories;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.RandomSource;
import dev.quoin.kv.spi.storage.EngineDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * The data directory of a node, locked while it is open.
 *
 * <pre>
 *   node       the node's identity
 *   source     the path of the store being imported; empty for a restore
 *   consensus  its name; absent for the default, and empty until an imported node starts
 *   catalog    a copy of the catalog
 *   log/       the log that all replicas share
 *   groups/N/  the storage engine of the replica of group N
 * </pre>
 */
public final class NodeDirectory implements AutoCloseable {
  /** The name of the file with the node's copy of the catalog. */
  public static final String CATALOG = "catalog";

  /** The engine name in the directory's marker, which stops any storage engine from opening it. */
  private static final String KIND = "cluster";

  private static final int FORMAT = 1;

  /**
   * Keeps earlier releases, which would run MicroRaft, out of the directory of another consensus.
   */
  private static final int FORMAT_WITH_CONSENSUS = 2;

  private static final String IDENTITY = "node";

  /** The file that marks the start of an import or restore. */
  private static final String SOURCE = "source";

  private static final String CONSENSUS = "consensus";

  private final FileStore files;
  private final EngineDirectory directory;
  private volatile NodeIdentity identity;

  private NodeDirectory(FileStore files, EngineDirectory directory, NodeIdentity identity) {
    this.files = files;
    this.directory = directory;
    this.identity = identity;
  }

  /**
   * Opens and locks a directory. An empty directory gets a fresh identity.
   *
   * @throws KvException NOT_APPLIED, as for {@link EngineDirectory#open}, or with INVALID_ARGUMENT
   *     if the directory belongs to another node
   */
  public static NodeDirectory open(FileStore files, Path path, String node, RandomSource random) {
    String engine = files.exists(path) ? EngineDirectory.engineAt(files, path) : null;
    if (engine != null && !engine.equals(KIND)) {
      throw KvException.notApplied(
          ErrorCode.WRONG_ENGINE,
          ("directory %s holds a standalone store (engine %s), not a cluster node; use an empty"
                  + " directory, or run `kv cluster create --from %s` to copy the store into a new"
                  + " cluster")
              .formatted(path, engine, path));
    }
    DataDirectories.create(files, path);
    EngineDirectory directory = EngineDirectory.open(files, path, KIND, FORMAT_WITH_CONSENSUS);
    boolean opened = false;
    try {
      Path file = path.resolve(IDENTITY);
      NodeIdentity identity;
      if (directory.isFresh()) {
        identity = NodeIdentity.fresh(node, newDiskId(random));
        files.replace(file, identity.encode().toByteArray());
        EngineDirectory.mark(files, path, KIND, FORMAT);
      } else {
        identity = NodeIdentity.decode(Bytes.copyOf(files.readAll(file)));
      }
      if (!identity.node().equals(node)) {
        throw KvException.notApplied(
            ErrorCode.INVALID_ARGUMENT,
            "directory %s belongs to node %s, not to node %s; correct the name or the directory"
                .formatted(path, identity.node(), node));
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

  /** Opens and locks the directory of a cluster member, whatever the node's name. */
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
        path
            + " does not hold the data of a cluster member; pass the quoin.store.data directory of"
            + " a node");
  }

  /** Deletes the data that an interrupted import or restore has left. */
  private void removeUnfinished() throws IOException {
    if (files.exists(groups())) {
      ReplicaDirectory.removeLeftovers(files, groups());
      for (Path home : IgnoredFiles.exclude(files.list(groups()))) {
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

  private static long newDiskId(RandomSource random) {
    long disk = random.nextLong();
    return disk == 0 ? 1 : disk;
  }

  /**
   * Durably marks the start of an import from {@code store}. The directory is incomplete until
   * {@link #save} stores a cluster id.
   *
   * @throws KvException IO_ERROR or NO_SPACE
   */
  public void begin(Path store) {
    write(CONSENSUS, new byte[0]);
    write(SOURCE, store.toAbsolutePath().toString().getBytes(StandardCharsets.UTF_8));
  }

  /** Durably marks the start of a restore, which ends when {@link #save} stores a cluster id. */
  public void beginRestore() {
    write(CONSENSUS, new byte[0]);
    write(SOURCE, new byte[0]);
  }

  /** Throws INVALID_ARGUMENT or IO_ERROR if an import or restore was interrupted here. */
  public void checkComplete() {
    Path source = directory.path().resolve(SOURCE);
    if (!identity.clusterId().isEmpty() || !files.exists(source)) {
      return;
    }
    try {
      if (files.size(source) == 0) {
        throw KvException.notApplied(
            ErrorCode.INVALID_ARGUMENT,
            "the restore into %s was interrupted; remove the directory and restore again"
                .formatted(directory.path()));
      }
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          ("directory %s has an incomplete copy of store %s because `kv cluster create` was"
                  + " interrupted; run the command again, or remove the directory to start an empty"
                  + " cluster")
              .formatted(
                  directory.path(), new String(files.readAll(source), StandardCharsets.UTF_8)));
    } catch (IOException e) {
      throw KvException.notApplied(ErrorCode.IO_ERROR, "cannot read " + source + ": " + e, e);
    }
  }

  /**
   * Durably records the consensus that is about to use the log. Any may use a directory that is
   * new, or that an import or restore has just written.
   *
   * @throws KvException WRONG_ENGINE if another has used it; IO_ERROR or NO_SPACE
   */
  public void claim(String consensus) {
    Path file = directory.path().resolve(CONSENSUS);
    try {
      String stored =
          files.exists(file)
              ? new String(files.readAll(file), StandardCharsets.UTF_8)
              : ConsensusFactory.DEFAULT_NAME;
      if (stored.equals(consensus)) {
        return;
      } else if (!stored.isEmpty() && !identity.clusterId().isEmpty()) {
        throw KvException.notApplied(
            ErrorCode.WRONG_ENGINE,
            "directory %1$s was written by the consensus %2$s, but this node uses %3$s; start it with %2$s, or restore a backup into an empty directory"
                .formatted(directory.path(), stored, consensus));
      }
      if (!consensus.equals(ConsensusFactory.DEFAULT_NAME)) {
        EngineDirectory.mark(files, directory.path(), KIND, FORMAT_WITH_CONSENSUS);
      }
    } catch (IOException e) {
      throw KvException.notApplied(ErrorCode.IO_ERROR, "cannot update " + file + ": " + e, e);
    }
    write(CONSENSUS, consensus.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns whether an import or restore has created this directory. */
  boolean isImported() {
    return files.exists(directory.path().resolve(SOURCE));
  }

  public NodeIdentity identity() {
    return identity;
  }

  /** Durably stores a new identity. After IO_ERROR or NO_SPACE, the node must not use it. */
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
    return directory.path().resolve(CATALOG);
  }

  public Path log() {
    return directory.path().resolve("log");
  }

  public Path groups() {
    return directory.path().resolve("groups");
  }

  /** Returns the directory of a group's engine, for offline tools. */
  public Path engine(long group) {
    return replica(group).engine();
  }

  /** Opens or creates the directory of a group's replica. */
  public ReplicaDirectory replica(long group) {
    return ReplicaDirectory.open(files, groups().resolve(Long.toString(group)));
  }

  /** Opens the log of a stopped node, with a target size that avoids truncation. */
  public SharedLog openLog(PhysicalLogFactory factory, Platform platform, Closers opened) {
    PhysicalLog physical = factory.open(log(), platform);
    opened.add(physical::close);
    return SharedLog.open(physical, Integer.MAX_VALUE);
  }

  /** Releases the lock. Idempotent. */
  @Override
  public void close() {
    directory.close();
  }
}
