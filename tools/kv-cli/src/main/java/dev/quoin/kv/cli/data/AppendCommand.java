package dev.quoin.kv.cli.data;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.cli.command.KeyCommand;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.Terminal;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "append", description = "Append to a value and print its new length in bytes.")
public final class AppendCommand extends KeyCommand {
  @Parameters(index = "0", paramLabel = "KEY", description = "Key whose value is extended.")
  Bytes key = Bytes.EMPTY;

  @Parameters(index = "1", paramLabel = "VALUE", description = "Bytes to append.")
  Bytes value = Bytes.EMPTY;

  AppendCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  protected void check() {
    key = parseKey(key);
  }

  @Override
  protected int run(OpenStore opened, Keyspace keyspace) throws IOException {
    long length = keyspace.append(key, value);
    printer().result(Long.toString(length), Map.of("length", length));
    return 0;
  }

  @Override
  protected boolean requiresExistingStore() {
    return false;
  }
}
