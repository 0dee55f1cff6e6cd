package dev.quoin.kv.bench.engines;

import dev.quoin.kv.bench.report.Numbers;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Result;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleUnaryOperator;

/**
 * Renders the throughput and the p99 of a mix over time as a self-contained SVG chart, with one
 * line for each contender. The scales are logarithmic, because stores differ by large factors.
 */
final class Timelines {
  private static final int WIDTH = 972;
  private static final int LEFT = 70;
  private static final int PLOT_WIDTH = 740;
  private static final int PLOT_HEIGHT = 200;
  private static final int PANEL_HEIGHT = PLOT_HEIGHT + 64;
  private static final int TITLE = 64;
  private static final int LEGEND_STEP = 20;
  private static final int MAX_TIME_TICKS = 10;
  private static final double[] TIME_STEPS = {
    0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 30, 60, 120, 300, 600, 1_800, 3_600, 14_400, 86_400
  };

  /** Okabe and Ito's colors, which people with color blindness can tell apart. */
  private static final List<String> COLORS =
      List.of("#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9", "#888888");

  private final Map<String, List<Result>> lines;
  private final double seconds;
  private final StringBuilder svg;

  private Timelines(String title, Map<String, List<Result>> lines) {
    this.lines = lines;
    this.seconds = values(Metric.ELAPSED).getMax();
    this.svg =
        SvgChart.begin(
            WIDTH,
            TITLE + Math.max(2 * PANEL_HEIGHT, (lines.size() + 2) * LEGEND_STEP),
            title,
            "Each store's round with the median throughput. A call counts when it ends. The scales are logarithmic.");
  }

  /** Renders the points of each contender, of which there must be at least one. */
  static String render(String title, Map<String, List<Result>> lines) {
    Timelines chart = new Timelines(title, lines);
    chart.panel(TITLE, "throughput · ops/s", Metric.RATE);
    chart.panel(TITLE + PANEL_HEIGHT, "p99 · µs, less is better", Metric.P99);
    chart.legend();
    return chart.svg.append("</svg>\n").toString();
  }

  private DoubleSummaryStatistics values(Metric metric) {
    return lines.values().stream()
        .flatMap(List::stream)
        .mapToDouble(point -> point.get(metric))
        .filter(value -> value > 0)
        .summaryStatistics();
  }

  private void panel(int y, String title, Metric metric) {
    SvgChart.text(svg, "panel", SvgChart.GAP, y + 14, title);
    DoubleSummaryStatistics values = values(metric);
    if (values.getCount() == 0) {
      return;
    }
    // The margin keeps a level line off the frame, and leaves the bottom to intervals without
    // calls.
    double low = Math.floor(Math.log10(values.getMin() / 1.2));
    double high = Math.ceil(Math.log10(values.getMax() * 1.05));
    int bottom = y + 30 + PLOT_HEIGHT;
    DoubleUnaryOperator height =
        value -> bottom - PLOT_HEIGHT * Math.max(0, Math.log10(value) - low) / (high - low);
    for (double power = low; power <= high; power++) {
      for (int factor : high - low > 3 || power == high ? new int[] {1} : new int[] {1, 2, 5}) {
        double value = factor * Math.pow(10, power);
        long at = Math.round(height.applyAsDouble(value));
        grid(LEFT, at, LEFT + PLOT_WIDTH, at);
        SvgChart.text(svg, "sub name", LEFT - 8, at + 4, tick(Numbers.count(value)));
      }
    }
    timeAxis(bottom);
    int number = 0;
    for (List<Result> points : lines.values()) {
      StringBuilder path = new StringBuilder();
      for (Result point : points) {
        // An interval without calls has no p99, and the next shows how long they have waited.
        if (!Double.isNaN(point.get(metric))) {
          path.append(
              String.format(
                  Locale.ROOT,
                  "%.1f,%.1f ",
                  x(point.get(Metric.ELAPSED)),
                  height.applyAsDouble(point.get(metric))));
        }
      }
      line(number++, path.toString().strip());
    }
  }

  private void timeAxis(int bottom) {
    int index = 0;
    while (seconds / TIME_STEPS[index] > MAX_TIME_TICKS && index + 1 < TIME_STEPS.length) {
      index++;
    }
    double step = TIME_STEPS[index];
    for (int i = 0; i * step <= seconds * 1.001; i++) {
      long at = Math.round(x(i * step));
      grid(at, bottom - PLOT_HEIGHT, at, bottom);
      String time =
          step < 60
              ? tick(Numbers.digits(i * step)) + " s"
              : tick(Numbers.digits(i * step / 60)) + " min";
      SvgChart.text(svg, "sub middle", at, bottom + 16, time);
    }
  }

  /** Removes the zeros that end a fraction. */
  private static String tick(String number) {
    return number.replaceFirst("(\\.\\d*?)0+(\\D?)$", "$1$2").replaceFirst("\\.(\\D?)$", "$1");
  }

  private double x(double elapsed) {
    return LEFT + PLOT_WIDTH * elapsed / seconds;
  }

  private void legend() {
    int x = LEFT + PLOT_WIDTH + 20;
    int number = 0;
    for (String contender : lines.keySet()) {
      int y = TITLE + 36 + number * LEGEND_STEP;
      line(number++, "%s,%s %s,%s".formatted(x, y, x + 20, y));
      SvgChart.text(svg, "", x + 26, y + 4, contender);
    }
  }

  private void grid(long x1, long y1, long x2, long y2) {
    svg.append("<path class=\"grid\" d=\"M%s %sL%s %s\"/>\n".formatted(x1, y1, x2, y2));
  }

  private void line(int number, String points) {
    svg.append(
        "<polyline points=\"%s\" stroke=\"%s\" stroke-dasharray=\"%s\"/>\n"
            .formatted(
                points,
                COLORS.get(number % COLORS.size()),
                number < COLORS.size() ? "none" : "6 3"));
  }
}
