package dev.quoin.kv.bench.engines;

import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.bench.run.Rates;
import java.util.ArrayList;
import java.util.List;

/** The table of what each engine costs over the bare library that it is built on. */
final class Overhead {
  static final String TITLE = "time per operation, relative to the bare library";

  private record Pair(String engine, String library) {}

  private Overhead() {}

  /**
   * Returns the headings and one row for each engine that was measured with its library, or no rows
   * if there is none.
   *
   * @param lmdbMatches whether {@code lmdb} flushes only when raw LMDB does. Otherwise {@code
   *     lmdb-fast} is compared
   */
  static List<List<String>> table(Summary summary, boolean lmdbMatches) {
    List<Line> lines = summary.lines().stream().filter(Line::higherIsBetter).toList();
    List<List<String>> rows = new ArrayList<>();
    for (Pair pair :
        List.of(
            new Pair("rocks", "rocksdb-raw"),
            new Pair(lmdbMatches ? "lmdb" : "lmdb-fast", "lmdb-raw"))) {
      List<Rates> ratios =
          lines.stream()
              .map(line -> line.lead(cell(line, pair.library()), cell(line, pair.engine())))
              .toList();
      if (ratios.stream().anyMatch(rates -> !Double.isNaN(rates.ratio()))) {
        List<String> row = new ArrayList<>(List.of(pair.engine()));
        ratios.forEach(ratio -> row.add(Numbers.ratio(ratio)));
        rows.add(row);
      }
    }
    if (!rows.isEmpty()) {
      List<String> headings = new ArrayList<>(List.of("engine"));
      lines.forEach(line -> headings.add(line.title()));
      rows.add(0, headings);
    }
    return rows;
  }

  private static Cell cell(Line line, String contender) {
    return line.cells().stream()
        .filter(cell -> cell.contender().replace("*", "").equals(contender))
        .findFirst()
        .orElse(Cell.of(contender, line.metric(), List.of(), false));
  }
}
