package dev.quoin.kv.cli.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.command.ExitCodes;
import dev.quoin.kv.cli.command.FailureReport;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.TerminalCommand;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.cli.logging.ServerLog;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.EngineDirectory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "server",
    description = {
      "Run a node.",
      "On Ctrl-C or SIGTERM, the node completes in-flight requests and closes its store. See"
          + " docs/reference/configuration.md for all settings.",
      "--check also reports a port that other machines could use without a login. If"
          + " quoin.security.enabled is not set, it also fails if the store has users. It does"
          + " not open a standalone node's store, but relies on a marker that the node writes"
          + " when it starts and stops. Users that were added since, for example by a restore,"
          + " are noticed only at the start.",
      "The log goes to standard error. Standard output has only the lines that a script"
          + " can wait for, such as 'n1 listens at 127.0.0.1:7400 (main)'. They keep this form"
          + " whatever quoin.logging says. An error in the configuration file, and the JVM's own"
          + " messages, are plain text too."
    })
public final class ServerCommand extends TerminalCommand implements Callable<Integer> {
  /** The system property that holds the ID of a parent process that the node must not outlive. */
  public static final String PARENT_PROPERTY = "quoin.kv.parent";

  private static final Duration PARENT_POLL = Duration.ofMillis(500);

  private static final Set<String> SCHEDULES =
      Set.of("quoin.backup.schedule", "quoin.backup.trial-restore");

  @Option(
      names = "--config",
      paramLabel = "FILE",
      required = true,
      description =
          "Configuration file in HOCON format. QUOIN_* environment variables override it.")
  Path config = Path.of("");

  @Option(
      names = "--check",
      description =
          "Validate the settings, engine, transports, certificates and keys without changing the"
              + " store or opening a port. Exits with 0 if they are valid and with 2 otherwise.")
  boolean check;

  ServerCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  public Integer call() throws Exception {
    NodeSettings settings = read(config);
    NodeConfig node = settings.config();
    if (check) {
      return check(settings);
    }
    followParent();
    Path data = node.store().data();
    if (node.cluster() == null
        && EngineDirectory.engineAt(Platform.system().files(), data) == null) {
      terminal()
          .out()
          .println(node.name() + " is creating a new store in " + data.toAbsolutePath());
    }
    // The nodes of 'kv dev' share a terminal.
    Level usual = Long.getLong(PARENT_PROPERTY) == null ? Level.INFO : Level.WARNING;
    try (ServerLog log = ServerLog.open(settings.logging(), usual, terminal().err())) {
      return run(settings);
    }
  }

  /** Logs a failure with the advice that any other command would print. */
  private int run(NodeSettings settings) throws InterruptedException {
    try {
      return new RunningNode(terminal()).run(settings);
    } catch (KvException | UsageException e) {
      ByteArrayOutputStream text = new ByteArrayOutputStream();
      PrintStream err = new PrintStream(text, true, StandardCharsets.UTF_8);
      int code =
          FailureReport.print(
              e, new Terminal(terminal().in(), terminal().out(), err, false, false));
      System.getLogger(ServerCommand.class.getName())
          .log(
              Level.ERROR, text.toString(StandardCharsets.UTF_8).strip().replaceFirst("^kv: ", ""));
      return code;
    }
  }

  private int check(NodeSettings settings) {
    List<KvException> problems = new ArrayList<>(Node.builder().settings(settings).problems());
    if (settings.config().backup() == null) {
      settings.effective().stream()
          .filter(
              setting -> SCHEDULES.contains(setting.name()) && !setting.source().equals("default"))
          .forEach(setting ->
              problems.add(
                  KvException.notApplied(
                      ErrorCode.INVALID_ARGUMENT,
                      "%s: %s has no effect because quoin.backup.to is not set; set a backup location"
                          .formatted(setting.source(), setting.name()))));
    }
    if (!problems.isEmpty()) {
      problems.forEach(problem -> FailureReport.print(problem, terminal()));
      return ExitCodes.USAGE;
    }
    terminal().out().println("OK: " + config + " is valid");
    terminal().out().flush();
    return 0;
  }

  /** Reads a node's configuration file and applies the overrides in this process's environment. */
  static NodeSettings read(Path config) throws NoSuchFileException {
    if (Files.isDirectory(config)) {
      throw new UsageException("--config " + config + " is a directory, not a file");
    }
    if (!Files.exists(config)) {
      throw new NoSuchFileException(config.toString());
    }
    return NodeSettings.read(config, System.getenv());
  }

  /**
   * Makes this process exit when the {@code kv dev} process that started it, if any, terminates.
   */
  private static void followParent() {
    Long parent = Long.getLong(PARENT_PROPERTY);
    if (parent != null) {
      Thread.ofPlatform().name("kv-parent").daemon().start(() -> exitAfter(parent));
      if (!ProcessHandle.current().supportsNormalTermination()) {
        Thread.ofPlatform().name("kv-input").daemon().start(ServerCommand::exitOnInput);
      }
    }
  }

  /** Polls, as {@code ProcessHandle.onExit} does, which however needs the common pool. */
  private static void exitAfter(long pid) {
    Optional<ProcessHandle> process = ProcessHandle.of(pid);
    while (process.filter(ProcessHandle::isAlive).isPresent()) {
      LockSupport.parkNanos(PARENT_POLL.toNanos());
    }
    System.exit(0);
  }

  /** Stands in for a termination signal, which a parent on Windows cannot send. */
  private static void exitOnInput() {
    try {
      if (System.in.read() >= 0) {
        System.exit(0);
      }
    } catch (IOException e) {
      // The parent has exited, which ends this process too.
    }
  }
}
