package dev.quoin.kv.cli.records;

import dev.quoin.kv.cli.command.TextInput;
import dev.quoin.kv.cli.command.UsageException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads the records of a file, and reports a malformed one with its line. Not thread-safe. */
abstract class RecordReader {
  private final boolean isFormatChosen;
  private final Consumer<String> warnings;
  private boolean hasDoubted;

  RecordReader(boolean isFormatChosen, Consumer<String> warnings) {
    this.isFormatChosen = isFormatChosen;
    this.warnings = warnings;
  }

  /**
   * Opens input in UTF-8, or in UTF-16 with a byte-order mark.
   *
   * @param isFormatChosen whether the user has named the format, and so takes the file as it is
   */
  static RecordReader of(
      InputStream in, RecordFormat format, boolean isFormatChosen, Consumer<String> warnings)
      throws IOException {
    InputStream text = TextInput.utf8(in);
    return format == RecordFormat.CSV
        ? new CsvRecords(text, isFormatChosen, warnings)
        : new LineRecords(text, format, isFormatChosen, warnings);
  }

  /** Returns the next record, or null at the end. */
  final @Nullable FileRecord next() throws IOException {
    try {
      return parseNext();
    } catch (UsageException e) {
      throw withLineNumber(e);
    }
  }

  abstract @Nullable FileRecord parseNext() throws IOException;

  /** Returns the line on which the latest record begins. */
  abstract long line();

  final UsageException withLineNumber(UsageException failure) {
    return new UsageException("line " + line() + ": " + failure.getMessage());
  }

  /**
   * Rejects a record that the format allows but the user probably does not mean, unless the user
   * has chosen the format.
   */
  final void doubt(RecordFormat format, String finding, String remedy) {
    if (!isFormatChosen) {
      throw new UsageException(
          "%s; %s, or pass --format %s to load it as it is"
              .formatted(finding, remedy, format.name().toLowerCase(Locale.ROOT)));
    }
    mention(finding);
  }

  /** Warns of the first record that is loaded as it is although that may be a mistake. */
  final void mention(String finding) {
    if (!hasDoubted) {
      hasDoubted = true;
      warnings.accept("line %s: %s; it is loaded as it is".formatted(line(), finding));
    }
  }
}
