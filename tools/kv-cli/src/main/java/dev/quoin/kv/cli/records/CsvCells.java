package dev.quoin.kv.cli.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVRecord;
import org.apache.commons.csv.QuoteMode;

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

  private static final String NOT_A_NUMBER = "(?![-+]\\d++(\\.\\d++)?([eE][-+]?\\d++)?\\z)";

  /** Spreadsheets for East Asian languages accept these signs too. */
  private static final String FULL_WIDTH_SIGNS = characters(Bytes.utf8("－|＋|＝|＠"));

  private static final Pattern FORMULA = Pattern.compile(NOT_A_NUMBER + "'*+ *+[-+=@\t\r]");

  /** In stored dumps, a lone apostrophe before a {@link #RARE_FORMULA} is data. */
  private static final String RARE_GUARD = "'\\";

  /** A formula after a line feed, or with a full-width sign. */
  private static final Pattern RARE_FORMULA =
      Pattern.compile("('\\\\)*+( *+\n[ \n]*+[-+=@\t\r]|[ \n]*+(" + FULL_WIDTH_SIGNS + "))");

  /** A spreadsheet may also split a line at a semicolon or a tab, and find a formula after it. */
  private static final Pattern OTHER_SEPARATOR = Pattern.compile("[;\t]");

  private static final CSVFormat QUOTED = FORMAT.builder().setQuoteMode(QuoteMode.ALL).get();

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

  /** Appends the cell that a dump writes for a key or value. */
  static void print(Bytes field, StringBuilder row) throws IOException {
    String text = characters(field);
    String cell = guardOf(text) + text;
    (OTHER_SEPARATOR.matcher(cell).find() ? QUOTED : FORMAT).print(cell, row, row.isEmpty());
  }

  private static String guardOf(String text) {
    if (FORMULA.matcher(text).lookingAt()) {
      return "'";
    }
    return RARE_FORMULA.matcher(text).lookingAt() ? RARE_GUARD : "";
  }

  /** Removes the guard that {@link #print} adds. */
  static Bytes unguard(Bytes cell) {
    if (cell.isEmpty() || cell.byteAt(0) != '\'') {
      return cell;
    }
    String text = characters(cell);
    String guard = text.startsWith(RARE_GUARD) ? RARE_GUARD : "'";
    return guardOf(text.substring(guard.length())).equals(guard)
        ? cell.slice(guard.length(), cell.length())
        : cell;
  }

  private static String characters(Bytes bytes) {
    return new String(
        UnsafeBytes.array(bytes), UnsafeBytes.offset(bytes), bytes.length(), ISO_8859_1);
  }
}
