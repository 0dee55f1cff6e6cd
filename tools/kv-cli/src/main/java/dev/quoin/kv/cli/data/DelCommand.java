package dev.quoin.kv.cli.data;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.cli.command.Confirmation;
import dev.quoin.kv.cli.command.KeyCommand;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.UsageException;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "del", description = "Delete a key, or all keys with a prefix.")
public final class DelCommand extends KeyCommand {
  @Parameters(index = "0", paramLabel = "KEY", description = "Key to delete.")
  Bytes key = Bytes.EMPTY;

  @Option(
      names = "--prefix",
      description =
          "Delete all keys that start with KEY. Says how many match, and asks for confirmation.")
  boolean isPrefix;

  @Option(names = "--yes", description = "Do not ask for confirmation with --prefix.")
  boolean yes;

  private KeyRange range = KeyRange.all();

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
    if (!isPrefix) {
      key = parseKey(key);
    } else if (acknowledgement != null) {
      throw new UsageException("--ack applies to one key; omit it with --prefix");
    } else if (key.isEmpty()) {
      throw new UsageException(
          "the prefix is empty, and would match every key; to delete them all, use: kv keyspace drop");
    } else {
      range = parsePrefix(key);
    }
  }

  @Override
  protected int run(OpenStore opened, Keyspace keyspace) throws IOException {
    if (isPrefix) {
      return deletePrefix(keyspace);
    }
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

  private int deletePrefix(Keyspace keyspace) throws IOException {
    long count = yes ? 0 : CountCommand.count(keyspace, range);
    if (count > 0) {
      Confirmation.require(
          terminal(),
          "Delete %s %s from keyspace %s?"
              .formatted(count, count == 1 ? "entry" : "entries", keyspace.name()),
          "nothing was deleted");
    }
    long deleted = yes || count > 0 ? keyspace.deleteRange(range) : 0;
    if (deleted == 0) {
      explainNoMatch(key);
    }
    printer().result(Long.toString(deleted), Map.of("deleted", deleted));
    return 0;
  }
}
