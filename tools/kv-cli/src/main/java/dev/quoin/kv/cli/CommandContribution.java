package dev.quoin.kv.cli;

/**
 * An additional top-level command of {@code kv}, discovered through {@link
 * java.util.ServiceLoader}. This keeps the libraries that the command needs out of this module's
 * dependencies.
 */
public interface CommandContribution {
  /** Returns the picocli-annotated command to add to {@code kv}. */
  Object command();
}
