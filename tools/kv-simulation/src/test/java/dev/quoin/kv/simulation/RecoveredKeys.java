package dev.quoin.kv.simulation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.recovery.QuorumLossRecovery;
import dev.quoin.kv.cluster.shard.state.Cell;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Runs the recovery of {@code kv recover} on the disks of simulated nodes. */
public final class RecoveredKeys {
  private RecoveredKeys() {}

  /** Returns the live keys of all keyspaces. {@code copies} is a directory for the disks. */
  public static List<Bytes> of(ClusterDriver cluster, List<String> nodes, Path copies)
      throws IOException {
    for (String node : nodes) {
      copy(cluster.node(node).copyDisk(), Path.of("/" + node), copies.resolve(node));
    }
    SimulationOptions options = SimulationOptions.defaults();
    List<Bytes> live = new ArrayList<>();
    try (QuorumLossRecovery recovery =
        new QuorumLossRecovery(
            nodes.stream().map(copies::resolve).toList(),
            Files.createDirectory(copies.resolve("scratch")),
            Platform.system(),
            options.log(),
            name -> options.engine())) {
      recovery.replay(row -> {
        if (!new Cell(row.keyspace(), row.key(), Objects.requireNonNull(row.stored()))
            .isTombstone()) {
          live.add(row.key());
        }
      });
    }
    return live;
  }

  private static void copy(CrashableFiles disk, Path from, Path to) throws IOException {
    Files.createDirectories(to);
    for (Path path : disk.list(from)) {
      Path target = to.resolve(String.valueOf(path.getFileName()));
      byte[] content;
      try {
        content = disk.readAll(path);
      } catch (IOException isDirectory) {
        copy(disk, path, target);
        continue;
      }
      Files.write(target, content);
    }
  }
}
