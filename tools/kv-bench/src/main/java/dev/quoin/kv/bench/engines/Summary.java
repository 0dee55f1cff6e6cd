package dev.quoin.kv.bench.engines;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The table that compares the contenders at one value size and durability.
 *
 * @param contenders the column headings, with an asterisk if the contender has a caveat
 */
record Summary(List<String> contenders, List<Line> lines) {
  /** Returns the headings, and one row per line. */
  List<List<String>> table() {
    List<List<String>> rows = new ArrayList<>(List.of(row("workload", "unit", contenders, "best")));
    for (Line line : lines) {
      List<String> cells = line.cells().stream().map(Cell::text).toList();
      rows.add(row(line.title(), line.unit(), cells, line.verdict()));
    }
    return rows;
  }

  private static List<String> row(String title, String unit, List<String> cells, String verdict) {
    return Stream.of(List.of(title, unit), cells, List.of(verdict)).flatMap(List::stream).toList();
  }
}
