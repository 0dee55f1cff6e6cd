package dev.quoin.kv.cli.command;

/** The output format selected by {@code -w}. */
public enum OutputFormat {
  /** Raw bytes: a value by itself, or an entry as {@code key<TAB>value}. */
  SIMPLE,
  /** One JSON object per line. */
  JSON,
  /** Aligned columns with a header. */
  TABLE
}
