package dev.quoin.kv.cli.data;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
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
  private static final int PAGE_BYTES = 64 << 10;

  @Mixin RangeOptions keys = new RangeOptions();

  CountCommand(Terminal terminal) {
    super(terminal);
    store.allowReadOnly();
  }

  @Override
  protected int run(OpenStore opened, Keyspace keyspace) throws IOException {
    long count = count(keyspace, keys.range());
    printer().result(Long.toString(count), Map.of("count", count));
    return 0;
  }

  /** Counts in one request, or in pages if that takes too long. */
  static long count(Keyspace keyspace, KeyRange range) {
    try {
      return keyspace.count(range);
    } catch (KvException e) {
      // A cluster reports a shard that responds too late as unavailable.
      if (e.code() != ErrorCode.DEADLINE_EXCEEDED && e.code() != ErrorCode.UNAVAILABLE) {
        throw e;
      }
    }
    long count = 0;
    Scan rest = Scan.range(range).keysOnly().pageBytes(PAGE_BYTES);
    while (rest != null) {
      Page page = keyspace.scan(rest);
      count += page.entries().size();
      rest = page.next();
    }
    return count;
  }
}
