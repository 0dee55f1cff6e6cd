package dev.quoin.kv.bench.cluster;

import dev.quoin.kv.cli.BenchContribution;

/** Adds {@code kv bench backup} to the command. */
public final class BackupContribution implements BenchContribution {
  /** For ServiceLoader. */
  public BackupContribution() {}

  @Override
  public Object command() {
    return new BackupCommand();
  }
}
