package dev.quoin.kv.cli;

/**
 * A subcommand of {@code kv bench}, discovered through {@link java.util.ServiceLoader}. This keeps
 * the libraries that benchmarks need out of this module's dependencies.
 */
public interface BenchContribution {
  /** Returns the picocli-annotated command to add to {@code kv bench}. */
  Object command();
}
