package dev.quoin.kv.cli.data;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.cli.command.KeyCommand;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.Terminal;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "incr",
    description = {
      "Increment an integer value and print the result.",
      "A missing key counts as 0."
    })
public final class IncrCommand extends KeyCommand {
  @Parameters(index = "0", paramLabel = "KEY", description = "Key to increment.")
  Bytes key = Bytes.EMPTY;

  @Option(
      names = "--by",
      paramLabel = "N",
      defaultValue = "1",
      description = "Amount to add; negative to subtract (default: ${DEFAULT-VALUE}).")
  long delta = 1;

  IncrCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  protected void check() {
    key = parseKey(key);
  }

  @Override
  protected int run(OpenStore opened, Keyspace keyspace) throws IOException {
    long sum = keyspace.increment(key, delta);
    printer().result(Long.toString(sum), Map.of("value", sum));
    return 0;
  }

  @Override
  protected boolean requiresExistingStore() {
    return false;
  }
}
