package dev.quoin.kv.documents;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What stands between two fences of README or a page of docs.
 *
 * @param document the file, from the root of the project
 * @param line where the text begins, from 1
 * @param language what the fence says; empty for shell and drawings
 * @param text the lines, each with its end
 */
record Block(Path document, int line, String language, String text) {
  private static final String FENCE = "```";

  /** This module is below the root. */
  private static final Path ROOT = Path.of("..");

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

  /** Returns where it stands, as editors take it. */
  @Override
  public String toString() {
    return document + ":" + line;
  }
}
