package dev.quoin.kv.bench.report;

/** Renders a report as one HTML page without scripts or references to other files. */
public final class Html {
  private static final String HEAD =
      """
      <!DOCTYPE html>
      <html lang="en">
      <meta charset="utf-8">
      <meta name="viewport" content="width=device-width, initial-scale=1">
      <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
      <style>
      :root { color-scheme: light dark; }
      body { font: 15px/1.45 system-ui, sans-serif; max-width: 76rem; margin: 2rem auto; padding: 0 1rem; }
      h2 { font-size: 1.15rem; margin-top: 2rem; }
      p, dl { font-size: 13px; margin: .4rem 0; overflow-wrap: anywhere; }
      dl { display: grid; grid-template-columns: max-content auto; gap: .1rem 1rem; }
      dt { font-weight: 600; }
      dd { margin: 0; }
      .table { overflow-x: auto; margin-bottom: 1rem; }
      table { border-collapse: collapse; font-size: 13px; font-variant-numeric: tabular-nums; }
      th, td { padding: .2rem .35rem; text-align: left; border-bottom: 1px solid #8883; }
      .group td { border-top: 2px solid #8888; }
      .number { text-align: right; }
      td.number { white-space: nowrap; }
      svg { max-width: 100%; height: auto; margin-top: 1.5rem; }
      </style>
      """;

  private Html() {}

  public static String render(String title, Report report) {
    StringBuilder page = new StringBuilder(HEAD);
    page.append(element("title", title)).append(element("h1", title)).append("<dl>\n");
    report.header.forEach((name, value) -> page.append(element("dt", name) + element("dd", value)));
    page.append("</dl>\n");
    for (Report.Part part : report.parts) {
      if (part instanceof Report.Title heading) {
        page.append(element("h2", heading.text()));
      } else if (part instanceof Report.Note note) {
        page.append(element("p", note.text()));
      } else if (part instanceof Report.Figure figure) {
        page.append(figure.svg());
      } else if (part instanceof Report.Table table) {
        table(page, table);
      }
    }
    return page.append("</html>\n").toString();
  }

  private static void table(StringBuilder page, Report.Table table) {
    page.append("<div class=\"table\"><table>\n");
    for (int row = 0; row < table.rows().size(); row++) {
      page.append(table.startsGroup(row) ? "<tr class=\"group\">" : "<tr>");
      for (int column : table.shownColumns()) {
        String tag = row == 0 ? "th" : "td";
        String style = table.isNumeric(column) ? " class=\"number\"" : "";
        page.append(
            "<%s%s>%s</%s>".formatted(tag, style, escape(table.rows().get(row).get(column)), tag));
      }
      page.append("</tr>\n");
    }
    page.append("</table></div>\n");
  }

  private static String element(String tag, String text) {
    return "<" + tag + ">" + escape(text) + "</" + tag + ">\n";
  }

  /** Escapes text for HTML and XML. Control characters, which XML forbids, become spaces. */
  public static String escape(String text) {
    return text.replaceAll("\\p{Cntrl}", " ")
        .replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;");
  }
}
