package dev.quoin.kv.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Option;

/** A command for somebody who looks after a store. */
abstract class AdminCommand extends TerminalCommand implements Callable<Integer> {
  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      converter = TimeLength.Seconds.class,
      defaultValue = "10",
      description = "How long one call may take, such as 5s or 5 (default: ${DEFAULT-VALUE}).")
  double timeoutSeconds = 10;

  @Option(
      names = "-w",
      paramLabel = "FORM",
      defaultValue = "simple",
      description = "How answers are written: simple, json or table (default: ${DEFAULT-VALUE}).")
  OutputForm form = OutputForm.SIMPLE;

  AdminCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  public final Integer call() throws IOException {
    if (!(timeoutSeconds > 0) || timeoutSeconds > Integer.MAX_VALUE) {
      throw new UsageException("--timeout: " + timeoutSeconds + " (expected: > 0)");
    }
    run(Duration.ofNanos((long) (timeoutSeconds * 1e9)));
    terminal().out().flush();
    return 0;
  }

  /** Does the work, with calls that take at most so long. */
  abstract void run(Duration timeout) throws IOException;

  final Answers answers() throws IOException {
    return Answers.of(form, terminal().out());
  }
}
