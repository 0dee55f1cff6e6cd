package dev.quoin.kv.cli;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** {@code kv watch}. */
@Command(
    name = "watch",
    description = "Prints what changes, as it happens, until it is stopped.",
    modelTransformer = WatchCommand.NodesOnly.class,
    sortOptions = false)
final class WatchCommand extends StoreCommand {
  @Option(names = "--prefix", paramLabel = "P", description = "Only keys that start with P.")
  Bytes prefix = Bytes.EMPTY;

  @Option(
      names = "--from",
      paramLabel = "TOKEN",
      defaultValue = "",
      description = "What has changed after that, as -w json has told it, instead of from now on.")
  String token = "";

  @Option(names = "--previous", description = "With -w json: the value there was before as well.")
  boolean previous;

  @Option(names = "--limit", paramLabel = "N", description = "Ends after N changes.")
  long limit = Long.MAX_VALUE;

  /** Hides the options of a local store. They are still parsed, so that the refusal can say why. */
  static final class NodesOnly implements IModelTransformer {
    @Override
    public CommandSpec transform(CommandSpec command) {
      for (String name : List.of("--data", "--engine", "--durability", "--set")) {
        OptionSpec option = command.findOption(name);
        command.remove(option).addOption(option.toBuilder().hidden(true).build());
      }
      return command;
    }
  }

  WatchCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  void check() {
    if (limit < 0) {
      throw new UsageException("--limit: " + limit + " (expected: >= 0)");
    }
    if (store.data != null) {
      throw new UsageException(
          "--data (expected: nodes: nobody else can write to a store that is open here)");
    }
  }

  @Override
  int run(OpenStore opened, Keyspace keyspace) throws IOException {
    WatchOptions options = WatchOptions.DEFAULT.from(token);
    Answers answers = answers();
    try (Watch watch =
        keyspace.watch(KeyRange.prefix(prefix), previous ? options.withPrevious() : options)) {
      Iterator<Change> changes = watch.iterator();
      for (long left = limit; left > 0 && !terminal().isBroken(); left--) {
        answers.change(changes.next());
      }
    }
    return 0;
  }
}
