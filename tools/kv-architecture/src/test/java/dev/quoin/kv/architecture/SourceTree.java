package dev.quoin.kv.architecture;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toUnmodifiableMap;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The source files of the whole project. */
final class SourceTree {
  private static final Path ROOT = Path.of("../..");

  /** The directory of each module, by name. */
  private static final Map<String, Path> DIRECTORIES =
      Stream.of("", "protocols", "integrations", "tools")
          .flatMap(group -> list(ROOT.resolve(group)).stream())
          .filter(path -> Files.exists(path.resolve("pom.xml")))
          .collect(toUnmodifiableMap(path -> path.getFileName().toString(), path -> path));

  private SourceTree() {}

  static List<String> modules() {
    return DIRECTORIES.keySet().stream().sorted().toList();
  }

  static Path directory(String module) {
    return requireNonNull(DIRECTORIES.get(module), module);
  }

  static Path pom(String module) {
    return directory(module).resolve("pom.xml");
  }

  static Path main(String module) {
    return directory(module).resolve("src/main/java");
  }

  static List<Path> javaFilesUnder(Path directory) {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> walk = Files.walk(directory)) {
      return walk.filter(path -> path.toString().endsWith(".java")).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<Path> list(Path directory) {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
