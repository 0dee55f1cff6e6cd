package dev.quoin.kv.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Compares the public API, commands and settings with {@code surface.txt}. Removing a line breaks
 * users. CONTRIBUTING.md has the command that adds new lines.
 */
final class SurfaceTest {
  private static final Path LISTING = Path.of("surface.txt");

  @Test
  void publicApiAndCliMatchTheCheckedInCompatibilityBaseline() throws Exception {
    List<Class<?>> types = TypeSurface.types(MainClasses.ALL);
    SortedSet<String> actual = TypeSurface.lines(types);
    actual.addAll(CommandSurface.lines());
    actual.addAll(OutputSurface.lines());
    SortedSet<String> promised = new TreeSet<>(Files.readAllLines(LISTING));

    assertThat(without(promised, actual))
        .as("listed in %s but removed; keep it, as a deprecated delegate if necessary", LISTING)
        .isEmpty();
    Set<String> newAbstractMethods = without(TypeSurface.obligations(types), promised);
    newAbstractMethods.removeIf(line -> !promised.contains(typeOf(line) + " is an interface"));
    assertThat(newAbstractMethods)
        .as("new abstract methods break existing implementations; give them a default")
        .isEmpty();

    if (Boolean.getBoolean("quoin.surface.write")) {
      Files.write(LISTING, actual);
    } else {
      assertThat(without(actual, promised))
          .as(
              "new, and not yet in %s: if programs may use it, run with quoin.surface.write",
              LISTING)
          .isEmpty();
    }
  }

  private static SortedSet<String> without(Set<String> lines, Set<String> others) {
    return lines.stream()
        .filter(line -> !others.contains(line))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** The type before {@code .method(}. */
  private static String typeOf(String line) {
    return line.substring(0, line.lastIndexOf('.', line.indexOf('(')));
  }
}
