package dev.quoin.kv.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares the public API, commands and settings with {@code surface.txt}. The listing must match,
 * so that every addition and removal shows in a diff. CONTRIBUTING.md has the commands that rewrite
 * it.
 */
@Tag("compatibility")
final class SurfaceTest {
  private static final Path LISTING = Path.of("surface.txt");

  @Test
  void publicApiAndCliMatchTheCheckedInCompatibilityBaseline() throws Exception {
    SortedSet<String> promised = new TreeSet<>(Files.readAllLines(LISTING));
    Set<String> names = TypeSurface.namesIn(promised);
    List<String> added =
        Stream.of(System.getProperty("quoin.surface.promise", "").split(",", -1))
            .filter(name -> !name.isEmpty())
            .toList();
    names.addAll(added);
    TypeSurface types = new TypeSurface(MainClasses.ALL, names);
    SortedSet<String> actual = types.lines();
    actual.addAll(CommandSurface.lines());

    Set<String> newAbstractMethods = without(types.obligations(), promised);
    newAbstractMethods.removeIf(line -> !promised.contains(typeOf(line) + " is an interface"));
    assertThat(newAbstractMethods)
        .as("new abstract methods break existing implementations; give them a default")
        .isEmpty();
    assertThat(without(Set.copyOf(added), TypeSurface.namesIn(actual)))
        .as("quoin.surface.promise needs the canonical names of public types")
        .isEmpty();
    assertThat(types.undecided())
        .as(
            "new public types; make each package-private, or move it to an internal package, or"
                + " mark it @Internal, or, if programs may depend on it, run with"
                + " -Dquoin.surface.promise=NAME,NAME")
        .isEmpty();
    assertThat(types.outsideOfTheApiPackages())
        .as("promised types in unchecked packages; add the packages to TypeSurface.PACKAGES")
        .isEmpty();
    assertThat(types.leaks())
        .as(
            "promised signatures use unpromised types; mark the member @Internal, or run with"
                + " -Dquoin.surface.promise=NAME,NAME")
        .isEmpty();

    if (Boolean.getBoolean("quoin.surface.write") || !added.isEmpty()) {
      Files.write(LISTING, actual);
    } else {
      assertThat(without(promised, actual))
          .as(
              "listed in %s but removed: run with -Dquoin.surface.write=true, and if the manual"
                  + " showed it, add the upgrade step to CHANGELOG.md",
              LISTING)
          .isEmpty();
      assertThat(without(actual, promised))
          .as(
              "new, and not yet in %s: if programs may use it, run with -Dquoin.surface.write=true",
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
