package dev.quoin.kv.cli;

import dev.quoin.kv.Kv;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that is told which keyspace of which store is meant, and how answers are written. */
abstract class KeyspaceOptionsCommand extends TerminalCommand implements Callable<Integer> {
  @Mixin StoreOptions store = new StoreOptions();

  @Option(
      names = "--keyspace",
      paramLabel = "K",
      defaultValue = Kv.DEFAULT_KEYSPACE,
      description = "The keyspace (default: ${DEFAULT-VALUE}).")
  String keyspace = Kv.DEFAULT_KEYSPACE;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      converter = TimeLength.Seconds.class,
      defaultValue = "60",
      description = "How long one call may take, such as 5s or 5 (default: ${DEFAULT-VALUE}).")
  double timeoutSeconds = 60;

  @Option(
      names = "-w",
      paramLabel = "FORM",
      defaultValue = "simple",
      description = "How answers are written: simple, json or table (default: ${DEFAULT-VALUE}).")
  OutputForm form = OutputForm.SIMPLE;

  KeyspaceOptionsCommand(Terminal terminal) {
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

  /** Does the work and returns the exit code. */
  abstract int run() throws IOException;
}
