package dev.quoin.kv.cli.data;

import dev.quoin.kv.Hold;
import dev.quoin.kv.Lease;
import dev.quoin.kv.cli.command.ExitCodes;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.UsageException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A child process that runs while a lock is held. If the JVM receives a termination signal, a
 * shutdown hook stops the child and then delays the exit until {@link #close} is called, so that
 * the caller can release the lock first.
 */
final class LockedProcess implements AutoCloseable {
  /** How long the child has to exit after SIGTERM before it is killed. */
  private static final int GRACE_SECONDS = 5;

  private static final int POLL_MILLIS = 20;

  private final Terminal terminal;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread shutdownHook = new Thread(this::stopOnShutdown, "kv-lock-stop");
  private final Thread caller = Thread.currentThread();
  private volatile @Nullable Process process;

  LockedProcess(Terminal terminal) {
    this.terminal = terminal;
    Runtime.getRuntime().addShutdownHook(shutdownHook);
  }

  /**
   * Runs a command and returns its exit code, or {@link ExitCodes#LOCK_LOST} if the lease is lost.
   */
  int run(List<String> command, Lease lease, Hold hold) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
    builder.environment().put("KV_LOCK_TOKEN", Long.toString(hold.token()));
    // The launcher script has replaced this variable.
    String locale = System.getProperty("quoin.kv.locale");
    if (locale != null) {
      builder.environment().compute("LC_ALL", (name, own) -> locale.isEmpty() ? null : locale);
    }
    Process started;
    try {
      started = builder.start();
    } catch (IOException e) {
      throw new UsageException(e.getMessage() + "; check the command after --");
    }
    process = started;
    AtomicBoolean lost = new AtomicBoolean();
    lease.onLost(() -> {
      lost.set(true);
      stop(started);
    });
    try {
      int code = started.waitFor();
      if (lost.get()) {
        terminal
            .err()
            .println(
                "kv: the lock was lost because no node was reachable in time or the lock was"
                    + " deleted; "
                    + command.get(0)
                    + " was stopped");
        return ExitCodes.LOCK_LOST;
      }
      return code;
    } finally {
      stop(started);
    }
  }

  /** Stops a process and its descendants, which would otherwise keep running without the lock. */
  private static void stop(Process running) {
    List<ProcessHandle> all =
        Stream.concat(Stream.of(running.toHandle()), running.descendants()).toList();
    all.forEach(ProcessHandle::destroy);
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(GRACE_SECONDS);
    try {
      // Descendants can only be polled. ProcessHandle.onExit does that too, in the common pool.
      while (all.stream().anyMatch(ProcessHandle::isAlive) && System.nanoTime() - deadline < 0) {
        Thread.sleep(POLL_MILLIS);
      }
      all.stream().filter(ProcessHandle::isAlive).forEach(ProcessHandle::destroyForcibly);
    } catch (InterruptedException e) {
      all.forEach(ProcessHandle::destroyForcibly);
      Thread.currentThread().interrupt();
    }
  }

  private void stopOnShutdown() {
    Process running = process;
    if (running == null) {
      caller.interrupt();
    } else {
      stop(running);
    }
    try {
      closed.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    closed.countDown();
    try {
      Runtime.getRuntime().removeShutdownHook(shutdownHook);
    } catch (IllegalStateException e) {
      // The JVM is already shutting down, and the hook is running.
    }
  }
}
