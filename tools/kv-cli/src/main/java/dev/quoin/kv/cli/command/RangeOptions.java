package dev.quoin.kv.cli.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that select a key range. */
public final class RangeOptions {
  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "Include only keys that start with PREFIX.")
  @Nullable Bytes prefix;

  @Option(names = "--from", paramLabel = "KEY", description = "Start at KEY (inclusive).")
  @Nullable Bytes from;

  @Option(names = "--to", paramLabel = "KEY", description = "Stop at KEY (exclusive).")
  @Nullable Bytes to;

  public KeyRange range() {
    KeyRange byPrefix = prefix == null ? KeyRange.all() : KeyRange.prefix(prefix);
    Bytes first = byPrefix.from();
    Bytes end = byPrefix.to();
    if (from != null && (first == null || from.compareTo(first) > 0)) {
      first = from;
    }
    if (to != null && (end == null || to.compareTo(end) < 0)) {
      end = to;
    }
    return new KeyRange(first, end);
  }
}
