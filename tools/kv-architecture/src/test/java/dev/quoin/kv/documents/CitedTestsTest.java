package dev.quoin.kv.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The test classes and methods that the manual names exist. */
final class CitedTestsTest {
  /** A class, in backticks or after {@code -Dtest=}, and optionally one of its methods. */
  private static final Pattern CITATION =
      Pattern.compile("(?:`|-Dtest=)([A-Z]\\w*[a-z0-9](?:Test|Tck|Suite|IT))\\b(?:\\.(\\w+))?");

  private static final List<Path> SOURCES = new ArrayList<>();

  @BeforeAll
  static void findSources() throws IOException {
    Files.walkFileTree(
        Path.of("../..").toRealPath(),
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            return directory.endsWith("target") || directory.endsWith(".git")
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            SOURCES.add(file);
            return FileVisitResult.CONTINUE;
          }
        });
  }

  @Test
  void manualCitesOnlyExistingTests() throws IOException {
    for (Path page : LinksTest.pages().toList()) {
      assertThat(missing(String.join("\n", Manual.read(page)))).as("cited by %s", page).isEmpty();
    }
  }

  @Test
  void citationOfAnUnknownClassOrMethodIsReported() throws IOException {
    assertThat(
            missing(
                "`LIMIT`, `LinksTest`, `AbsentTest`, `LinksTest.manualIndexListsEveryPage`,"
                    + " `LinksTest.manualIndex`, -Dtest=AbsentTck"))
        .containsExactly("`AbsentTest", "`LinksTest.manualIndex", "-Dtest=AbsentTck");
  }

  private static List<String> missing(String text) throws IOException {
    List<String> missing = new ArrayList<>();
    for (MatchResult citation : CITATION.matcher(text).results().toList()) {
      if (!exists(citation.group(1), citation.group(2))) {
        missing.add(citation.group());
      }
    }
    return missing;
  }

  private static boolean exists(String type, String method) throws IOException {
    for (Path file : SOURCES) {
      if (file.endsWith(type + ".java")
          && (method == null || Files.readString(file).contains("void " + method + "("))) {
        return true;
      }
    }
    return false;
  }
}
