package dev.quoin.kv.documents;

import java.nio.file.Path;

/**
 * A fenced code block of the README or the manual.
 *
 * @param manual the manual that has the page
 * @param document the file, relative to the project's root
 * @param line the first line of the text, counted from 1
 * @param language the fence's language; empty for shell commands and diagrams
 * @param text the lines, including their line breaks
 */
record Block(Manual manual, Path document, int line, String language, String text) {
  /** Returns the location as {@code file:line}. */
  @Override
  public String toString() {
    return document + ":" + line;
  }
}
