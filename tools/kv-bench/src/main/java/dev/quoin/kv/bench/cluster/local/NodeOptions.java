package dev.quoin.kv.bench.cluster.local;

import dev.quoin.kv.bench.BenchCommand;
import dev.quoin.kv.bench.ProcessOptions;
import dev.quoin.kv.bench.run.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of commands that start a {@link LocalCluster}. */
public final class NodeOptions {
  @Option(
      names = "--engine",
      description = "Storage engine of the nodes: mmap, rocks or lmdb (default: mmap).")
  String engine = "mmap";

  @Option(
      names = "--set",
      paramLabel = "NAME=VALUE",
      description = "A node setting, such as cluster.shards=64. May be repeated.")
  List<String> settings = List.of();

  @Mixin final ProcessOptions process = new ProcessOptions();

  public void validate(BenchCommand command) {
    process.validate(command);
    command.checkSettings(settings);
  }

  public List<String> settings() {
    return settings;
  }

  public String heap() {
    return process.heap();
  }

  /** Creates a temporary directory under {@code --data}. */
  public ScratchDirectory scratch() throws IOException {
    return ScratchDirectory.in(process.data());
  }

  public LocalCluster start(int nodes, Path directory) throws IOException {
    return LocalCluster.start(nodes, engine, heap(), settings, directory);
  }

  /** Describes the cluster for the report header. */
  public String describe(int nodes) {
    return "%s on this machine; engine %s, heap %s each%s"
        .formatted(
            nodes, engine, heap(), settings.isEmpty() ? "" : ", " + String.join(", ", settings));
  }
}
