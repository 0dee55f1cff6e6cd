package dev.quoin.kv.cli.data;

import dev.quoin.kv.Keyspace;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.RangeOptions;
import dev.quoin.kv.cli.command.StoreCommand;
import dev.quoin.kv.cli.command.Terminal;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "count", description = "Count keys by scanning them.")
public final class CountCommand extends StoreCommand {
  @Mixin RangeOptions keys = new RangeOptions();

  CountCommand(Terminal terminal) {
    super(terminal);
    store.allowReadOnly();
  }

  @Override
  protected int run(OpenStore opened, Keyspace keyspace) throws IOException {
    long count = keyspace.count(keys.range());
    printer().result(Long.toString(count), Map.of("count", count));
    return 0;
  }
}
