package dev.quoin.kv.bench.engines;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.bench.run.ResultJson;
import dev.quoin.kv.spi.storage.Durability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Generates the engine table and the chart of the manual from the saved results, and checks that
 * the manual has them. With {@code -Dquoin.manual.write=true}, it updates the manual instead.
 */
class ManualTest {
  private static final Path DOCS = Path.of("../docs");
  private static final Path PAGE = DOCS.resolve("reference/performance.md");
  private static final boolean WRITE = Boolean.getBoolean("quoin.manual.write");

  private static Summary summary() throws IOException {
    String json = Files.readString(DOCS.resolve("results/engines.json"));
    String array = json.substring(json.indexOf("\"measurements\""), json.indexOf("\"medians\""));
    List<Result> results = new ArrayList<>();
    for (Matcher object = Pattern.compile("\\{[^}]*}").matcher(array); object.find(); ) {
      results.add(ResultJson.parse(object.group()));
    }
    return Summary.of(results, 1024, Durability.BUFFERED, false);
  }

  private static void expect(Path file, String content) throws IOException {
    if (WRITE) {
      Files.writeString(file, content);
    }
    assertThat(Files.readString(file))
        .as("%s; update it with -Dquoin.manual.write=true", file)
        .isEqualTo(content);
  }

  @Test
  void performancePageHasTheTableOfTheSavedResults() throws Exception {
    List<List<String>> rows = summary().table();
    List<String> lines = new ArrayList<>();
    rows.forEach(
        row ->
            lines.add(
                ("| " + String.join(" | ", row) + " |").replaceAll(" +", " ").replace("*", "\\*")));
    lines.add(1, "|---".repeat(rows.get(0).size()) + "|");
    String page = Files.readString(PAGE);
    Matcher table =
        Pattern.compile("(?<=<!-- Generated from engines.json -->\n\n)(\\|.*\n)+").matcher(page);

    assertThat(table.find()).isTrue();
    expect(PAGE, table.replaceFirst(Matcher.quoteReplacement(String.join("\n", lines) + "\n")));
  }

  @Test
  void chartShowsTheSavedResults() throws Exception {
    expect(
        DOCS.resolve("images/engines.svg"),
        SvgChart.render(EngineReport.title(1024, Durability.BUFFERED), summary()));
  }

  @Test
  void readmeQuotesTheSavedResults() throws Exception {
    Map<String, String> mmap = new HashMap<>();
    for (Summary.Line line : summary().lines()) {
      mmap.put(line.title(), Numbers.count(line.cells().get(0).median()));
    }
    assertThat(Files.readString(Path.of("../README.md")).replaceAll("\\s+", " "))
        .contains(
            "mmap engine does %s puts and %s gets per second"
                .formatted(mmap.get("put, random order"), mmap.get("get")));
  }
}
