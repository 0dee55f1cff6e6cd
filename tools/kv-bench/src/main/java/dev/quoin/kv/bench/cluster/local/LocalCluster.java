package dev.quoin.kv.bench.cluster.local;

import dev.quoin.kv.bench.run.ChildProcess;
import dev.quoin.kv.bench.run.Directories;
import dev.quoin.kv.cli.Main;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A cluster started with {@code kv dev}, with one process per node. The nodes, named {@code n1},
 * {@code n2} and so on, can be stopped, restarted and paused. Closing the cluster stops all of
 * them. Not thread-safe.
 */
public final class LocalCluster implements AutoCloseable {
  private static final String READY = "ready: --endpoints ";
  private static final String PROCESS = " is process ";
  private static final long EXIT_TIMEOUT_SECONDS = 30;
  private static final int LOG_LINES = 40;

  private final ChildProcess process;
  private final List<String> java;
  private final Map<String, String> environment;
  private final Path data;
  private final Path log;
  private final Thread killer;
  private final Map<String, ProcessHandle> nodes = new TreeMap<>();

  private LocalCluster(
      ChildProcess process,
      List<String> java,
      Map<String, String> environment,
      Path data,
      Path log) {
    this.process = process;
    this.java = java;
    this.environment = environment;
    this.data = data;
    this.log = log;
    this.killer =
        new Thread(() -> {
          end();
          remove(data);
        });
    Runtime.getRuntime().addShutdownHook(killer);
  }

  /**
   * Starts a cluster that keeps its data under {@code directory}.
   *
   * @param heap the heap size of each process
   * @param settings settings for every node, such as {@code dispatch.queue=100}
   */
  public static LocalCluster start(
      int nodes, String engine, String heap, List<String> settings, Path directory)
      throws IOException {
    List<String> java = java(heap);
    Map<String, String> environment = new TreeMap<>();
    for (String setting : settings) {
      int end = setting.indexOf('=');
      environment.put(variable(setting.substring(0, end)), setting.substring(end + 1));
    }
    Path data = directory.resolve("cluster");
    Path log = directory.resolve("cluster.log");
    List<String> command = new ArrayList<>(java);
    command.addAll(List.of("dev", "--nodes", Integer.toString(nodes), "--engine", engine));
    command.addAll(List.of("--port", "0", "--data", data.toString()));
    ChildProcess process = ChildProcess.start(command, environment, log);
    return new LocalCluster(process, java, environment, data, log);
  }

  /** Returns the command line that starts {@code kv} in a new JVM. */
  public static List<String> java(String heap) {
    List<String> java = ChildProcess.java(heap);
    // Makes the nodes exit with this process, even if it is killed.
    java.add("-Dquoin.kv.parent=" + ProcessHandle.current().pid());
    java.add(Main.class.getName());
    return java;
  }

  /** Returns the name of the environment variable that overrides a setting. */
  private static String variable(String setting) {
    return "QUOIN_" + setting.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
  }

  /** Waits until the cluster is ready and returns its endpoints. Call it first, and only once. */
  public List<String> endpoints() throws IOException {
    for (String line = process.readLine(); line != null; line = process.readLine()) {
      int at = line.indexOf(PROCESS);
      if (at > 0) {
        long number = Long.parseLong(line.substring(at + PROCESS.length()).strip());
        nodes.put(line.substring(0, at), ProcessHandle.of(number).orElseThrow());
      } else if (line.startsWith(READY)) {
        process.drain();
        return List.of(line.substring(READY.length()).strip().split(","));
      }
    }
    throw new IOException("the cluster did not start: " + Files.readString(log).strip());
  }

  public List<String> nodes() {
    return List.copyOf(nodes.keySet());
  }

  /** Kills a node with SIGKILL and waits for it to exit. */
  public void kill(String node) {
    ProcessHandle handle = node(node);
    handle.destroyForcibly();
    handle.onExit().join();
  }

  /** Stops a node gracefully and waits for it to exit. */
  public void stop(String node) {
    ProcessHandle handle = node(node);
    handle.destroy();
    handle.onExit().join();
  }

  public boolean isRunning(String node) {
    return node(node).isAlive();
  }

  /** Throws if a node has exited. The message quotes the end of the log, which closing deletes. */
  public void checkRunning() throws IOException {
    for (String node : nodes.keySet()) {
      if (!isRunning(node)) {
        throw failure("node " + node + " exited unexpectedly");
      }
    }
  }

  /** Returns an exception that gives {@code problem} and the end of the nodes' log. */
  public IOException failure(String problem) throws IOException {
    List<String> lines =
        new String(Files.readAllBytes(log), StandardCharsets.UTF_8).lines().toList();
    List<String> last = lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size());
    return new IOException(
        last.isEmpty()
            ? problem + "; the nodes logged nothing"
            : problem + "; the nodes' log ends with:\n" + String.join("\n", last));
  }

  public long pid(String node) {
    return node(node).pid();
  }

  /** Returns a node's data directory. */
  public Path directory(String node) {
    return data.resolve(node);
  }

  private Path config(String node) {
    return data.resolve(node.replaceFirst("n", "node-") + ".conf");
  }

  /** Edits a node's configuration file. The change takes effect when the node restarts. */
  public void reconfigure(String node, UnaryOperator<String> change) throws IOException {
    Files.writeString(config(node), change.apply(Files.readString(config(node))));
  }

  /** Returns a node's peer endpoint, as listed among the founders in its configuration. */
  public String peerEndpoint(String node) throws IOException {
    Matcher founder =
        Pattern.compile("\\b" + node + " = \"([^\"]+)\"").matcher(Files.readString(config(node)));
    if (!founder.find()) {
      throw new IOException(config(node) + " does not list " + node + " as a founder");
    }
    return founder.group(1);
  }

  /** Restarts a node that has exited, without waiting for it to accept connections. */
  public void restart(String node) throws IOException {
    List<String> command = new ArrayList<>(java);
    command.addAll(List.of("server", "--config", config(node).toString()));
    ChildProcess started = ChildProcess.start(command, environment, log);
    started.drain();
    nodes.put(node, started.process().toHandle());
  }

  /** Pauses a node with SIGSTOP to simulate a frozen machine, or resumes it with SIGCONT. */
  public void pause(String node, boolean paused) throws IOException, InterruptedException {
    String signal = paused ? "-STOP" : "-CONT";
    ChildProcess.output(
        "kill " + signal + " of node " + node, List.of("kill", signal, Long.toString(pid(node))));
  }

  private ProcessHandle node(String name) {
    ProcessHandle node = nodes.get(name);
    if (node == null) {
      throw new IllegalArgumentException(
          "node: " + name + " (expected: one of " + nodes.keySet() + ")");
    }
    return node;
  }

  private void end() {
    List<ProcessHandle> all = new ArrayList<>(nodes.values());
    all.add(process.process().toHandle());
    all.forEach(ProcessHandle::destroy);
    CompletableFuture<?> ended =
        CompletableFuture.allOf(
            all.stream().map(ProcessHandle::onExit).toArray(CompletableFuture[]::new));
    var _ =
        ended
            .completeOnTimeout(null, EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .thenRun(() -> all.forEach(ProcessHandle::destroyForcibly))
            .join();
  }

  private static void remove(Path data) {
    try {
      Directories.remove(data);
    } catch (IOException e) {
      System.err.println("cannot remove " + data + ": " + e);
    }
  }

  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(killer);
      end();
    } catch (IllegalStateException e) {
      // The JVM is shutting down, so the hook is already running.
      process.process().destroy();
    }
  }
}
