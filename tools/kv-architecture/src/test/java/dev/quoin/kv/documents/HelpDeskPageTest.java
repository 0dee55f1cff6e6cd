package dev.quoin.kv.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The tutorial shows the files of kv-examples/help-desk, which the integration tests run. */
final class HelpDeskPageTest {
  static final Path PAGE = Path.of("docs/tutorial/help-desk.md");

  private static final Path EXAMPLE = Path.of("../../kv-examples/help-desk");

  @Test
  void pageShowsEveryFileOfTheApplicationAsItIs() throws IOException {
    List<Path> shown = new ArrayList<>();
    for (String language : List.of("java", "xml", "properties")) {
      for (Block block : Manual.CURRENT.blocks(language)) {
        if (block.document().equals(PAGE)) {
          // The name stands above the fence and an empty line, as in `pom.xml`:
          Path file =
              EXAMPLE.resolve(Manual.CURRENT.lines(PAGE).get(block.line() - 4).split("`", -1)[1]);
          assertThat(file).as("%s", block).hasContent(block.text());
          shown.add(file);
        }
      }
    }
    try (Stream<Path> main = Files.walk(EXAMPLE.resolve("src/main"))) {
      assertThat(shown).containsAll(main.filter(Files::isRegularFile).toList());
    }
  }
}
