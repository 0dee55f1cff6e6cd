package dev.quoin.kv.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class LinksTest {
  private static final Path ROOT = Path.of("../..");
  private static final Path INDEX = Path.of("docs/README.md");
  private static final Pattern LINK = Pattern.compile("]\\((?!https?:)([\\w./-]*)#?([\\w-]*)\\)");
  private static final Pattern MENTION = Pattern.compile("docs/[\\w/-]+\\.md");

  static Stream<Path> pages() {
    return Stream.concat(
        Manual.CURRENT.pages().keySet().stream(),
        Stream.of("CONTRIBUTING.md", "CHANGELOG.md", "SECURITY.md").map(Path::of));
  }

  @ParameterizedTest
  @MethodSource("pages")
  void manualLinksPointToExistingFilesAndHeadings(Path page) {
    assertThat(links(page))
        .allSatisfy(link -> {
          Path target = target(page, link);
          assertThat(ROOT.resolve(target)).exists();
          if (!link.group(2).isEmpty()) {
            assertThat(anchors(target)).as("headings of %s", target).contains(link.group(2));
          }
        });
  }

  @Test
  void manualIndexListsEveryPage() {
    assertThat(links(INDEX).stream().map(link -> target(INDEX, link)))
        .containsAll(
            Manual.CURRENT.pages().keySet().stream()
                .filter(page -> page.getNameCount() > 2)
                .toList());
  }

  @Test
  void sourceFilesMentionOnlyExistingManualPages() throws IOException {
    List<Path> roots;
    try (Stream<Path> all = Files.find(ROOT, 2, (path, file) -> file.isDirectory())) {
      roots =
          Stream.concat(
                  all.map(module -> module.resolve("src/main")), Stream.of(ROOT.resolve("deploy")))
              .filter(Files::isDirectory)
              .toList();
    }
    Set<String> mentioned = new HashSet<>();
    for (Path root : roots) {
      try (Stream<Path> all = Files.walk(root)) {
        for (Path file : all.filter(Files::isRegularFile).toList()) {
          MENTION
              .matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
              .results()
              .forEach(mention -> mentioned.add(mention.group()));
        }
      }
    }
    assertThat(mentioned).isNotEmpty().allSatisfy(page -> assertThat(ROOT.resolve(page)).exists());
  }

  private static List<MatchResult> links(Path page) {
    return LINK.matcher(String.join("\n", Manual.read(page))).results().toList();
  }

  private static Path target(Path page, MatchResult link) {
    return link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1)).normalize();
  }

  /** Returns the anchors that GitHub derives from the headings of a page. */
  private static List<String> anchors(Path page) {
    return Manual.read(page).stream()
        .filter(line -> line.matches("#+ .*"))
        .map(
            line -> line.replaceAll("^#+ |[^\\w -]", "").replace(' ', '-').toLowerCase(Locale.ROOT))
        .toList();
  }
}
