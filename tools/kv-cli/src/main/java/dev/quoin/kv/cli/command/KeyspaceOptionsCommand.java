package dev.quoin.kv.cli.command;

import dev.quoin.kv.Kv;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Base class of commands with options for the store, keyspace, timeout and output format. */
public abstract class KeyspaceOptionsCommand extends TerminalCommand implements Callable<Integer> {
  @Mixin protected StoreOptions store = new StoreOptions();

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      defaultValue = Kv.DEFAULT_KEYSPACE,
      description = "Keyspace to use (default: ${DEFAULT-VALUE}).")
  protected String keyspace = Kv.DEFAULT_KEYSPACE;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      converter = DurationConverter.Seconds.class,
      defaultValue = "60",
      description =
          "Timeout for each request, such as 500ms or 5s (default: ${DEFAULT-VALUE} seconds).")
  double timeoutSeconds = 60;

  @Option(
      names = "-w",
      paramLabel = "FORMAT",
      defaultValue = "simple",
      description = "Output format: simple, json or table (default: ${DEFAULT-VALUE}).")
  protected OutputFormat format = OutputFormat.SIMPLE;

  protected KeyspaceOptionsCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  public final Integer call() throws IOException {
    if (!(timeoutSeconds > 0) || timeoutSeconds > Integer.MAX_VALUE) {
      throw new UsageException("--timeout: " + timeoutSeconds + " (expected: > 0)");
    }
    store.check();
    int code = run();
    terminal().out().flush();
    return code;
  }

  /** Runs the command and returns its exit code. */
  protected abstract int run() throws IOException;
}
