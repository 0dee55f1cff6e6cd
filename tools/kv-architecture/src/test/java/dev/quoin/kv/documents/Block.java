package dev.quoin.kv.documents;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A fenced code block of the README or the manual.
 *
 * @param document the file, relative to the project's root
 * @param line the first line of the text, counted from 1
 * @param language the fence's language; empty for shell commands and diagrams
 * @param text the lines, including their line breaks
 */
record Block(Path document, int line, String language, String text) {
  private static final String FENCE = "```";

  private static final Path ROOT = Path.of("../..");

  static List<Path> documents() {
    try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
      return Stream.concat(
              Stream.of(Path.of("README.md")),
              docs.filter(file -> file.toString().endsWith(".md")).map(ROOT::relativize).sorted())
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static List<String> lines(Path document) {
    try {
      return Files.readAllLines(ROOT.resolve(document));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the blocks of all documents in a language, in order. */
  static List<Block> in(String language) {
    return documents().stream()
        .flatMap(document -> of(document).stream())
        .filter(block -> block.language().equals(language))
        .toList();
  }

  private static List<Block> of(Path document) {
    List<Block> blocks = new ArrayList<>();
    List<String> lines = lines(document);
    for (int i = 0; i < lines.size(); i++) {
      if (lines.get(i).startsWith(FENCE)) {
        String language = lines.get(i).substring(FENCE.length());
        int first = i + 1;
        StringBuilder text = new StringBuilder();
        for (i = first; !lines.get(i).startsWith(FENCE); i++) {
          text.append(lines.get(i)).append('\n');
        }
        blocks.add(new Block(document, first + 1, language, text.toString()));
      }
    }
    return blocks;
  }

  /** Returns the location as {@code file:line}. */
  @Override
  public String toString() {
    return document + ":" + line;
  }
}
