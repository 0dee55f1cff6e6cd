package dev.quoin.kv.cli.command;

import dev.quoin.kv.spi.event.StorageListener;
import java.util.Locale;

/** Prints the storage engine's hints and warnings to standard error. */
public record HintPrinter(Terminal terminal) implements StorageListener {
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
