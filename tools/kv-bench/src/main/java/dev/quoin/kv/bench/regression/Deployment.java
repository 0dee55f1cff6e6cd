package dev.quoin.kv.bench.regression;

import dev.quoin.kv.bench.run.ChildProcess;
import dev.quoin.kv.bench.run.Directories;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.tck.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** The processes of one build: its nodes, if any, and the {@link Probe} that generates the load. */
final class Deployment implements AutoCloseable {
  /** Where the store runs: in the probe's process, on one node, or on a cluster. */
  enum Kind {
    EMBEDDED(0),
    NODE(1),
    CLUSTER(3);

    final int nodes;

    Kind(int nodes) {
      this.nodes = nodes;
    }
  }

  private static final long TIMEOUT_SECONDS = 120;

  private final Build build;
  private final List<String> flags;
  private final Path directory;
  private final List<ChildProcess> processes = new ArrayList<>();

  Deployment(Build build, List<String> flags, Path parent) throws IOException {
    this.build = build;
    this.flags = flags;
    this.directory = Files.createDirectory(parent.resolve(build.name()));
  }

  /** Starts the processes and waits until all keys are written. */
  void start(Kind kind) throws IOException {
    if (kind == Kind.EMBEDDED) {
      readReply(launch("embedded", directory.resolve("store").toString()), 0);
      return;
    }
    int port = FreePorts.next(2 * kind.nodes);
    StringJoiner endpoints = new StringJoiner(",");
    for (int node = 0; node < kind.nodes; node++) {
      launch("node", config(kind, node, port).toString());
      endpoints.add("127.0.0.1:" + (port + node));
    }
    for (ChildProcess node : processes) {
      readReply(node, 0);
    }
    readReply(launch("client", endpoints.toString()), 0);
  }

  private Path config(Kind kind, int node, int port) throws IOException {
    List<String> lines = new ArrayList<>();
    lines.add("quoin.node.name = n" + node);
    lines.add("quoin.store.engine = mmap");
    lines.add("quoin.store.data = \"\"\"" + directory.resolve("n" + node) + "\"\"\"");
    lines.add("quoin.listeners.main.endpoint = \"127.0.0.1:" + (port + node) + "\"");
    if (kind == Kind.CLUSTER) {
      lines.add("quoin.cluster.shards = " + kind.nodes);
      for (int i = 0; i < kind.nodes; i++) {
        lines.add(
            "quoin.cluster.founders.n%s = \"127.0.0.1:%s\"".formatted(i, port + kind.nodes + i));
      }
    } else {
      lines.add("quoin.store.durability = buffered");
    }
    return Files.write(directory.resolve("n" + node + ".conf"), lines);
  }

  private ChildProcess launch(String role, String argument) throws IOException {
    List<String> command = ChildProcess.java(flags, build.classPath());
    command.addAll(List.of(Probe.class.getName(), role, argument));
    ChildProcess process =
        ChildProcess.start(command, Map.of(), directory.resolve(processes.size() + ".log"));
    processes.add(process);
    return process;
  }

  /** Runs a load and returns its rate in calls per second. */
  double measure(Probe.Load load, double seconds) throws IOException {
    ChildProcess probe = processes.getLast();
    probe.writeLine(load + " " + (long) (seconds * 1e9));
    return Double.parseDouble(readReply(probe, seconds));
  }

  /** Reads the next reply from a process, killing it if the reply is two minutes overdue. */
  private String readReply(ChildProcess process, double seconds) throws IOException {
    Scheduler.Cancellable watchdog =
        Platform.system()
            .scheduler()
            .schedule(
                () -> process.process().toHandle().destroyForcibly(),
                Duration.ofSeconds(TIMEOUT_SECONDS + (long) seconds));
    try {
      for (String line = process.readLine(); line != null; line = process.readLine()) {
        if (line.startsWith(Probe.REPLY_PREFIX)) {
          return line.substring(Probe.REPLY_PREFIX.length());
        }
      }
    } finally {
      watchdog.cancel();
    }
    throw new IOException(
        "a process of the %s build exited or timed out: %s"
            .formatted(build.name(), process.tail()));
  }

  @Override
  public void close() throws IOException {
    processes.forEach(ChildProcess::close);
    Directories.remove(directory);
  }
}
