package dev.quoin.kv.cli.command;

import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A standard stream that cannot keep the process from exiting. Thread-safe.
 *
 * <p>A write to a pipe that no process reads blocks and cannot be interrupted, so a node that logs
 * while it stops would never close its store. Here another thread writes while the caller waits. If
 * a write stalls once the process is exiting, the caller continues, and later output is discarded.
 */
final class AbandonableStream extends OutputStream {
  private static final long STALL_SECONDS = 2;

  private final OutputStream unbuffered;
  private final ExecutorService writer =
      Executors.newSingleThreadExecutor(task -> {
        Thread thread = new Thread(task, "kv-output");
        thread.setDaemon(true);
        return thread;
      });
  private volatile boolean isExiting;
  private volatile boolean isAbandoned;

  private AbandonableStream(OutputStream unbuffered) {
    this.unbuffered = unbuffered;
  }

  static OutputStream of(OutputStream unbuffered) {
    AbandonableStream stream = new AbandonableStream(unbuffered);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stream.isExiting = true, "kv-exiting"));
    return stream;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    if (!isAbandoned) {
      await(
          writer.submit(() -> {
            unbuffered.write(bytes, offset, length);
            return length;
          }));
    }
  }

  private void await(Future<?> write) throws IOException {
    boolean wasInterrupted = false;
    try {
      while (!isAbandoned) {
        try {
          write.get(STALL_SECONDS, TimeUnit.SECONDS);
          return;
        } catch (TimeoutException e) {
          isAbandoned = isExiting;
        } catch (InterruptedException e) {
          wasInterrupted = true;
        }
      }
    } catch (ExecutionException e) {
      throw new IOException(e);
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
