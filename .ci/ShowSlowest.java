import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamReader;

/**
 * Prints the number of tests and the ten slowest classes in Surefire's reports. Usage: {@code java
 * ShowSlowest.java PROJECT_DIRECTORY}.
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
    System.out.printf(Locale.ROOT, "%d tests in %d classes. The slowest:%n", tests, suites.size());
    suites.sort(Comparator.comparingDouble(Suite::seconds).reversed());
    for (Suite suite : suites.subList(0, Math.min(SHOWN, suites.size()))) {
      System.out.printf(Locale.ROOT, "%6.1f s  %s (%s)%n", suite.seconds, suite.name, suite.module);
    }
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
