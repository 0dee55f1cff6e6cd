package dev.quoin.kv.cli.command;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Option;

/** Base class of administrative commands. Provides the {@code --timeout} and {@code -w} options. */
public abstract class AdminCommand extends TerminalCommand implements Callable<Integer> {
  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      converter = DurationConverter.Seconds.class,
      defaultValue = "10",
      description =
          "Timeout for each request, such as 500ms or 5s (default: ${DEFAULT-VALUE} seconds).")
  double timeoutSeconds = 10;

  @Option(
      names = "-w",
      paramLabel = "FORMAT",
      defaultValue = "simple",
      description = "Output format: simple, json or table (default: ${DEFAULT-VALUE}).")
  protected OutputFormat format = OutputFormat.SIMPLE;

  protected AdminCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  public final Integer call() throws IOException {
    if (!(timeoutSeconds > 0) || timeoutSeconds > Integer.MAX_VALUE) {
      throw new UsageException("--timeout: " + timeoutSeconds + " (expected: > 0)");
    }
    run(timeout());
    terminal().out().flush();
    return 0;
  }

  protected final Duration timeout() {
    return Duration.ofNanos((long) (timeoutSeconds * 1e9));
  }

  /** Runs the command, applying {@code timeout} to each request. */
  protected abstract void run(Duration timeout) throws IOException;

  protected final ResultPrinter printer() throws IOException {
    return ResultPrinter.of(format, terminal().out());
  }
}
