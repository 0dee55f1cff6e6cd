package dev.quoin.kv.cli;

/** The output format selected by {@code -w}. */
enum OutputFormat {
  /** Raw bytes: a value by itself, or an entry as {@code key<TAB>value}. */
  SIMPLE,
  /** One JSON object per line. */
  JSON,
  /** Aligned columns with a header. */
  TABLE
}
