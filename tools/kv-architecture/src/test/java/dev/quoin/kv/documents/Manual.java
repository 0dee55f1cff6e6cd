package dev.quoin.kv.documents;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.released.Release;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The README and the manual of one build.
 *
 * @param pages the lines of each file, by its path from the project's root
 */
record Manual(Map<Path, List<String>> pages) {
  private static final String FENCE = "```";
  private static final Path ROOT = Path.of("../..");

  static final Manual CURRENT = current();

  /** Reads any file of this checkout, given by its path from the project's root. */
  static List<String> read(Path file) {
    try {
      return Files.readAllLines(ROOT.resolve(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Manual current() {
    Map<Path, List<String>> pages = new TreeMap<>();
    try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
      for (Path file : Stream.concat(Stream.of(ROOT.resolve("README.md")), docs).toList()) {
        if (file.toString().endsWith(".md")) {
          pages.put(ROOT.relativize(file), Files.readAllLines(file));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new Manual(pages);
  }

  /** Reads the latest release's pages for users from the Git history. */
  static Manual released() {
    String commit = Release.LATEST.commit();
    Map<Path, List<String>> pages = new TreeMap<>();
    for (String file : git("ls-tree", "-r", "--name-only", commit, "README.md", "docs")) {
      if (file.endsWith(".md") && !file.startsWith("docs/internals/")) {
        pages.put(Path.of(file), git("show", commit + ":" + file));
      }
    }
    return new Manual(pages);
  }

  private static List<String> git(String... arguments) {
    List<String> command = Stream.concat(Stream.of("git"), Stream.of(arguments)).toList();
    try {
      Process git =
          new ProcessBuilder(command).directory(ROOT.toFile()).redirectErrorStream(true).start();
      String output = new String(git.getInputStream().readAllBytes(), UTF_8);
      assertThat(git.onExit().join().exitValue())
          .as("%s, which needs a full clone: %s", command, output)
          .isZero();
      return output.lines().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  List<String> lines(Path page) {
    return Objects.requireNonNull(pages.get(page), page::toString);
  }

  /** Returns the blocks of all pages in a language, in order. */
  List<Block> blocks(String language) {
    return pages.keySet().stream()
        .flatMap(page -> blocksOf(page).stream())
        .filter(block -> block.language().equals(language))
        .toList();
  }

  private List<Block> blocksOf(Path page) {
    List<Block> blocks = new ArrayList<>();
    List<String> lines = lines(page);
    for (int i = 0; i < lines.size(); i++) {
      if (lines.get(i).startsWith(FENCE)) {
        String language = lines.get(i).substring(FENCE.length());
        int first = i + 1;
        StringBuilder text = new StringBuilder();
        for (i = first; !lines.get(i).startsWith(FENCE); i++) {
          text.append(lines.get(i)).append('\n');
        }
        blocks.add(new Block(this, page, first + 1, language, text.toString()));
      }
    }
    return blocks;
  }
}
