package dev.quoin.kv.cli.data;

import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.cli.command.KeyCommand;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.RangeOptions;
import dev.quoin.kv.cli.command.ResultPrinter;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.UsageException;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "scan", description = "Print entries in key order.")
public final class ScanCommand extends KeyCommand {
  @Mixin RangeOptions keys = new RangeOptions();

  @Option(names = "--limit", paramLabel = "N", description = "Print at most N entries.")
  long limit = Long.MAX_VALUE;

  @Option(names = "--reverse", description = "Scan in descending key order.")
  boolean reverse;

  @Option(names = "--keys-only", description = "Print keys without their values.")
  boolean keysOnly;

  private KeyRange range = KeyRange.all();

  ScanCommand(Terminal terminal) {
    super(terminal);
    store.useReadOnly();
  }

  @Override
  protected void check() {
    range = keys.range(this);
    if (limit < 0) {
      throw new UsageException("--limit: " + limit + " (expected: >= 0)");
    }
  }

  @Override
  protected int run(OpenStore opened, Keyspace keyspace) throws IOException {
    Scan scan = Scan.range(range).limit(limit);
    scan = reverse ? scan.reversed() : scan;
    scan = keysOnly ? scan.keysOnly() : scan;
    ResultPrinter printer = printer();
    ScanIterator entries = new ScanIterator(keyspace, scan);
    long printed = 0;
    while (entries.hasNext()) {
      printer.entry(entries.next(), keysOnly);
      if (++printed % 1024 == 0 && terminal().isOutputBroken()) {
        return 0;
      }
    }
    if (printed == 0 && limit > 0) {
      explainNoMatch(keys);
    }
    printer.end();
    return 0;
  }
}
