import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * Fails if no test ran, or if one was skipped for a reason that is not listed. Usage: {@code java
 * CheckSkips.java EXPECTED_SKIPS PROJECT_DIRECTORY}.
 */
final class CheckSkips {
  void main(String[] arguments) throws Exception {
    List<String> expected = Files.readAllLines(Path.of(arguments[0]));
    Map<String, String> skipped = new TreeMap<>();
    int count = 0;
    var parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
    for (Path report : reports(Path.of(arguments[1]))) {
      String suite = report.getFileName().toString().replaceAll(".*\\.([^.]+)\\.xml", "$1");
      NodeList tests = parser.parse(report.toFile()).getElementsByTagName("testcase");
      count += tests.getLength();
      for (int i = 0; i < tests.getLength(); i++) {
        Element test = (Element) tests.item(i);
        String name = suite + "." + test.getAttribute("name");
        if (test.getElementsByTagName("skipped").item(0) instanceof Element skip
            && !expected.contains(suite + ": " + reason(skip))) {
          skipped.put(name, reason(skip));
        }
      }
    }
    skipped.forEach((name, reason) -> System.out.println("Skipped " + name + ": " + reason));
    System.out.printf("%d tests, %d skips not listed in %s%n", count, skipped.size(), arguments[0]);
    System.exit(count == 0 || !skipped.isEmpty() ? 1 : 0);
  }

  private static List<Path> reports(Path project) throws Exception {
    try (Stream<Path> files = Files.walk(project, 7)) {
      return files.filter(file -> file.toString().matches(".*-reports/TEST-.*\\.xml")).toList();
    }
  }

  private static String reason(Element skip) {
    String text =
        skip.hasAttribute("message") ? skip.getAttribute("message") : skip.getTextContent();
    return text.strip()
        .lines()
        .findFirst()
        .orElse("")
        .replaceFirst("^(\\S+Exception: )?(Assumption failed: )?", "");
  }
}
