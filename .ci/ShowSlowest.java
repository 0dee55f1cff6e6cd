import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summingDouble;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamReader;

/**
 * Prints the number of tests in Surefire's reports, and the ten slowest modules and classes. Usage:
 * {@code java ShowSlowest.java PROJECT_DIRECTORY}.
 */
final class ShowSlowest {
  private static final int SHOWN = 10;

  private record Suite(String module, String name, int tests, double seconds) {}

  public static void main(String[] arguments) throws Exception {
    List<Suite> suites = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Path.of(arguments[0]), 7)) {
      for (Path file : (Iterable<Path>) files::iterator) {
        if (file.toString().matches(".*/target/surefire-reports/TEST-.*\\.xml")) {
          suites.add(read(file));
        }
      }
    }
    if (suites.isEmpty()) {
      System.err.println("No test ran: there are no reports in " + arguments[0]);
      System.exit(1);
    }
    int tests = suites.stream().mapToInt(Suite::tests).sum();
    System.out.printf(Locale.ROOT, "%d tests in %d classes.%n", tests, suites.size());
    show("modules", suites, Suite::module);
    show("classes", suites, suite -> suite.name + " (" + suite.module + ")");
  }

  private static void show(String what, List<Suite> suites, Function<Suite, String> name) {
    System.out.println("The slowest " + what + ":");
    suites.stream().collect(groupingBy(name, summingDouble(Suite::seconds))).entrySet().stream()
        .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
        .limit(SHOWN)
        .forEach(
            sum -> System.out.printf(Locale.ROOT, "%6.1f s  %s%n", sum.getValue(), sum.getKey()));
  }

  private static Suite read(Path report) throws Exception {
    try (InputStream in = Files.newInputStream(report)) {
      XMLStreamReader xml = XMLInputFactory.newDefaultFactory().createXMLStreamReader(in);
      xml.nextTag();
      return new Suite(
          report.getName(report.getNameCount() - 4).toString(),
          report.getFileName().toString().replaceAll(".*\\.([^.]+)\\.xml", "$1"),
          Integer.parseInt(xml.getAttributeValue(null, "tests")),
          Double.parseDouble(xml.getAttributeValue(null, "time").replace(",", "")));
    }
  }
}
