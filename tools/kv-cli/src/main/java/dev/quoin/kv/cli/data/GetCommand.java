package dev.quoin.kv.cli.data;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.cli.command.KeyCommand;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.Terminal;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "get",
    description = {
      "Print the value of a key.",
      "A pipe or a file gets exactly the stored bytes. On a terminal, a line feed follows them."
    })
public final class GetCommand extends KeyCommand {
  @Parameters(index = "0", paramLabel = "KEY", description = "Key to read.")
  Bytes key = Bytes.EMPTY;

  @Option(
      names = "--consistency",
      paramLabel = "LEVEL",
      description = {
        "Read consistency: linearizable (default), sequential or eventual.",
        "In an eventual pool: local (default) or quorum."
      })
  @Nullable Consistency consistency;

  GetCommand(Terminal terminal) {
    super(terminal);
    store.useReadOnly();
  }

  @Override
  protected void check() {
    key = parseKey(key);
  }

  @Override
  protected int run(OpenStore opened, Keyspace keyspace) throws IOException {
    Optional<Entry> entry =
        keyspace.get(key, consistency == null ? ReadOptions.DEFAULT : ReadOptions.of(consistency));
    if (entry.isEmpty()) {
      return notFound(key);
    }
    printer().value(entry.get());
    return 0;
  }
}
