package dev.quoin.kv.cli.records;

import static java.util.stream.Collectors.joining;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.internal.text.Escapes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.jspecify.annotations.Nullable;

/**
 * The separator and the columns of a CSV file, and the rows above its records: Excel's {@code sep=}
 * line, titles and the header.
 *
 * <p>A title is a row with one filled field, or prose with a space after each comma. Any other row
 * may be a record, so it ends the search for a header, and a {@code key,value} row below it is an
 * ordinary entry.
 *
 * @param header the names of the columns, or none if there is no header
 * @param skippedRows the number of rows above the records
 * @param warnings what the user must be told about the rows and columns that are not loaded
 */
record CsvLayout(
    CSVFormat format,
    Columns columns,
    List<Bytes> header,
    long skippedRows,
    List<String> warnings) {
  static final int MAX_HEAD_BYTES = 1 << 16;
  static final int MAX_HEAD_LINES = 20;

  static final Pattern SEPARATOR_LINE =
      Pattern.compile("(?i)[ \r\n]*+\"?sep=([,;|:\t])\"?(\r|\n|\\z)");

  private static final String SEPARATORS = ",;\t";

  /** Finds a separator that is not the punctuation of a sentence. */
  private static final Pattern NOT_PROSE = Pattern.compile("\t|[,;](?! )");

  /** Returns the layout of a file that starts with {@code head}, in which a character is a byte. */
  static CsvLayout of(String head) throws IOException {
    Matcher declared = SEPARATOR_LINE.matcher(head);
    boolean isDeclared = declared.lookingAt();
    long from = isDeclared ? declared.group().lines().count() : 0;
    String candidates = isDeclared ? declared.group(1) : SEPARATORS;
    for (int i = 0; i < candidates.length(); i++) {
      // Spaces around a field are data, unless the header has them too.
      for (boolean isPadded : List.of(false, true)) {
        CsvLayout found = findHeader(head, from, format(candidates.charAt(i), isPadded));
        if (found != null) {
          return found;
        }
      }
    }
    char separator = isDeclared ? candidates.charAt(0) : firstSeparator(head);
    return new CsvLayout(format(separator, false), Columns.DEFAULT, List.of(), from, List.of());
  }

  private static CSVFormat format(char separator, boolean isPadded) {
    return CsvCells.FORMAT
        .builder()
        .setDelimiter(separator)
        .setIgnoreSurroundingSpaces(isPadded)
        .get();
  }

  /** Returns the comma or the semicolon, whichever ends the first field. */
  private static char firstSeparator(String head) throws IOException {
    return firstFieldLength(head, ';') < firstFieldLength(head, ',') ? ';' : ',';
  }

  private static int firstFieldLength(String head, char separator) throws IOException {
    return rows(head, format(separator, false)).stream()
        .filter(row -> row.size() > 1 || !CsvCells.isBlank(row))
        .findFirst()
        .map(row -> row.get(0).length())
        .orElse(Integer.MAX_VALUE);
  }

  private static List<CSVRecord> rows(String head, CSVFormat format) throws IOException {
    List<CSVRecord> rows = new ArrayList<>();
    // The head may end within quotes.
    try (CSVParser parser = CSVParser.parse(head, format.builder().setLenientEof(true).get())) {
      parser.stream().limit(MAX_HEAD_LINES).forEach(rows::add);
    } catch (UncheckedIOException malformed) {
      // If this format is the right one, reading the records reports the row.
    }
    return rows;
  }

  private static @Nullable CsvLayout findHeader(String head, long from, CSVFormat format)
      throws IOException {
    String separator = format.getDelimiterString();
    List<String> warnings = new ArrayList<>();
    // A title keeps its spaces, which show that it is prose.
    List<CSVRecord> plain = rows(head, format(separator.charAt(0), false));
    List<CSVRecord> rows = rows(head, format);
    for (int i = (int) from; i < Math.min(plain.size(), rows.size()); i++) {
      if (CsvCells.isBlank(rows.get(i))) {
        continue;
      }
      List<Bytes> row = CsvCells.of(rows.get(i));
      // With another separator, such a row may be a record.
      boolean isAmbiguous = from == 0 && hasOtherSeparator(row.get(0), separator);
      Columns columns = isAmbiguous ? null : Columns.ofHeader(row);
      long line = 1 + head.substring(0, (int) rows.get(i).getCharacterPosition()).lines().count();
      if (columns != null) {
        if (separator.equals("\t") && from == 0) {
          warnings.add(
              "skipped line %s, a tab-separated header; to load every line as an entry, use --format tsv"
                  .formatted(line));
        }
        columns
            .ignored()
            .forEach(column ->
                warnings.add(
                    "ignored column %s, \"%s\"; only the columns key and value are loaded"
                        .formatted(column + 1, Escapes.of(row.get(column).toUtf8()))));
        return new CsvLayout(format, columns, row, i + 1L, warnings);
      }
      String title = title(CsvCells.of(plain.get(i)), separator, isAmbiguous);
      if (title == null) {
        return null;
      }
      warnings.add(
          "skipped line %s, \"%s\", as a title; if it is an entry, move it below the header"
              .formatted(line, Escapes.of(title)));
    }
    return null;
  }

  /** Returns the text of a title, or null if the row may be a record. */
  private static @Nullable String title(List<Bytes> row, String separator, boolean isAmbiguous) {
    List<Bytes> filled = row.stream().filter(field -> !field.isEmpty()).toList();
    if (filled.size() == 1 && !(isAmbiguous && row.size() == 1)) {
      return filled.get(0).toUtf8();
    }
    String text =
        row.stream().map(Bytes::toUtf8).collect(joining(separator)).replaceFirst("[,;\\s]++$", "");
    return NOT_PROSE.matcher(text).find() || text.lines().count() > 1 ? null : text;
  }

  private static boolean hasOtherSeparator(Bytes field, String separator) {
    return field
        .toUtf8()
        .chars()
        .anyMatch(c -> c != separator.charAt(0) && SEPARATORS.indexOf(c) >= 0);
  }
}
