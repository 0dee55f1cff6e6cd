package dev.quoin.kv.cli.logging;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.io.PrintStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Prints log records, and limits those that differ only in their numbers. After a few, it prints
 * the latest of each minute with a count, until a minute passes without one. Thread-safe.
 */
final class LimitingHandler extends Handler {
  private static final int BURST = 5;
  private static final Duration WINDOW = Duration.ofMinutes(1);

  /** Further kinds of messages share one limit for each logger and level. */
  private static final int MAX_KINDS = 200;

  /** Spares the digits in names, such as n1 and quoin-1. */
  private static final Pattern NUMBER = Pattern.compile("(?<![\\w-])\\d\\w*");

  private static final class Repeats {
    int allowance = BURST;
    long withheld;
    @Nullable LogRecord latest;
  }

  private final PrintStream out;
  private final Scheduler scheduler;

  @GuardedBy("this")
  private final Map<String, Repeats> byKind = new HashMap<>();

  LimitingHandler(PrintStream out, Formatter formatter, Scheduler scheduler) {
    this.out = out;
    this.scheduler = scheduler;
    setFormatter(formatter);
  }

  @Override
  public void publish(LogRecord record) {
    if (record.getLevel().intValue() < Level.INFO.intValue()
        || admit(record, NUMBER.matcher(message(record)).replaceAll(""))) {
      print(record);
    }
  }

  private synchronized boolean admit(LogRecord record, String shape) {
    String source = record.getLoggerName() + record.getLevel();
    String kind =
        byKind.size() < MAX_KINDS || byKind.containsKey(source + shape) ? source + shape : source;
    Repeats repeats = byKind.computeIfAbsent(kind, first -> new Repeats());
    if (repeats.allowance == 0) {
      repeats.withheld++;
      repeats.latest = record;
      return false;
    } else if (repeats.allowance-- == BURST) {
      beginWindow(kind, repeats);
    }
    return true;
  }

  private void beginWindow(String kind, Repeats repeats) {
    var _ = scheduler.schedule(() -> endWindow(kind, repeats), WINDOW);
  }

  private synchronized void endWindow(String kind, Repeats repeats) {
    if (repeats.latest == null) {
      byKind.remove(kind);
    } else {
      printWithheld(repeats);
      beginWindow(kind, repeats);
    }
  }

  private void printWithheld(Repeats repeats) {
    LogRecord latest = repeats.latest;
    if (latest != null) {
      String count =
          repeats.withheld == 1 ? "" : " (similar lines omitted: " + (repeats.withheld - 1) + ")";
      LogRecord summary = new LogRecord(latest.getLevel(), message(latest) + count);
      summary.setInstant(latest.getInstant());
      summary.setLoggerName(latest.getLoggerName());
      summary.setThrown(latest.getThrown());
      print(summary);
      repeats.latest = null;
      repeats.withheld = 0;
    }
  }

  private String message(LogRecord record) {
    return String.valueOf(getFormatter().formatMessage(record));
  }

  private void print(LogRecord record) {
    out.print(getFormatter().format(record));
    out.flush();
  }

  @Override
  public synchronized void flush() {
    byKind.values().forEach(this::printWithheld);
  }

  @Override
  public void close() {
    flush();
  }
}
