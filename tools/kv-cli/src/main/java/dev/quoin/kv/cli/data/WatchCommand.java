package dev.quoin.kv.cli.data;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.cli.command.KeyCommand;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.ResultPrinter;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.UsageException;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

@Command(
    name = "watch",
    description = "Stream changes to keys until interrupted.",
    modelTransformer = WatchCommand.NodesOnly.class)
public final class WatchCommand extends KeyCommand {
  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "Watch only keys that start with PREFIX.")
  Bytes prefix = Bytes.EMPTY;

  @Option(
      names = "--from",
      paramLabel = "TOKEN",
      defaultValue = "",
      description =
          "Resume after the change with this token, as printed by -w json (default: watch new"
              + " changes only).")
  String token = "";

  @Option(names = "--previous", description = "Include the previous value in -w json output.")
  boolean previous;

  @Option(names = "--limit", paramLabel = "N", description = "Exit after N changes.")
  long limit = Long.MAX_VALUE;

  /**
   * Hides the local store options from the help. They are still parsed, so that the error message
   * can explain why they do not apply.
   */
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

  private KeyRange range = KeyRange.all();

  WatchCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  protected void check() {
    range = parsePrefix(prefix);
    if (limit < 0) {
      throw new UsageException("--limit: " + limit + " (expected: >= 0)");
    }
    if (store.data != null) {
      throw new UsageException(
          "watch does not support --data, because no other process can write to a store that is"
              + " open here; use --endpoints");
    }
  }

  @Override
  protected int run(OpenStore opened, Keyspace keyspace) throws IOException {
    WatchOptions options = WatchOptions.DEFAULT.from(token);
    ResultPrinter printer = printer();
    try (Watch watch = keyspace.watch(range, previous ? options.withPrevious() : options)) {
      Iterator<Change> changes = watch.iterator();
      for (long left = limit; left > 0 && !terminal().isOutputBroken(); left--) {
        printer.change(changes.next());
      }
    }
    return 0;
  }
}
