package dev.quoin.kv.cli.logging;

import dev.quoin.kv.server.config.LoggingConfig;
import dev.quoin.kv.spi.runtime.Platform;
import java.io.PrintStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.logging.ConsoleHandler;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/**
 * Sends everything that this process logs to one stream, until closed. Quoin logs through {@link
 * System.Logger}, and its libraries through SLF4J or directly; all end in {@code
 * java.util.logging}.
 */
public final class ServerLog implements AutoCloseable {
  private static final String FORMAT_PROPERTY = "java.util.logging.SimpleFormatter.format";

  /** The format that {@code Main} sets for other commands, unless the user has chosen one. */
  private static final String LAUNCHER_FORMAT = "%1$tT %5$s%6$s%n";

  /** Its lines confirm Ctrl-C, so they appear even where only warnings usually do. */
  private static final String SHUTDOWN_LOGGER = "dev.quoin.kv.cli.server.RunningNode";

  /** These log a stack trace for every connection that does not speak gRPC. */
  private static final List<String> GRPC_LOGGERS =
      List.of(
          "io.grpc.netty.shaded.io.grpc.netty.NettyServerHandler",
          "io.grpc.netty.shaded.io.grpc.netty.NettyServerTransport");

  /** Also holds the loggers, which would otherwise be collected with their levels. */
  private final Deque<Runnable> undo = new ArrayDeque<>();

  private ServerLog() {}

  /** Opens the log. {@code usual} is the level unless the configuration sets one. */
  public static ServerLog open(LoggingConfig config, System.Logger.Level usual, PrintStream out) {
    LastingLogs.keepHandlers();
    ServerLog log = new ServerLog();
    GRPC_LOGGERS.forEach(name -> log.setLevel(name, Level.SEVERE));
    boolean isDefault = config.equals(LoggingConfig.DEFAULTS);
    if (isDefault && hasOwnConfiguration()) {
      if (Logger.getLogger("io.microraft").getLevel() == null) {
        log.setLevel("io.microraft", Level.SEVERE);
      }
      return log;
    }
    LoggerComponents.BY_LOGGER.forEach(
        (name, component) -> log.setLevel(name, config.levelOf(component, usual)));
    log.setLevel(
        SHUTDOWN_LOGGER, config.levelOf(LoggingConfig.Component.NODE, System.Logger.Level.INFO));
    boolean hasOwnFormat =
        !config.isJson()
            && !System.getProperty(FORMAT_PROPERTY, LAUNCHER_FORMAT).equals(LAUNCHER_FORMAT);
    log.replaceConsole(
        new LimitingHandler(
            out,
            hasOwnFormat ? new SimpleFormatter() : new LineFormat(config.isJson()),
            Platform.system().scheduler()));
    log.logUncaughtExceptions();
    return log;
  }

  /**
   * Writes the lines that the limit on repeats is holding back. Call it before the process ends.
   */
  public static void flush() {
    List.of(Logger.getLogger("").getHandlers()).forEach(Handler::flush);
  }

  private static boolean hasOwnConfiguration() {
    return System.getProperty("java.util.logging.config.file") != null
        || System.getProperty("java.util.logging.config.class") != null;
  }

  private void setLevel(String name, System.Logger.Level level) {
    // The severities of the two kinds of levels are equal.
    setLevel(name, Level.parse(Integer.toString(level.getSeverity())));
  }

  private void setLevel(String name, Level level) {
    Logger logger = Logger.getLogger(name);
    Level before = logger.getLevel();
    logger.setLevel(level);
    undo.push(() -> logger.setLevel(before));
  }

  private void replaceConsole(Handler handler) {
    Logger root = Logger.getLogger("");
    for (Handler other : root.getHandlers()) {
      if (other instanceof ConsoleHandler) {
        root.removeHandler(other);
        undo.push(() -> root.addHandler(other));
      }
    }
    root.addHandler(handler);
    undo.push(handler::close);
    undo.push(() -> root.removeHandler(handler));
  }

  private void logUncaughtExceptions() {
    if (Thread.getDefaultUncaughtExceptionHandler() == null) {
      Thread.setDefaultUncaughtExceptionHandler((thread, failure) ->
          Logger.getLogger(ServerLog.class.getName())
              .log(Level.SEVERE, "uncaught exception in thread " + thread.getName(), failure));
      undo.push(() -> Thread.setDefaultUncaughtExceptionHandler(null));
    }
  }

  @Override
  public void close() {
    while (!undo.isEmpty()) {
      undo.pop().run();
    }
  }
}
