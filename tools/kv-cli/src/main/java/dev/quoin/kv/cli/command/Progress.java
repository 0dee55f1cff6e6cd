package dev.quoin.kv.cli.command;

import java.util.Locale;

/**
 * Reports progress on standard error about once per second: as a progress bar on a terminal, and
 * otherwise as one line per update. Not thread-safe.
 */
public final class Progress {
  private static final long INTERVAL_NANOS = 1_000_000_000L;
  private static final int BAR_WIDTH = 30;

  private final Terminal terminal;
  private final String label;
  private final long total;
  private final Runnable beforeReport;
  private final long start = System.nanoTime();
  private long shown = start;

  /**
   * Creates a progress report and starts its clock.
   *
   * @param label the word printed before the record count, such as "acknowledged"
   * @param total the total amount of work in any unit, or 0 if unknown
   */
  public Progress(Terminal terminal, String label, long total) {
    this(terminal, label, total, () -> {});
  }

  /** Creates a progress report that runs a task before it prints a count. */
  public Progress(Terminal terminal, String label, long total, Runnable beforeReport) {
    this.beforeReport = beforeReport;
    this.terminal = terminal;
    this.label = label;
    this.total = total;
  }

  /** Reports the number of records processed and the work done, in the unit of the total. */
  public void at(long records, long done) {
    long now = System.nanoTime();
    if (now - shown >= INTERVAL_NANOS) {
      beforeReport.run();
      shown = System.nanoTime();
      show(records, done, now);
    }
  }

  /** Prints the final record count. */
  public void end(long records) {
    beforeReport.run();
    if (terminal.errIsTerminal()) {
      show(records, total, System.nanoTime());
      terminal.err().println();
    } else {
      terminal.err().println(label + " " + records);
    }
  }

  private void show(long records, long done, long now) {
    if (!terminal.errIsTerminal()) {
      terminal.err().println(label + " " + records);
      return;
    }
    double seconds = (now - start) / 1e9;
    StringBuilder line = new StringBuilder();
    if (total > 0) {
      double part = Math.min(1, (double) done / total);
      int full = (int) (part * BAR_WIDTH);
      line.append('[')
          .append("#".repeat(full))
          .append(".".repeat(BAR_WIDTH - full))
          .append(String.format(Locale.ROOT, "] %3.0f %%  ", part * 100));
    }
    line.append(
        String.format(
            Locale.ROOT, "%s %,d  (%,.0f/s)  ", label, records, records / Math.max(seconds, 1e-3)));
    EscapingPrintStream.control(terminal.err(), "\r");
    terminal.err().print(line);
    terminal.err().flush();
  }
}
