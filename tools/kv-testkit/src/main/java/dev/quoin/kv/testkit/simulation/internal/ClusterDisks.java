package dev.quoin.kv.testkit.simulation.internal;

import dev.quoin.kv.cluster.recovery.ClusterImport;
import dev.quoin.kv.cluster.recovery.NodeStorage;
import dev.quoin.kv.core.export.Image;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.reference.VirtualTime;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The disks from which a second cluster can start, by node. */
public record ClusterDisks(Map<String, CrashableFiles> disks) {
  /** Takes a snapshot of every disk of a running cluster. */
  public static ClusterDisks of(ClusterDriver cluster) {
    Map<String, CrashableFiles> disks = new TreeMap<>();
    cluster.nodes().forEach(name -> disks.put(name, cluster.node(name).copyDisk()));
    return new ClusterDisks(disks);
  }

  /** Restores a backup. Every disk gets the directories of all nodes. */
  public static ClusterDisks restored(
      Image backup, List<String> nodes, SimulationOptions options, long seed) {
    CrashableFiles disk = new CrashableFiles();
    Platform platform = new VirtualTime(seed).platform().withFiles(disk);
    ClusterImport.run(
        backup,
        nodes,
        Path.of("/"),
        new NodeStorage(platform, options.log(), options.engine(), options.settings()));
    Map<String, CrashableFiles> disks = new TreeMap<>();
    nodes.forEach(name -> disks.put(name, disk));
    return new ClusterDisks(disks);
  }

  CrashableFiles copy(String node) {
    return Objects.requireNonNull(disks.get(node)).snapshot();
  }
}
