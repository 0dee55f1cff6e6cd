package dev.quoin.kv.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * What has landed once goes on working: {@code surface.txt} lists what programs, scripts and
 * configurations may use. A line that is gone breaks somebody. What is new is added by {@code mvn
 * -pl kv-architecture -am test -Dtest=SurfaceTest -Dsurefire.failIfNoSpecifiedTests=false
 * -Dquoin.surface.write=true}.
 */
final class SurfaceTest {
  private static final Path LISTING = Path.of("surface.txt");

  @Test
  void whatWasPromisedIsThere() throws Exception {
    List<Class<?>> types =
        TypeSurface.types(
            new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackages("dev.quoin.kv"));
    SortedSet<String> today = TypeSurface.lines(types);
    today.addAll(CommandSurface.lines());
    today.addAll(OutputSurface.lines());
    SortedSet<String> promised = new TreeSet<>(Files.readAllLines(LISTING));

    assertThat(without(promised, today))
        .as("promised by %s, and gone: keep it, as a deprecated delegate if need be", LISTING)
        .isEmpty();
    Set<String> known = without(TypeSurface.obligations(types), promised);
    known.removeIf(line -> !promised.contains(typeOf(line) + " is an interface"));
    assertThat(known)
        .as("new methods that programs which implement the interface lack: give them a default")
        .isEmpty();

    if (Boolean.getBoolean("quoin.surface.write")) {
      Files.write(LISTING, today);
    } else {
      assertThat(without(today, promised))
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
