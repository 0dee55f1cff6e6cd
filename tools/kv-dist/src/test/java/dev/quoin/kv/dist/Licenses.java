package dev.quoin.kv.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** The directory {@code licenses} of an unpacked archive, compared with the original jars. */
final class Licenses {
  private static final Pattern LIBRARY = Pattern.compile("\\(([\\w.-]+):([\\w.-]+):(\\S+) - ");
  private static final Pattern ROW = Pattern.compile("(?m)^(\\S+:\\S+) +(\\S.*\\.txt)$");
  private static final Pattern LEGAL_FILE =
      Pattern.compile("(?i)(?!.*(\\.class|/)$).*(licen[cs]e|notice|copyright|copying).*");
  private static final Pattern NATIVE_FILE = Pattern.compile(".*\\.(so|dll|dylib|jnilib)");

  /** A bundled Maven artifact. */
  record Library(String group, String artifact, String version) {
    String packageUrl() {
      return "pkg:maven/" + group + "/" + artifact + "@" + version;
    }

    /** Returns the original jars, which are on the class path of the tests. */
    List<Path> jars() {
      Path directory = Path.of(group.replace('.', '/'), artifact, version);
      return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
          .map(Path::of)
          .filter(jar -> jar.getNameCount() > 1 && jar.getParent().endsWith(directory))
          .toList();
    }
  }

  private final Path directory;
  private final Map<String, String> rows;

  Licenses(Distribution distribution) throws IOException {
    directory = distribution.home().resolve("licenses");
    rows =
        ROW.matcher(Files.readString(directory.resolve("README.txt")))
            .results()
            .collect(Collectors.toMap(row -> row.group(1), row -> row.group(2)));
  }

  List<Library> libraries() throws IOException {
    return LIBRARY
        .matcher(Files.readString(directory.resolve("dependencies.txt")))
        .results()
        .map(line -> new Library(line.group(1), line.group(2), line.group(3)))
        .toList();
  }

  /** Describes everything that the directory lacks for the bundled libraries. */
  List<String> omissions() throws IOException {
    List<String> omissions = new ArrayList<>();
    for (Library library : libraries()) {
      String name = library.group() + ":" + library.artifact();
      String files = rows.getOrDefault(name, rows.get(library.group() + ":*"));
      if (files == null) {
        omissions.add(name + " needs a row in README.txt");
        continue;
      }
      StringBuilder texts = new StringBuilder();
      for (String file : files.split(" ", -1)) {
        assertThat(directory.resolve(file)).isNotEmptyFile();
        texts.append(words(Files.readString(directory.resolve(file))));
      }
      assertThat(library.jars()).as("the jars of %s", name).isNotEmpty();
      for (Path jar : library.jars()) {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
          for (ZipEntry entry : Collections.list(zip.entries())) {
            if (NATIVE_FILE.matcher(entry.getName()).matches() && !rows.containsKey(name)) {
              omissions.add(name + " needs its own row, for the code linked into " + entry);
            } else if (LEGAL_FILE.matcher(entry.getName()).matches()) {
              String text = words(new String(zip.getInputStream(entry).readAllBytes(), UTF_8));
              if (!isApacheLicense(text) && texts.indexOf(text) < 0) {
                omissions.add(files + " must contain " + entry + " of " + jar.getFileName());
              } else if (isApacheLicense(text) && !files.contains("Apache-2.0.txt")) {
                omissions.add(name + " needs Apache-2.0.txt");
              }
            }
          }
        }
      }
    }
    return omissions;
  }

  /** Recognizes the license with nothing appended. Its copies differ in URLs and placeholders. */
  private static boolean isApacheLicense(String words) {
    return words.startsWith("Apache License Version 2.0")
        && (words.endsWith("limitations under the License.")
            || words.endsWith("END OF TERMS AND CONDITIONS"));
  }

  private static String words(String text) {
    return text.strip().replaceAll("\\s+", " ");
  }
}
