package dev.quoin.kv.bench.regression;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** The class path on which a {@link Probe} runs. */
record Build(String name, String classPath) {
  static Build current() {
    return new Build("current", System.getProperty("java.class.path"));
  }

  /**
   * Returns the jars of a directory, followed by this build's libraries and none of its modules.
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
    if (path.isEmpty()) {
      throw new IOException(directory + " has no jars (expected: the lib directory of a release)");
    }
    // First, so that a release with benchmarks of its own runs the same probe.
    path.add(0, probe());
    Arrays.stream(current().classPath().split(File.pathSeparator))
        .filter(Build::isLibrary)
        .forEach(path::add);
    return new Build("released", String.join(File.pathSeparator, path));
  }

  private static boolean isLibrary(String part) {
    return part.endsWith(".jar") && !new File(part).getName().startsWith("kv-");
  }

  private static String probe() throws IOException {
    try {
      return Path.of(Probe.class.getProtectionDomain().getCodeSource().getLocation().toURI())
          .toString();
    } catch (URISyntaxException e) {
      throw new IOException("cannot locate the jar of the benchmarks", e);
    }
  }
}
