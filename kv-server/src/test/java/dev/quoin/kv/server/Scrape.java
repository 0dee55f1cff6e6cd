package dev.quoin.kv.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The metrics of a node, as Prometheus reads them. */
final class Scrape {
  private static final String NAME = "[a-zA-Z_:][a-zA-Z0-9_:]*";
  private static final String LABEL = "[a-zA-Z_][a-zA-Z0-9_]*=\"(?:[^\"\\\\\n]|\\\\[\\\\\"n])*\"";
  private static final Pattern COMMENT = Pattern.compile("# (HELP|TYPE) (" + NAME + ") (.+)");
  private static final Pattern SAMPLE =
      Pattern.compile("((" + NAME + ")(?:\\{" + LABEL + "(?:," + LABEL + ")*})?) (\\S+)");

  private final Map<String, Double> samples = new HashMap<>();
  private final Set<String> names = new TreeSet<>();

  /** Parses the Prometheus text format, and fails on any violation of it. */
  Scrape(String text) {
    assertThat(text).endsWith("\n");
    Set<String> seen = new HashSet<>();
    String family = "";
    for (String line : text.lines().toList()) {
      Matcher comment = COMMENT.matcher(line);
      Matcher sample = SAMPLE.matcher(line);
      if (comment.matches()) {
        assertThat(seen.add(comment.group(1) + comment.group(2))).as(line).isTrue();
        family = comment.group(2);
      } else {
        assertThat(sample.matches()).as(line).isTrue();
        assertThat(sample.group(2)).as(line).startsWith(family);
        assertThat(seen).contains("HELP" + family, "TYPE" + family);
        assertThat(samples.put(sample.group(1), number(sample.group(3)))).as(line).isNull();
        names.add(sample.group(2));
      }
    }
  }

  private static double number(String text) {
    return Double.parseDouble(text.replace("Inf", "Infinity"));
  }

  /** Returns the names of all samples. */
  Set<String> names() {
    return names;
  }

  /** Returns the value of a sample by its name and labels, as they are written. */
  double value(String sample) {
    assertThat(samples).containsKey(sample);
    return samples.get(sample);
  }
}
