package dev.quoin.kv.cli.command;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;

/** Prints the storage engine's hints and warnings to standard error. */
public final class HintPrinter implements StorageListener {
  private final Terminal terminal;
  private final AtomicReference<String> lastWarning = new AtomicReference<>("");

  /** Creates a printer for a command, which reports damage itself when it fails. */
  public HintPrinter(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public void backgroundFailed(Throwable error) {
    warn("a background task of the store failed: " + error);
  }

  @Override
  public void deviceFailed(Path directory, KvException failure) {
    warn(
        "the store at "
            + directory
            + " rejects writes until it is reopened: "
            + failure.getMessage());
  }

  /** Prints a warning. Omits repetitions, because a failed task is retried every second. */
  public void warn(String message) {
    if (!message.equals(lastWarning.getAndSet(message))) {
      terminal.err().println("kv: warning: " + message);
    }
  }

  @Override
  public void hint(String message) {
    terminal.err().println("kv: hint: " + message);
  }

  @Override
  public void tailCut(String file, long bytes) {
    terminal.err().println("kv: hint: truncated " + bytes + " unacknowledged bytes from " + file);
  }

  @Override
  public void indexMemoryLow(long indexBytes, long limitBytes) {
    terminal
        .err()
        .println(
            String.format(
                Locale.ROOT,
                "kv: hint: the index uses %,d of %,d available bytes; increase the heap with"
                    + " KV_JAVA_OPTS",
                indexBytes,
                limitBytes));
  }
}
