package dev.quoin.kv.bench.engines;

import dev.quoin.kv.bench.report.Html;
import java.util.List;

/**
 * Renders a summary as a self-contained SVG bar chart with one panel per line. Bars show medians,
 * and whiskers the range of the rounds. The chart has colors for light and dark pages.
 */
final class SvgChart {
  private static final int COLUMNS = 3;
  private static final int PANEL_WIDTH = 300;
  private static final int NAME_WIDTH = 92;
  private static final int VALUE_WIDTH = 48;
  private static final int BAR = 16;
  private static final int STEP = 21;
  private static final int PANEL_HEADER = 30;
  static final int GAP = 18;
  private static final int TITLE = 46;

  private static final String STYLE =
      """
      <style>
      svg { background: #ffffff; }
      text { font: 12px system-ui, -apple-system, 'Segoe UI', sans-serif; fill: #24292f; }
      .title { font-size: 16px; font-weight: 600; }
      .sub { fill: #57606a; }
      .panel { font-size: 13px; font-weight: 600; }
      .name { text-anchor: end; }
      .middle { text-anchor: middle; }
      .grid { stroke: #8884; }
      polyline { fill: none; stroke-width: 1.8; stroke-linejoin: round; }
      .best { fill: #0969da; }
      .other { fill: #afb8c1; }
      line { stroke: #24292f; }
      @media (prefers-color-scheme: dark) {
        svg { background: #0d1117; }
        text { fill: #e6edf3; }
        .sub { fill: #9198a1; }
        line { stroke: #e6edf3; }
        .best { fill: #4493f8; }
        .other { fill: #57606a; }
      }
      </style>
      """;

  private SvgChart() {}

  static String render(String conditions, Summary summary) {
    List<Line> lines = summary.lines().stream().filter(line -> !line.ranking().isEmpty()).toList();
    int panelHeight = PANEL_HEADER + summary.contenders().size() * STEP + GAP;
    int width = COLUMNS * (PANEL_WIDTH + GAP) + GAP;
    int height = TITLE + GAP + Math.ceilDiv(lines.size(), COLUMNS) * panelHeight;
    StringBuilder svg =
        begin(
            width,
            height,
            "Storage engines: " + conditions,
            "Medians, with the range of the rounds. Blue: the best, or not clearly worse. *: not Kv with default settings, or not persistent.");
    for (int i = 0; i < lines.size(); i++) {
      panel(
          svg,
          GAP + i % COLUMNS * (PANEL_WIDTH + GAP),
          TITLE + GAP + i / COLUMNS * panelHeight,
          lines.get(i));
    }
    return svg.append("</svg>\n").toString();
  }

  /** Returns the beginning of a chart, with its styles and titles. */
  static StringBuilder begin(int width, int height, String title, String subtitle) {
    StringBuilder svg = new StringBuilder();
    svg.append(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %1$s %2$s\" width=\"%1$s\" height=\"%2$s\" role=\"img\" aria-label=\"%3$s\">\n"
            .formatted(width, height, Html.escape(title)));
    svg.append(STYLE);
    text(svg, "title", GAP, 26, title);
    text(svg, "sub", GAP, 45, subtitle);
    return svg;
  }

  private static void panel(StringBuilder svg, int x, int y, Line line) {
    String unit = line.unit() + (line.higherIsBetter() ? "" : ", less is better");
    text(svg, "panel", x, y + 14, line.title() + " · " + unit);
    double longest = line.ranking().stream().mapToDouble(Cell::max).max().orElseThrow();
    double scale = longest == 0 ? 0 : (PANEL_WIDTH - NAME_WIDTH - VALUE_WIDTH) / longest;
    int left = x + NAME_WIDTH;
    int top = y + PANEL_HEADER - 6;
    for (Cell cell : line.cells()) {
      text(svg, "name", left - 8, top + 12, cell.contender());
      long end = left + (cell.isMeasured() ? Math.round(cell.max() * scale) : 0);
      if (cell.isMeasured()) {
        String style = line.leaders().contains(cell) ? "best" : "other";
        svg.append(
            "<rect class=\"%s\" x=\"%s\" y=\"%s\" width=\"%s\" height=\"%s\" rx=\"2\"/>\n"
                .formatted(style, left, top, Math.max(1, Math.round(cell.median() * scale)), BAR));
        svg.append(
            "<line x1=\"%1$s\" x2=\"%2$s\" y1=\"%3$s\" y2=\"%3$s\"/>\n"
                .formatted(left + Math.round(cell.min() * scale), end, top + BAR / 2));
      }
      text(svg, "sub", end + 6, top + 12, cell.medianText());
      top += STEP;
    }
  }

  static void text(StringBuilder svg, String style, long x, long y, String text) {
    svg.append(
        "<text class=\"%s\" x=\"%s\" y=\"%s\">%s</text>\n"
            .formatted(style, x, y, Html.escape(text)));
  }
}
