package dev.quoin.kv.bench.cluster;

import dev.quoin.kv.cli.BenchContribution;

/** Adds {@code kv bench watch} to the command. */
public final class WatchContribution implements BenchContribution {
  /** For ServiceLoader. */
  public WatchContribution() {}

  @Override
  public Object command() {
    return new WatchCommand();
  }
}
