package dev.quoin.kv.cli.dev;

import dev.quoin.kv.cli.command.ExitCodes;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.server.ServerCommand;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Runs each node in a child JVM with the same options and class path as this one, and forwards its
 * output with the node's name as a prefix. A node that exits is not restarted; the command to
 * restart it is printed instead.
 */
final class DevProcesses implements AutoCloseable {
  /** Given by name, because the package of the main class depends on this package. */
  private static final String MAIN_CLASS = "dev.quoin.kv.cli.Main";

  private final Terminal terminal;
  private final List<Process> processes = new CopyOnWriteArrayList<>();
  private final List<CompletableFuture<?>> exits = new CopyOnWriteArrayList<>();
  private final Thread stopper = new Thread(this::stop, "kv-stop");
  private volatile boolean stopping;

  DevProcesses(Terminal terminal) {
    this.terminal = terminal;
    Runtime.getRuntime().addShutdownHook(stopper);
  }

  /** Starts a node without waiting for it to listen. */
  void start(DevNode node) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // Drop debugger and agent flags, which would conflict with the instance in this process.
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(flag -> !flag.startsWith("-agentlib") && !flag.startsWith("-javaagent"))
        .forEach(command::add);
    command.add("-D" + ServerCommand.PARENT_PROPERTY + "=" + ProcessHandle.current().pid());
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), MAIN_CLASS));
    command.addAll(List.of("server", "--config", node.config().toString()));
    Process process = new ProcessBuilder(command).start();
    processes.add(process);
    terminal.out().println(node.name() + " is process " + process.pid());
    terminal.out().flush();
    Thread out = forward(node, process.getInputStream(), terminal.out());
    Thread err = forward(node, process.getErrorStream(), terminal.err());
    exits.add(
        CompletableFuture.runAsync(
            () -> awaitExit(node, process, out, err),
            task -> Thread.ofPlatform().name("kv-exit-" + node.name()).daemon().start(task)));
  }

  private static Thread forward(DevNode node, InputStream from, PrintStream to) {
    BufferedReader lines = new BufferedReader(new InputStreamReader(from, StandardCharsets.UTF_8));
    Thread forwarder =
        new Thread(
            () ->
                lines
                    .lines()
                    .forEach(line -> {
                      to.println(node.name() + " | " + line);
                      to.flush();
                    }),
            "kv-output-" + node.name());
    forwarder.setDaemon(true);
    forwarder.start();
    return forwarder;
  }

  private void awaitExit(DevNode node, Process process, Thread out, Thread err) {
    try {
      int code = process.waitFor();
      out.join();
      err.join();
      ended(node, code);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void ended(DevNode node, int code) {
    if (!stopping) {
      terminal
          .err()
          .printf(
              "%s exited with code %s; restart it with '%s server --config %s'%n",
              node.name(), code, Terminal.commandName(), node.config());
    }
  }

  /**
   * Waits for all nodes to exit and returns the exit code for this process. Returns 0 during a
   * shutdown, because a non-zero code could override the exit code of the signal.
   */
  int await() {
    CompletableFuture.allOf(exits.toArray(CompletableFuture[]::new)).join();
    return stopping ? 0 : ExitCodes.UNAVAILABLE;
  }

  /** Asks all nodes to stop and waits for them to exit. */
  private void stop() {
    stopping = true;
    processes.forEach(DevProcesses::askToStop);
    var _ = await();
  }

  private static void askToStop(Process process) {
    if (!process.supportsNormalTermination()) {
      // Windows has no signal for this, so the node stops when it receives any input.
      try (OutputStream input = process.getOutputStream()) {
        input.write('\n');
        return;
      } catch (IOException e) {
        // The node has exited, or must be killed.
      }
    }
    // Use the handle, because Process.destroy() also closes the child's output streams.
    process.toHandle().destroy();
  }

  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(stopper);
      stop();
    } catch (IllegalStateException e) {
      // The JVM is already shutting down, and the hook is stopping the nodes.
      var _ = await();
    }
  }
}
