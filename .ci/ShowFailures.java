import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * Prints the failed tests in Surefire's reports, each with its message, line, seeds and output
 * file, and exits with 1 if there are any. Usage: {@code java ShowFailures.java
 * PROJECT_DIRECTORY}.
 */
final class ShowFailures {
  private static final int MAX_FAILURES = 3;
  private static final int MAX_MESSAGE_LINES = 10;
  private static final String HINT = "FailureHints$Hint: ";

  public static void main(String[] arguments) throws Exception {
    List<String> failures = new ArrayList<>();
    var parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
    for (Path report : reports(Path.of(arguments[0]))) {
      NodeList tests;
      try {
        tests = parser.parse(report.toFile()).getElementsByTagName("testcase");
      } catch (SAXException e) {
        failures.add("\nFAILED to read " + report + "; its JVM may have crashed");
        continue;
      }
      for (int i = 0; i < tests.getLength(); i++) {
        Element test = (Element) tests.item(i);
        for (String kind : List.of("failure", "error")) {
          if (test.getElementsByTagName(kind).item(0) instanceof Element failure) {
            failures.add(describe(test, failure.getTextContent().lines().toList(), report));
          }
        }
      }
    }
    failures.stream().limit(MAX_FAILURES).forEach(System.out::println);
    failures.stream()
        .skip(MAX_FAILURES)
        .forEach(failure -> System.out.println(failure.strip().lines().findFirst().orElseThrow()));
    if (!failures.isEmpty()) {
      System.out.println("\nFailed tests: " + failures.size());
      System.exit(1);
    }
  }

  private static String describe(Element test, List<String> trace, Path report) {
    String type = test.getAttribute("classname");
    List<String> lines = new ArrayList<>();
    lines.add("\nFAILED " + type + "." + test.getAttribute("name"));
    lines.addAll(message(trace));
    trace.stream()
        .filter(line -> line.startsWith("\tat dev.quoin."))
        .limit(2)
        .forEach(line -> lines.add(line.strip()));
    trace.stream()
        .filter(line -> line.startsWith("Caused by: "))
        .reduce((outer, inner) -> inner)
        .ifPresent(lines::add);
    trace.stream()
        .filter(line -> line.contains(HINT))
        .forEach(line -> lines.add(line.substring(line.indexOf(HINT) + HINT.length())));
    lines.add("the full report is " + report);
    return String.join("\n  ", lines);
  }

  /** Returns the failure's message. A long one loses its middle, as the actual value is last. */
  private static List<String> message(List<String> trace) {
    List<String> lines = new ArrayList<>();
    trace.stream()
        .takeWhile(line -> !line.startsWith("\tat "))
        .filter(line -> !line.isBlank())
        .forEach(lines::add);
    int omitted = lines.size() - MAX_MESSAGE_LINES;
    if (omitted > 1) {
      int half = MAX_MESSAGE_LINES / 2;
      lines.subList(half, half + omitted).clear();
      lines.add(half, "[" + omitted + " more lines]");
    }
    return lines;
  }

  private static List<Path> reports(Path project) throws Exception {
    try (Stream<Path> files = Files.walk(project, 7)) {
      return files.filter(file -> file.toString().matches(".*-reports/TEST-.*\\.xml")).toList();
    }
  }
}
