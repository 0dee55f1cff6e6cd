package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import java.util.Set;

/**
 * Follows the first records of a file that should have no header, to notice one. A title above it
 * reads as a record with an empty value. Not thread-safe.
 */
final class HeaderPlace {
  private static final int MAX_NAME_BYTES = 32;
  private static final Set<String> COMMON_NAMES =
      Set.of("key", "keys", "value", "values", "id", "name");

  private int recordsLeft = CsvLayout.MAX_HEAD_LINES;

  /** Takes the next record, and returns whether it has the place and the words of a header. */
  boolean isTakenBy(FileRecord record) {
    if (recordsLeft == 0) {
      return false;
    }
    recordsLeft = record.value().isEmpty() ? recordsLeft - 1 : 0;
    // In TSV, the names of further columns are part of the value.
    Bytes start = record.value().slice(0, Math.min(record.value().length(), MAX_NAME_BYTES));
    return isCommonName(record.key()) && isCommonName(Bytes.utf8(start.toUtf8().split("\t", 2)[0]));
  }

  private static boolean isCommonName(Bytes field) {
    return field.length() <= MAX_NAME_BYTES && COMMON_NAMES.contains(Columns.name(field).strip());
  }
}
