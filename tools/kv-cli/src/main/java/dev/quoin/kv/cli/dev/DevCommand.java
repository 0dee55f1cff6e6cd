package dev.quoin.kv.cli.dev;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.command.Engines;
import dev.quoin.kv.cli.command.FailureReport;
import dev.quoin.kv.cli.command.StoreOptions;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.TerminalCommand;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.cli.logging.ServerLog;
import dev.quoin.kv.cli.server.RunningNode;
import dev.quoin.kv.client.ClusterAdmin;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.server.config.LoggingConfig;
import dev.quoin.kv.server.config.NodeSettings;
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
import java.util.function.BooleanSupplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "dev",
    description = {
      "Run a development cluster on localhost.",
      "Each node is a separate process, so you can kill one; the command to restart it is then"
          + " printed. Press Ctrl-C to stop the cluster cleanly.",
      "If you restart a node in another terminal, stop it yourself afterwards. Your"
          + " changes to the configuration files in --data persist. Always use a directory with"
          + " the same --nodes, --engine, --port and --secure."
    })
public final class DevCommand extends TerminalCommand implements Callable<Integer> {
  private static final int MAX_PORT = 65_535;
  private static final int MAX_NODES = 9;
  private static final long PAUSE_MILLIS = 100;

  /** How many times to try the initial admin password before concluding that it was changed. */
  private static final int LOGIN_ATTEMPTS = 20;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of nodes; 1 runs a standalone node (default: ${DEFAULT-VALUE}).")
  int nodes = 3;

  @Option(
      names = "--engine",
      paramLabel = "ENGINE",
      defaultValue = "mmap",
      description = "Storage engine: rocks, lmdb or mmap (default: ${DEFAULT-VALUE}).")
  String engine = "mmap";

  @Option(
      names = "--data",
      paramLabel = "DIR",
      defaultValue = "quoin-dev",
      description = "Directory for the nodes' data and configuration (default: ${DEFAULT-VALUE}).")
  Path data = Path.of("quoin-dev");

  @Option(
      names = "--port",
      paramLabel = "PORT",
      defaultValue = "7400",
      description =
          "Port of the first node for the native protocol, RESP and JSON lines. gRPC uses PORT+1,"
              + " traffic between nodes PORT+2 and HTTP PORT+3. The next node starts at PORT+10."
              + " Use 0 to pick free ports (default: ${DEFAULT-VALUE}).")
  int port = 7400;

  @Option(names = "--in-process", description = "Run all nodes in this process.")
  boolean inProcess;

  @Option(
      names = "--secure",
      description = {
        "Enable TLS and authentication. Creates certificates, an admin user and a token under"
            + " --data, and prints how to connect with each protocol."
      })
  boolean secure;

  @Option(
      names = "--backup",
      paramLabel = "LOCATION",
      description =
          "Write backups and archive all changes to a directory or s3://BUCKET/PREFIX, for use with"
              + " 'kv restore'.")
  @Nullable String backup;

  DevCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  public Integer call() throws Exception {
    if (nodes < 1 || nodes > MAX_NODES) {
      throw new UsageException("--nodes: " + nodes + " (expected: 1 to " + MAX_NODES + ")");
    }
    if (port < 0 || port >= MAX_PORT) {
      throw new UsageException("--port: " + port + " (expected: 0 to " + (MAX_PORT - 1) + ")");
    }
    Engines.check(engine);
    FileStore files = Platform.system().files();
    String found = files.exists(data) ? EngineDirectory.engineAt(files, data) : null;
    if (found != null) {
      throw new UsageException(
          "%s contains a standalone store, which 'kv dev' cannot serve; choose another --data"
                  .formatted(data)
              + " directory, or serve the store with 'kv server'");
    }
    files.createPrivateDirectory(data);
    DevSecurity security = secure ? DevSecurity.in(data.resolve("certs")) : DevSecurity.NONE;
    if (nodes == 1) {
      return runStandalone(security);
    }
    // Without the lock, a second kv dev would mistake the running nodes for its own.
    try (AutoCloseable hold = files.lock(data.resolve(StoreOptions.DEV_LOCK_FILE))) {
      List<DevNode> cluster = DevNode.writeConfigs(data, nodes, engine, port, security);
      for (DevNode node : cluster) {
        node.backUpTo(backup);
      }
      cluster.forEach(DevNode::checkPorts);
      String endpoints =
          cluster.stream().map(node -> "localhost:" + node.port()).collect(Collectors.joining(","));
      int first = cluster.get(0).port();
      // The user may have enabled logins in the nodes' files, and then this command may have no
      // credentials with which to ask for the cluster's status.
      BooleanSupplier isReadyWithoutLogin =
          () -> !secure && cluster.stream().allMatch(DevNode::isReadyForLogins);
      announceWhenReady(
          endpoints, security, first, first + DevNode.HTTP_OFFSET, isReadyWithoutLogin);
      if (!inProcess) {
        return runInChildProcesses(cluster);
      }
      NodeSettings settings = NodeSettings.read(cluster.get(0).config(), System.getenv());
      try (ServerLog log = openLog(settings.logging())) {
        return runInThisProcess(cluster);
      }
    } catch (FileInUseException e) {
      throw KvException.notApplied(
          ErrorCode.IN_USE, "another cluster is running in " + data + ": " + e.getMessage(), e);
    }
  }

