package dev.quoin.kv.cli.data;

import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.Usage;
import dev.quoin.kv.cli.command.KeyCommand;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.RangeOptions;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.internal.call.PagedCount;
import dev.quoin.kv.spi.message.Response;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "count", description = "Count keys by scanning them.")
public final class CountCommand extends KeyCommand {
  @Mixin RangeOptions keys = new RangeOptions();

  @Option(names = "--bytes", description = "Also show the total size of the keys and values.")
  boolean withBytes;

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
    Usage usage = withBytes ? usage(keyspace, range) : new Usage(count(keyspace, range), 0);
    if (usage.entries() == 0) {
      explainNoMatch(keys);
    }
    if (withBytes) {
      printer()
          .result(
              usage.entries() + "\t" + usage.bytes(),
              new TreeMap<>(Map.of("count", usage.entries(), "bytes", usage.bytes())));
    } else {
      printer().result(Long.toString(usage.entries()), Map.of("count", usage.entries()));
    }
    return 0;
  }

  /** Measures in one request, or by reading the entries in pages if that takes too long. */
  public static Usage usage(Keyspace keyspace, KeyRange range) {
    try {
      return keyspace.usage(range);
    } catch (KvException e) {
      if (!PagedCount.mayHelpAfter(e.code())) {
        throw e;
      }
    }
    long entries = 0;
    long bytes = 0;
    for (ScanIterator all = new ScanIterator(keyspace, Scan.range(range));
        all.hasNext();
        entries++) {
      Entry entry = all.next();
      bytes += entry.key().length() + entry.value().length();
    }
    return new Usage(entries, bytes);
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
