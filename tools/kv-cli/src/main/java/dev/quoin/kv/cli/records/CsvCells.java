package dev.quoin.kv.cli.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVRecord;

/**
 * Converts between bytes and the cells of CSV. The parser and the printer see one character for
 * each byte, so they change none.
 *
 * <p>A spreadsheet runs a cell that begins like a formula, even in quotes. A dump therefore puts an
 * apostrophe before it. A cell that already has apostrophes there gets one more, so that a load can
 * always remove one.
 */
final class CsvCells {
  static final CSVFormat FORMAT = CSVFormat.RFC4180.builder().setRecordSeparator('\n').get();

  /** The first line of a dump. Only a file that begins with it has such apostrophes. */
  static final String DUMP_HEADER = "key,value";

  private static final Pattern FORMULA =
      Pattern.compile("(?![-+]\\d++(\\.\\d++)?([eE][-+]?\\d++)?\\z)'*+ *+[-+=@\t\r]");

  private CsvCells() {}

  static List<Bytes> of(CSVRecord row) {
    List<Bytes> cells = new ArrayList<>(row.size());
    for (String cell : row.values()) {
      cells.add(UnsafeBytes.wrap(cell.getBytes(ISO_8859_1)));
    }
    return cells;
  }

  /** Returns whether a row is an empty line, or an empty row of a spreadsheet. */
  static boolean isBlank(CSVRecord row) {
    return row.size() == 1 ? row.get(0).isBlank() : row.stream().allMatch(String::isEmpty);
  }

  /** Returns the cell that a dump writes for a key or value. */
  static String guard(Bytes field) {
    String cell = characters(field);
    return FORMULA.matcher(cell).lookingAt() ? "'" + cell : cell;
  }

  /** Reverses {@link #guard}. */
  static Bytes unguard(Bytes cell) {
    if (cell.isEmpty() || cell.byteAt(0) != '\'') {
      return cell;
    }
    Bytes field = cell.slice(1, cell.length());
    return FORMULA.matcher(characters(field)).lookingAt() ? field : cell;
  }

  private static String characters(Bytes bytes) {
    return new String(
        UnsafeBytes.array(bytes), UnsafeBytes.offset(bytes), bytes.length(), ISO_8859_1);
  }
}
