package dev.quoin.kv.bench.regression;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/** The class path on which a {@link Probe} runs. */
record Build(String name, String classPath) {
  private static final Set<String> NEEDED =
      Set.of("spi", "core", "client", "server", "consensus", "storage/mmap", "transport/netty");

  static Build current() {
    return new Build("current", System.getProperty("java.class.path"));
  }

  /**
   * Returns a build whose class path has the jars in a directory, followed by the current build's
   * third-party libraries.
   */
  static Build released(Path directory) throws IOException {
    List<String> path = new ArrayList<>();
    try (Stream<Path> files = Files.list(directory)) {
      files
          .map(file -> file.toAbsolutePath().toString())
          .filter(file -> file.endsWith(".jar"))
          .sorted()
          .forEach(path::add);
    }

    checkComplete(directory, path);
    // The probe goes first, so that it overrides any probe that the release contains.
    path.add(0, probe());
    Arrays.stream(current().classPath().split(File.pathSeparator))
        .filter(Build::isLibrary)
        .forEach(path::add);
    return new Build("released", String.join(File.pathSeparator, path));
  }

  private static void checkComplete(Path directory, List<String> jars) throws IOException {
    Set<String> missing = new TreeSet<>(NEEDED);
    for (String jar : jars) {
      try (ZipFile zip = new ZipFile(jar)) {
        missing.removeIf(name -> zip.getEntry("dev/quoin/kv/" + name + "/") != null);
      } catch (ZipException e) {
        throw new IOException(jar + " is not a jar: " + e.getMessage(), e);
      }
    }
    if (!missing.isEmpty()) {
      throw new IOException(
          "%s has no jars for %s; pass the complete lib directory of a release"
              .formatted(directory, String.join(", ", missing)));
    }
  }

  private static boolean isLibrary(String part) {
    return part.endsWith(".jar") && !new File(part).getName().startsWith("kv-");
  }

  private static String probe() throws IOException {
    try {
      return Path.of(Probe.class.getProtectionDomain().getCodeSource().getLocation().toURI())
          .toString();
    } catch (URISyntaxException e) {
      throw new IOException("cannot locate the kv-bench jar", e);
    }
  }
}
