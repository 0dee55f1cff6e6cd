package dev.quoin.kv.cli.command;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Prints rows as tab-separated values, as JSON objects or as an aligned table. Table rows are
 * buffered until {@link #end}.
 */
public final class RowPrinter {
  private final OutputFormat format;
  private final Terminal terminal;
  private final List<String> columns;
  private final List<List<Object>> rows = new ArrayList<>();

  /** A value that needs attention. It is printed in red on a terminal. */
  public record Alarm(Object value) {
    @Override
    public String toString() {
      return value.toString();
    }
  }

  public RowPrinter(OutputFormat format, Terminal terminal, String... columns) {
    this.format = format;
    this.terminal = terminal;
    this.columns = List.of(columns);
  }

  /** Adds a row with one value per column. */
  public void add(Object... values) throws IOException {
    if (format == OutputFormat.JSON) {
      Map<String, Object> fields = new LinkedHashMap<>();
      for (int i = 0; i < values.length; i++) {
        fields.put(columns.get(i), values[i]);
      }
      ResultPrinter.of(format, terminal.out()).result("", fields);
    } else if (format == OutputFormat.SIMPLE) {
      terminal.out().println(Stream.of(values).map(Object::toString).collect(joining("\t")));
    } else {
      rows.add(List.of(values));
    }
  }

  /** Prints the buffered table. Does nothing for the other formats. */
  public void end() {
    if (format != OutputFormat.TABLE) {
      return;
    }
    int[] widths = columns.stream().mapToInt(String::length).toArray();
    for (List<Object> row : rows) {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], row.get(i).toString().length());
      }
    }
    print(List.copyOf(columns), widths);
    rows.forEach(row -> print(row, widths));
  }

  /** Prints a row, aligning numbers to the right and text to the left. */
  private void print(List<?> row, int[] widths) {
    PrintStream out = terminal.out();
    for (int i = 0; i < widths.length; i++) {
      String text = row.get(i).toString();
      String blank = " ".repeat(widths[i] - text.length());
      boolean right = !rows.isEmpty() && rows.get(0).get(i) instanceof Number;
      boolean last = i == widths.length - 1;
      out.print(right ? blank : "");
      if (row.get(i) instanceof Alarm) {
        terminal.alarm(text);
      } else {
        out.print(text);
      }
      out.print(last ? System.lineSeparator() : right ? "  " : blank + "  ");
    }
  }
}