  private int runStandalone(DevSecurity security) throws InterruptedException {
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
    try (ServerLog log = openLog(LoggingConfig.DEFAULTS)) {
      return new RunningNode(terminal(), node -> ready(node.endpoints(), security))
          .run(NodeSettings.parse(text, "kv dev", DevNode.withoutSettings(System.getenv())));
    }
  }

  private ServerLog openLog(LoggingConfig config) {
    return ServerLog.open(config, System.Logger.Level.WARNING, terminal().err());
  }

  private int runInChildProcesses(List<DevNode> cluster) throws IOException {
    try (DevProcesses processes = new DevProcesses(terminal())) {
      for (DevNode node : cluster) {
        processes.start(node);
      }
      return processes.await();
    }
  }

  private int runInThisProcess(List<DevNode> cluster) throws Exception {
    List<FutureTask<Integer>> running = new ArrayList<>();
    for (DevNode node : cluster) {
      NodeSettings config = NodeSettings.read(node.config(), System.getenv());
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

  /** Runs one node. Reports a startup failure immediately, without waiting for the other nodes. */
  private int run(NodeSettings config) throws InterruptedException {
    try {
      return new RunningNode(terminal()).run(config);
    } catch (KvException e) {
      return FailureReport.print(e, terminal());
    }
  }

  private void ready(Map<String, Endpoint> at, DevSecurity security) {
    Endpoint main = Objects.requireNonNull(at.get("main"));
    int http = Objects.requireNonNull(at.get("web")).port();
    if (security.isEnabled()) {
      announceWhenReady(main.toString(), security, main.port(), http, () -> false);
    } else {
      ready(main.toString(), "http", http);
    }
  }

  /**
   * Starts a thread that prints the ready line once all nodes are up and all shards have leaders.
   *
   * @param isReadyWithoutLogin decides instead while the nodes reject this command's client
   */
  private void announceWhenReady(
      String endpoints,
      DevSecurity security,
      int main,
      int http,
      BooleanSupplier isReadyWithoutLogin) {
    String[] hosts = endpoints.split(",", -1);
    Thread watcher =
        new Thread(
            () -> {
              // The client would warn of each node that is still starting.
              Logger clientLog = Logger.getLogger(KvClient.class.getPackageName());
              Level usual = clientLog.getLevel();
              clientLog.setLevel(Level.SEVERE);
              try (KvClient client = security.client().endpoints(hosts).build()) {
                while (!isReady(client.admin(), isReadyWithoutLogin)) {
                  TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
                }
                for (int i = 0;
                    security.isEnabled() && i < LOGIN_ATTEMPTS && !security.acceptsPassword(hosts);
                    i++) {
                  TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
                }
                security.printUsage(terminal().out(), main, http);
                if (security.isEnabled() && !security.acceptsPassword(hosts)) {
                  terminal()
                      .out()
                      .println(
                          "the password shown above is not valid for admin; it was changed or"
                              + " replaced by a restore");
                }
                ready(endpoints, security.isEnabled() ? "https" : "http", http);
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              } catch (KvException e) {
                FailureReport.print(e, terminal());
              } finally {
                clientLog.setLevel(usual);
              }
            },
            "kv-ready");
    watcher.setDaemon(true);
    watcher.start();
  }

  private static boolean isReady(ClusterAdmin admin, BooleanSupplier isReadyWithoutLogin) {
    try {
      return ClusterStatus.of(admin.map(), admin.replicas()).isReady();
    } catch (KvException e) {
      if (e.isUnsupportedOperation()) {
        // A standalone node has no shard map.
        return true;
      } else if (e.code() == ErrorCode.UNAUTHENTICATED) {
        return isReadyWithoutLogin.getAsBoolean();
      } else if (!e.code().isRetryable()) {
        throw e;
      }
      // The nodes are still starting.
      return false;
    }
  }

  private void ready(String endpoints, String scheme, int http) {
    terminal().out().println("console: " + scheme + "://localhost:" + http + "/console");
    if (!secure) {
      // A secure cluster has printed its own examples.
      terminal()
          .out()
          .printf(
              "try in another terminal: %s put user:1 Alice --endpoints %s%n",
              Terminal.commandName(), endpoints.split(",", -1)[0]);
    }
    terminal().out().println("ready: --endpoints " + endpoints);
    terminal().out().flush();
  }
}
