package dev.quoin.kv.cli.data;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.cli.command.KeyCommand;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.Terminal;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "del", description = "Delete a key.")
public final class DelCommand extends KeyCommand {
  @Parameters(index = "0", paramLabel = "KEY", description = "Key to delete.")
  Bytes key = Bytes.EMPTY;

  @Option(
      names = "--ack",
      paramLabel = "MODE",
      description =
          "When to acknowledge the delete in an eventual pool: fast (after one replica has it; the"
              + " default) or strong (after a majority has it).")
  @Nullable Acknowledgement acknowledgement;

  DelCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  protected void check() {
    key = parseKey(key);
  }

  @Override
  protected int run(OpenStore opened, Keyspace keyspace) throws IOException {
    DeleteOptions options =
        acknowledgement == null
            ? DeleteOptions.ALWAYS
            : DeleteOptions.ALWAYS.acknowledged(acknowledgement);
    if (!keyspace.delete(key, options)) {
      return notFound(key);
    }
    printer().result("OK", Map.of("deleted", true));
    return 0;
  }
}
