package dev.quoin.kv.cli.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.command.Engines;
import dev.quoin.kv.cli.command.ExitCodes;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.logging.ServerLog;
import dev.quoin.kv.opentelemetry.OpenTelemetryTracer;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.NodeBuilder;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Runs a node in this process until the process receives a termination signal. The caller opens the
 * {@link ServerLog}.
 */
public final class RunningNode {
  private static final System.Logger LOG = System.getLogger(RunningNode.class.getName());

  private final Terminal terminal;
  private final Consumer<Node> listening;

  public RunningNode(Terminal terminal) {
    this(terminal, node -> {});
  }

  /** Creates an instance that calls {@code listening} once the node accepts connections. */
  public RunningNode(Terminal terminal, Consumer<Node> listening) {
    this.terminal = terminal;
    this.listening = listening;
  }

  /** Runs the node until a signal or a disk failure stops it, and returns the exit code. */
  public int run(NodeSettings settings) throws InterruptedException {
    Engines.check(settings.config().store().engine());
    if (settings.config().cluster() != null) {
      ProcessMemory.setLimitBytes(HeapShare.WHOLE.nodeIndexBytes());
    }
    return run(
        Node.builder().settings(settings.withoutLogging()).tracer(OpenTelemetryTracer.ofProcess()));
  }

  int run(NodeBuilder builder) throws InterruptedException {
    CountDownLatch stopRequested = new CountDownLatch(1);
    CountDownLatch stopped = new CountDownLatch(1);
    AtomicBoolean clean = new AtomicBoolean();
    Node node = builder.start();
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  boolean isRunning = stopped.getCount() > 0;
                  stopRequested.countDown();
                  await(stopped);
                  if (isRunning && !clean.get()) {
                    // Override the signal's exit code, which would imply a clean shutdown.
                    Runtime.getRuntime().halt(ExitCodes.UNAVAILABLE);
                  }
                },
                "kv-stop"));
    try {
      node.endpoints()
          .forEach((listener, endpoint) ->
              terminal
                  .out()
                  .println(node.name() + " listens at " + endpoint + " (" + listener + ")"));
      listening.accept(node);
      terminal.out().flush();
      CompletableFuture<KvException> failure = node.deviceFailure();
      var _ = failure.thenRun(stopRequested::countDown);
      stopRequested.await();
      boolean failedBefore = failure.isDone();
      LOG.log(
          failedBefore ? Level.ERROR : Level.INFO, failedBefore ? describe(failure) : "stopping");
      boolean drained = node.stop(node.config().shutdownTimeout());
      if (failure.isDone()) {
        if (!failedBefore) {
          LOG.log(Level.ERROR, describe(failure));
        }
        return ExitCodes.UNAVAILABLE;
      }
      clean.set(true);
      ServerLog.flush();
      LOG.log(
          drained ? Level.INFO : Level.WARNING,
          drained ? "stopped" : "stopped before all in-flight requests completed");
      return 0;
    } finally {
      try {
        node.close();
      } finally {
        ServerLog.flush();
        stopped.countDown();
      }
    }
  }

  private static String describe(CompletableFuture<KvException> failure) {
    KvException cause = failure.join();
    boolean wasRemoved = cause.code() == ErrorCode.CONDITION_FAILED;
    return "stopping: " + cause.getMessage() + (wasRemoved ? "" : "; check the disk");
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
