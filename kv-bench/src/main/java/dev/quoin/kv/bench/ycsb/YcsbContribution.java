package dev.quoin.kv.bench.ycsb;

import dev.quoin.kv.cli.BenchContribution;

/** Adds {@code kv bench ycsb} to the command. */
public final class YcsbContribution implements BenchContribution {
  /** For ServiceLoader. */
  public YcsbContribution() {}

  @Override
  public Object command() {
    return new YcsbCommand();
  }
}
