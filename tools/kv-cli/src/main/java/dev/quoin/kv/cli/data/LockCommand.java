package dev.quoin.kv.cli.data;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Hold;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.cli.command.DurationConverter;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.StoreOptions;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.TerminalCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv lock NAME -- COMMAND…}: runs a program under a distributed lock. */
@Command(
    name = "lock",
    description = {
      "Run a command while holding a lock.",
      "Exits with the command's exit code. The fencing token is passed in the KV_LOCK_TOKEN"
          + " environment variable. If the lock is lost, stops the command and exits with 6.",
      "Processes get the lock in order of arrival. After --wait, kv exits with 3 without"
          + " running the command.",
      "If kv receives SIGINT or SIGTERM, the command and its descendants receive SIGTERM,"
          + " and SIGKILL 5 seconds later. Then kv releases the lock and exits with 130 or 143."
          + " If the lock is lost, the command is stopped in the same way.",
      "With --data, not even the command can open the store while the lock is held."
    })
public final class LockCommand extends TerminalCommand implements Callable<Integer> {
  @Mixin StoreOptions store = new StoreOptions();

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the lock.")
  String name = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "COMMAND",
      description = "Command to run and its arguments, after --.")
  List<String> command = List.of();

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      defaultValue = "10s",
      converter = DurationConverter.class,
      description =
          "Time after which the lock is released if this process dies, such as 500ms, 10s or 5m"
              + " (default: ${DEFAULT-VALUE}).")
  Duration timeToLive = Duration.ofSeconds(10);

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      defaultValue = "30s",
      converter = DurationConverter.class,
      description = "Maximum time to wait for the lock (default: ${DEFAULT-VALUE}).")
  Duration timeout = Duration.ofSeconds(30);

  LockCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    store.check();
    try (LockedProcess process = new LockedProcess(terminal());
        OpenStore opened = store.openForLoad(terminal());
        Lease lease = opened.kv().lease(timeToLive);
        Hold hold = lock(lease)) {
      return process.run(command, lease, hold);
    }
  }

  private Hold lock(Lease lease) {
    try {
      return lease.lock(name).lock(timeout);
    } catch (KvException e) {
      if (e.code() == ErrorCode.DEADLINE_EXCEEDED) {
        throw KvException.notApplied(
            ErrorCode.UNAVAILABLE, e.getMessage() + "; use --wait to wait longer", e);
      }
      throw e;
    }
  }
}
