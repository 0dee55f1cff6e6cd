package dev.quoin.kv.cli.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.quoin.kv.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The lines above the header of a CSV file: titles, blank rows and Excel's {@code sep=} line.
 *
 * <p>A title is a row with one filled field, or prose with a space after each comma. Any other row
 * may be a record, so it ends the search for a header, and a {@code key,value} row below it is an
 * ordinary entry.
 *
 * @param lines the number of lines above the header
 * @param separator the separator of the header
 * @param warnings what the user must be told about the skipped lines
 */
record CsvPreamble(int lines, int separator, List<String> warnings) {
  /** The preamble of a file in which no header was found. */
  static final CsvPreamble NONE = new CsvPreamble(0, CsvRows.UNKNOWN_SEPARATOR, List.of());

  static final int MAX_HEAD_BYTES = 1 << 16;
  private static final int MAX_HEAD_LINES = 20;
  private static final String SEPARATORS = ",;\t";

  /** Finds a separator that is not the punctuation of a sentence. */
  private static final Pattern NOT_PROSE = Pattern.compile("\t|[,;](?! )");

  /** Reads the start of a file, in which {@link #of} looks for the header. */
  static byte[] readHead(InputStream in) throws IOException {
    ByteArrayOutputStream head = new ByteArrayOutputStream();
    int lines = 0;
    while (lines < MAX_HEAD_LINES && head.size() < MAX_HEAD_BYTES) {
      int next = in.read();
      if (next < 0) {
        break;
      }
      head.write(next);
      lines += next == '\n' ? 1 : 0;
    }
    return head.toByteArray();
  }

  /** Returns the preamble of a file that starts with {@code head}, or {@link #NONE}. */
  static CsvPreamble of(byte[] head) {
    List<String> lines = List.of(new String(head, ISO_8859_1).split("\n", -1));
    if (head.length == MAX_HEAD_BYTES) {
      // The last line is incomplete.
      lines = lines.subList(0, lines.size() - 1);
    }
    int first = 0;
    while (first < lines.size() && lines.get(first).isBlank()) {
      first++;
    }
    Matcher declared =
        CsvRecords.SEPARATOR_LINE.matcher(first < lines.size() ? lines.get(first) : "");
    boolean isDeclared = declared.matches();
    String candidates = isDeclared ? declared.group(1) : SEPARATORS;
    for (int i = 0; i < candidates.length(); i++) {
      CsvPreamble found = find(lines, isDeclared ? first + 1 : 0, candidates.charAt(i), isDeclared);
      if (found != null) {
        return found;
      }
    }
    return NONE;
  }

  /** Returns whether a line of TSV would be read as a title or a header at the top of a file. */
  static boolean mayStartWith(Bytes tsvLine) {
    List<Bytes> row = new CsvRows('\t').addPossibleHeader(tsvLine.toByteArray(), tsvLine.length());
    return row == null || filled(row).size() == 1 || Columns.ofHeader(row) != null;
  }

  private static @Nullable CsvPreamble find(
      List<String> lines, int from, char separator, boolean isDeclared) {
    CsvRows rows = new CsvRows(separator);
    List<String> warnings = new ArrayList<>();
    int start = from;
    for (int i = from; i < lines.size(); i++) {
      start = rows.isOpen() ? start : i;
      byte[] line = lines.get(i).getBytes(ISO_8859_1);
      List<Bytes> row = rows.addPossibleHeader(line, line.length);
      if (row == null) {
        continue;
      }
      // With another separator, such a row may be a record.
      boolean isAmbiguous = !isDeclared && hasOtherSeparator(row.get(0), separator);
      if (!isAmbiguous && Columns.ofHeader(row) != null) {
        if (separator == '\t' && !isDeclared) {
          warnings.add(
              "skipped line %s, a tab-separated header; to load every line as an entry, use --format tsv"
                  .formatted(start + 1));
        }
        return new CsvPreamble(start, separator, List.copyOf(warnings));
      }
      List<Bytes> filled = filled(row);
      boolean mayBeRecord = filled.size() > 1 || (isAmbiguous && row.size() == 1);
      String title = mayBeRecord ? prose(line) : filled.get(0).toUtf8();
      if (title == null || (mayBeRecord && start < i)) {
        return null;
      }
      warnings.add(
          "skipped line %s, \"%s\", as a title; if it is an entry, move it below the header"
              .formatted(start + 1, title.replaceAll("\\R", " ")));
    }
    return null;
  }

  /** Returns a line without its empty trailing fields, or null unless it reads as prose. */
  private static @Nullable String prose(byte[] line) {
    String text = Bytes.copyOf(line).toUtf8().replaceFirst("[,;\\s]++$", "");
    return NOT_PROSE.matcher(text).find() ? null : text;
  }

  private static List<Bytes> filled(List<Bytes> row) {
    return row.stream().filter(field -> !field.isEmpty()).toList();
  }

  private static boolean hasOtherSeparator(Bytes field, char separator) {
    return field.toUtf8().chars().anyMatch(c -> c != separator && SEPARATORS.indexOf(c) >= 0);
  }
}
