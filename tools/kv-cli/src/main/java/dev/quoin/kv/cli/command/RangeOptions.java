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

  /** Returns the range, reading the keys in the notation that the command uses. */
  public KeyRange range(KeyCommand command) {
    Bytes lower = from == null ? null : command.parseKey(from);
    Bytes upper = to == null ? null : command.parseKey(to);
    KeyRange byPrefix = prefix == null ? KeyRange.all() : command.parsePrefix(prefix);
    Bytes first = byPrefix.from();
    Bytes end = byPrefix.to();
    if (lower != null && (first == null || lower.compareTo(first) > 0)) {
      first = lower;
    }
    if (upper != null && (end == null || upper.compareTo(end) < 0)) {
      end = upper;
    }
    return new KeyRange(first, end);
  }
}
