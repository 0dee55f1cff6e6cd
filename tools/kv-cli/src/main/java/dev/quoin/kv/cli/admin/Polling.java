package dev.quoin.kv.cli.admin;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cli.command.Terminal;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Waits for work that a node does in the background, and reports its progress on standard error.
 */
final class Polling {
  private static final Duration PERIOD = Duration.ofMillis(250);
  private static final Duration REPORT_PERIOD = Duration.ofSeconds(1);

  private Polling() {}

  /**
   * Polls until {@code progress} returns null. A failure that a retry may fix is reported as
   * progress, because the work continues while nodes restart.
   */
  static void await(Terminal terminal, Supplier<@Nullable String> progress) {
    await(terminal, ChronoUnit.FOREVER.getDuration(), progress);
  }

  /** Like {@link #await(Terminal, Supplier)}, but throws DEADLINE_EXCEEDED after a timeout. */
  static void await(Terminal terminal, Duration timeout, Supplier<@Nullable String> progress) {
    long beganNanos = System.nanoTime();
    String shown = "";
    long shownNanos = System.nanoTime() - REPORT_PERIOD.toNanos();
    for (String now = poll(progress); now != null; now = poll(progress)) {
      if (Duration.ofNanos(System.nanoTime() - beganNanos).compareTo(timeout) >= 0) {
        throw new KvException(
            ErrorCode.DEADLINE_EXCEEDED,
            Outcome.IN_DOUBT,
            "stopped waiting, but the nodes keep trying: %s".formatted(now));
      }
      if (!now.equals(shown) && System.nanoTime() - shownNanos >= REPORT_PERIOD.toNanos()) {
        terminal.err().println(now);
        shown = now;
        shownNanos = System.nanoTime();
      }
      try {
        Thread.sleep(PERIOD.toMillis());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw KvException.notApplied(
            ErrorCode.CANCELLED, "stopped waiting; the nodes continue in the background", e);
      }
    }
  }

  private static @Nullable String poll(Supplier<@Nullable String> progress) {
    try {
      return progress.get();
    } catch (KvException e) {
      if (!e.code().isRetryable()) {
        throw e;
      }
      return "still waiting: " + e.getMessage();
    }
  }
}
