package dev.quoin.kv.bench.regression;

import dev.quoin.kv.cli.BenchContribution;

/** Adds {@code kv bench regression} to the command. */
public final class RegressionContribution implements BenchContribution {
  /** For ServiceLoader. */
  public RegressionContribution() {}

  @Override
  public Object command() {
    return new RegressionCommand();
  }
}
