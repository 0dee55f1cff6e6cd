package dev.quoin.kv.cli;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Hold;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv lock NAME -- COMMAND…}: a command that only one runs at a time. */
@Command(
    name = "lock",
    description = {
      "Runs a command while it holds a lock, and ends with its exit code. The command finds the"
          + " fencing token in the variable KV_LOCK_TOKEN. If the lock is lost it is stopped, with"
          + " exit code 6."
    },
    sortOptions = false)
final class LockCommand extends TerminalCommand implements Callable<Integer> {
  @Mixin StoreOptions store = new StoreOptions();

  @Parameters(index = "0", paramLabel = "NAME", description = "The lock.")
  String name = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "COMMAND",
      description = "What is run, with its arguments; -- goes before it.")
  List<String> command = List.of();

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      defaultValue = "10s",
      converter = TimeLength.class,
      description =
          "How long others wait if this machine dies meanwhile: 500ms, 10s, 5m (default:"
              + " ${DEFAULT-VALUE}).")
  Duration timeToLive = Duration.ofSeconds(10);

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      defaultValue = "30s",
      converter = TimeLength.class,
      description = "How long to wait while others hold it (default: ${DEFAULT-VALUE}).")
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
            ErrorCode.UNAVAILABLE, e.getMessage() + "; --wait says how long", e);
      }
      throw e;
    }
  }
}
