package dev.quoin.kv.cli.data;

import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.cli.command.KeyCommand;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.RangeOptions;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.internal.call.PagedCount;
import dev.quoin.kv.spi.message.Response;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "count", description = "Count keys by scanning them.")
public final class CountCommand extends KeyCommand {
  @Mixin RangeOptions keys = new RangeOptions();

  private KeyRange range = KeyRange.all();

  CountCommand(Terminal terminal) {
    super(terminal);
    store.useReadOnly();
  }

  @Override
  protected void check() {
    range = keys.range(this);
  }

  @Override
  protected int run(OpenStore opened, Keyspace keyspace) throws IOException {
    long count = count(keyspace, range);
    if (count == 0) {
      explainNoMatch(keys);
    }
    printer().result(Long.toString(count), Map.of("count", count));
    return 0;
  }

  /** Counts in one request, or in pages if that takes too long. */
  static long count(Keyspace keyspace, KeyRange range) {
    try {
      return keyspace.count(range);
    } catch (KvException e) {
      if (!PagedCount.mayHelpAfter(e.code())) {
        throw e;
      }
    }
    PagedCount progress = new PagedCount(keyspace.name(), 0, range);
    while (!progress.isComplete()) {
      Page page = keyspace.scan(progress.request().scan());
      progress = progress.plus(new Response.Page(page.entries(), page.next() != null));
    }
    return progress.keys();
  }
}
