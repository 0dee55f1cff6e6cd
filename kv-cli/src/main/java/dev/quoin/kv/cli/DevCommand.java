package dev.quoin.kv.cli;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.ClusterAdmin;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.message.ClusterStatus;
import dev.quoin.kv.spi.runtime.FileInUseException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.transport.Endpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kv dev}: a cluster on this machine, to try things with. */
@Command(
    name = "dev",
    description = {
      "Runs a cluster on this machine, on localhost only; Ctrl-C stops it cleanly. Each node is a"
          + " process: kill one, and start it again as you are then told."
    },
    sortOptions = false)
final class DevCommand extends TerminalCommand implements Callable<Integer> {
  private static final int LAST_PORT = 65_535;
  private static final int MAX_NODES = 9;
  private static final long PAUSE_MILLIS = 100;

  /** How often the password is tried that the first user has unless somebody has changed it. */
  private static final int LOGINS = 20;

  /** Held while a cluster runs: a second one would take the first one's answers for its own. */
  static final String LOCK = "dev.lock";

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "3",
      description = "How many; one is a store of its own (default: ${DEFAULT-VALUE}).")
  int nodes = 3;

  @Option(
      names = "--engine",
      paramLabel = "E",
      defaultValue = "mmap",
      description = "The engine: rocks, lmdb or mmap (default: ${DEFAULT-VALUE}).")
  String engine = "mmap";

  @Option(
      names = "--data",
      paramLabel = "DIR",
      defaultValue = "quoin-dev",
      description = "Where the data and configuration of the nodes is (default: ${DEFAULT-VALUE}).")
  Path data = Path.of("quoin-dev");

  @Option(
      names = "--port",
      paramLabel = "PORT",
      defaultValue = "7400",
      description =
          "Where the first node speaks the native protocol, RESP and JSON lines; gRPC is one port"
              + " higher, HTTP three, the next node ten; 0 for any that are free (default:"
              + " ${DEFAULT-VALUE}).")
  int port = 7400;

  @Option(names = "--in-process", description = "Runs all nodes in this process.")
  boolean inProcess;

  @Option(
      names = "--secure",
      description = {
        "With TLS, a first user and tokens, made below --data; prints how to connect by each wire."
      })
  boolean secure;

  @Option(
      names = "--backup",
      paramLabel = "PLACE",
      description =
          "Keeps backups and every change in a directory or s3://BUCKET/PREFIX, for 'kv restore'.")
  @Nullable String backup;

  DevCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  public Integer call() throws Exception {
    if (nodes < 1 || nodes > MAX_NODES) {
      throw new UsageException("--nodes: " + nodes + " (expected: 1 to " + MAX_NODES + ")");
    }
    if (port < 0 || port >= LAST_PORT) {
      throw new UsageException("--port: " + port + " (expected: 0 to " + (LAST_PORT - 1) + ")");
    }
    Engines.check(engine);
    FileStore files = Platform.system().files();
    String found = files.exists(data) ? EngineDirectory.engineAt(files, data) : null;
    if (found != null) {
      throw new UsageException(
          "%s is a store of its own, which 'kv dev' would not serve (expected: another --data; its"
                  .formatted(data)
              + " entries are read with --data, and served by 'kv server')");
    }
    files.createDirectories(data);
    DevSecurity security = secure ? DevSecurity.in(data.resolve("certs")) : DevSecurity.NONE;
    if (nodes == 1) {
      return alone(security);
    }
    try (AutoCloseable hold = files.lock(data.resolve(LOCK))) {
      List<DevNode> cluster = DevNode.layOut(data, nodes, engine, port, security);
      for (DevNode node : cluster) {
        node.backUpTo(backup);
      }
      cluster.forEach(DevNode::checkPorts);
      String endpoints =
          cluster.stream().map(node -> "localhost:" + node.port()).collect(Collectors.joining(","));
      int first = cluster.get(0).port();
      tellWhenReady(endpoints, security, first, first + DevNode.HTTP);
      return inProcess ? together(cluster) : apart(cluster);
    } catch (FileInUseException e) {
      throw KvException.notApplied(
          ErrorCode.IN_USE, "another cluster runs in " + data + ": " + e.getMessage(), e);
    }
  }

  private int alone(DevSecurity security) throws InterruptedException {
    String text =
        """
        quoin.node.name = "node-1"
        quoin.store { engine = %s, data = %s }
        """
                .formatted(
                    DevNode.quoted(engine), DevNode.quoted(data.resolve("node-1").toString()))
            + DevNode.listeners(port, security)
            + security.settings(false)
            + DevNode.backup(backup);
    return new RunningNode(terminal(), node -> ready(node.endpoints(), security))
        .run(NodeConfig.parse(text, "kv dev", DevNode.withoutSettings(System.getenv())));
  }

  private int apart(List<DevNode> cluster) throws IOException {
    try (DevProcesses processes = new DevProcesses(terminal())) {
      for (DevNode node : cluster) {
        processes.start(node);
      }
      return processes.await();
    }
  }

  private int together(List<DevNode> cluster) throws Exception {
    List<FutureTask<Integer>> running = new ArrayList<>();
    for (DevNode node : cluster) {
      NodeConfig config = NodeConfig.read(node.config(), System.getenv());
      FutureTask<Integer> task = new FutureTask<>(() -> run(config));
      running.add(task);
      new Thread(task, node.name()).start();
    }
    int code = 0;
    for (FutureTask<Integer> task : running) {
      code = Math.max(code, task.get());
    }
    return code;
  }

  /** Tells at once if a node does not start, whatever the others do. */
  private int run(NodeConfig config) throws InterruptedException {
    try {
      return new RunningNode(terminal()).run(config);
    } catch (KvException e) {
      return Failures.report(e, terminal());
    }
  }

  private void ready(Map<String, Endpoint> at, DevSecurity security) {
    Endpoint main = Objects.requireNonNull(at.get("main"));
    int http = Objects.requireNonNull(at.get("web")).port();
    if (security.isOn()) {
      tellWhenReady(main.toString(), security, main.port(), http);
    } else {
      ready(main.toString(), "http", http);
    }
  }

  /** Tells when every node is there and every shard has a leader. */
  private void tellWhenReady(String endpoints, DevSecurity security, int main, int http) {
    String[] hosts = endpoints.split(",", -1);
    Thread watcher =
        new Thread(
            () -> {
              try (KvClient client = security.client().endpoints(hosts).build()) {
                while (!isReady(client.admin())) {
                  TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
                }
                for (int i = 0;
                    security.isOn() && i < LOGINS && !security.knowsPassword(hosts);
                    i++) {
                  TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
                }
                security.tell(terminal().out(), main, http);
                if (security.isOn() && !security.knowsPassword(hosts)) {
                  terminal()
                      .out()
                      .println(
                          "admin has another password than the one above: it was changed, or came"
                              + " with a restore");
                }
                ready(endpoints, security.isOn() ? "https" : "http", http);
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              } catch (KvException e) {
                Failures.report(e, terminal());
              }
            },
            "kv-ready");
    watcher.setDaemon(true);
    watcher.start();
  }

  private static boolean isReady(ClusterAdmin admin) {
    try {
      return ClusterStatus.of(admin.map(), admin.replicas()).isReady();
    } catch (KvException e) {
      if (e.code() == ErrorCode.UNSUPPORTED) {
        // A standalone node has no shard map.
        return true;
      } else if (!e.code().isRetryable() && e.code() != ErrorCode.UNAUTHENTICATED) {
        throw e;
      }
      // The nodes are still starting.
      return false;
    }
  }

  private void ready(String endpoints, String scheme, int http) {
    terminal().out().println("console: " + scheme + "://localhost:" + http + "/console");
    terminal().out().println("ready: --endpoints " + endpoints);
    terminal().out().flush();
  }
}
